package dev.checkedraft.replay.safety;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.Quorums;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Checks what {@code spec/Rejoin.tla} demands of a server that has lost its disk. Apart from that loss, its steps are those
 * of the other specs, and the replay checks them.
 *
 * <p>An event depends on other servers only through facts that stay true: a start, a committed barrier, a vote. So in merged
 * traces it can wait for them, as for a message.
 */
public final class RejoinRule {
    /** Why a LoseDisk is no step if its {@code state} differs. */
    public static final String NOT_EMPTY =
            "a server that has lost its disk is a follower in term 0, without a vote, a commit index or entries";

    private record Position(long term, long index) {
        static Position lastOf(Value log) {
            return new Position(Entries.lastTerm(log), LogValue.length(log));
        }

        /** {@code AtLeast} of Rejoin.tla. */
        boolean isAtLeast(Position other) {
            return term > other.term || (term == other.term && index >= other.index);
        }

        @Override
        public String toString() {
            return "index " + index + " of term " + term;
        }
    }

    /** The position that a leader has noted for a start. */
    private record Barrier(String start, String leader, Position at) {}

    /** A vote for the request of a candidate, which named this last position. */
    private record Vote(String from, String candidate, long term, Position last) {}

    private final TraceHeader header;
    private final SpecEvaluator spec;

    /** The names of all starts with an empty disk, and the last of each server that has had one. */
    private final Set<String> starts = new HashSet<>();

    private final Map<String, String> lastStarts = new HashMap<>();
    private final Set<String> rejoining = new HashSet<>();

    /** For each server that has rejoined, the index of the snapshot with which it has. */
    private final Map<String, Long> rejoinedAt = new HashMap<>();

    /** The barriers of the starts that are rejoining, and those of them that their own leaders have committed. */
    private final List<Barrier> barriers = new ArrayList<>();

    private final Set<Barrier> admitted = new HashSet<>();

    /** The votes for servers that have lost a disk, since they have. */
    private final Set<Vote> votes = new HashSet<>();

    /** The longest log that a server has known to be committed since the first disk was lost. */
    private Value committed = TupleValue.EmptyTuple;

    private boolean isUncertain = false;

    public RejoinRule(TraceHeader header, SpecEvaluator spec) {
        this.header = header;
        this.spec = spec;
    }

    /** The rule for a replay that goes on after a divergence at this event. */
    public RejoinRule after(TraceEvent diverged) {
        RejoinRule next = new RejoinRule(header, spec);
        next.starts.addAll(starts);
        if (diverged.action() == TraceAction.LOSE_DISK) {
            next.starts.add(String.valueOf(diverged.value()));
        }
        next.isUncertain = next.hasLostDisk();
        return next;
    }

    public boolean hasLostDisk() {
        return !starts.isEmpty();
    }

    private boolean appliesTo(TraceEvent event) {
        return hasLostDisk() || event.action().isOfRejoin();
    }

    /** Notes that the replay may take events back. */
    public void mayBacktrack() {
        isUncertain = true;
    }

    /** Why the trace does not show whether this event keeps the rule; null if it does. */
    public @Nullable String whyUnknown(TraceEvent event, int states) {
        if (!appliesTo(event)) {
            return null;
        } else if (header.omits().contains(TraceAction.HANDLE_REJOIN.label())) {
            return "disk loss cannot be checked while servers are excluded";
        } else if (mayNameStartBeforeTrace(event)) {
            return "the disk may have been lost before the initial states: begin the trace while no server"
                    + " is rejoining";
        } else if (!hasQuorumsOfRule()) {
            return "Rejoin.tla does not model disk loss with non-majority quorums, or with membership changes"
                    + " that take effect on commit";
        } else if (!header.observes().contains(StateField.COMMIT_INDEX.label())) {
            return "disk loss can only be checked if \"observes\" lists commitIndex";
        } else if (isUncertain || states > 1 || lacksFields(event)) {
            return "disk loss can only be checked before any divergence, and while the spec state is"
                    + " unambiguous: report all message and state fields";
        }
        return null;
    }

    private boolean mayNameStartBeforeTrace(TraceEvent event) {
        return !header.initial().isEmpty()
                && event.action() == TraceAction.HANDLE_REJOIN
                && !starts.contains(String.valueOf(event.value()));
    }

    private boolean hasQuorumsOfRule() {
        return spec.membership().onAppend()
                && spec.membership().quorums().entrySet().stream()
                        .allMatch(sizes -> sizes.getValue().equals(Quorums.majorities(sizes.getKey())));
    }

    private boolean lacksFields(TraceEvent event) {
        boolean isElection = event.action() == TraceAction.HANDLE_REQUEST_VOTE
                || event.action() == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE;
        TraceMessage kind = event.action().told();
        if (kind == null || !(isElection || rejoining.contains(event.node()))) {
            return false;
        }
        ReportedMessage m = ReportedMessage.of(kind, event.msg());
        boolean lacksOwn = switch (kind) {
            case REQUEST_VOTE -> m.logIndex() == UNKNOWN || m.logTerm() == UNKNOWN;
            case REQUEST_VOTE_RESPONSE -> m.agrees() == null;
            case APPEND_ENTRIES -> m.lastIndex() == UNKNOWN || m.lastTerm() == UNKNOWN;
            default -> false;
        };
        return lacksOwn || m.term() == UNKNOWN || m.from().isEmpty();
    }

    /** Whether the event is the snapshot with which a server rejoins, or stands in its place. */
    public boolean endsRejoining(TraceEvent event) {
        return event.action() == TraceAction.HANDLE_APPEND_ENTRIES && rejoining.contains(event.node());
    }

    /** Why the rule does not allow this event in this state; null if it does. Call {@link #whyUnknown} first. */
    public @Nullable String breach(EventValues values, TLCState state) {
        TraceEvent event = values.event;
        String node = event.node();
        String start = String.valueOf(event.value());
        if (event.action() == TraceAction.LOSE_DISK) {
            return starts.contains(start) ? "the start ID " + start + " was already used by an earlier restart" : null;
        } else if (endsRejoining(event)) {
            return whyNotAdmitted(node, ReportedMessage.of(TraceMessage.APPEND_ENTRIES, event.msg()));
        } else if (rejoining.contains(node)) {
            return node + " has lost its disk, and participates before it has installed a snapshot";
        } else if (event.action() == TraceAction.HANDLE_REJOIN) {
            if (!Variables.leads(state, values.node)) {
                return node + " is not the leader";
            }
            return starts.contains(start) ? null : "no server restarted with an empty disk under the start ID " + start;
        } else if (event.action() == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE && lastStarts.containsKey(node)) {
            return whyNotCounted(values, state);
        }
        return null;
    }

    /** {@code InstallSnapshot} of Rejoin.tla. */
    private @Nullable String whyNotAdmitted(String node, ReportedMessage snapshot) {
        Position last = new Position(snapshot.lastTerm(), snapshot.lastIndex());
        List<Barrier> noted = barriers.stream()
                .filter(barrier -> barrier.start().equals(lastStarts.get(node)))
                .toList();
        if (noted.isEmpty()) {
            return "no leader has recorded a rejoin barrier for this restart of " + node;
        } else if (snapshot.logIndex() != 0) {
            return node + " has lost its disk, and handles entries before it has installed a snapshot";
        }
        List<Barrier> reached = noted.stream()
                .filter(barrier -> barrier.at().index() <= last.index())
                .toList();
        if (reached.isEmpty()) {
            return "its snapshot ends at " + last + ", before the barrier at "
                    + noted.get(0).at();
        } else if (reached.stream().noneMatch(admitted::contains)) {
            return reached.get(0).leader() + " has not committed the barrier at "
                    + reached.get(0).at();
        }
        boolean isCommitted = last.index() <= LogValue.length(committed)
                && Entries.get(committed, (int) last.index()).term() == last.term();
        return isCommitted ? null : "its snapshot ends at " + last + ", which is not committed";
    }

    /** {@code Counted} of Rejoin.tla. */
    private @Nullable String whyNotCounted(EventValues values, TLCState state) {
        ReportedMessage m = ReportedMessage.of(TraceMessage.REQUEST_VOTE_RESPONSE, values.event.msg());
        boolean counts = m.accepts()
                && m.term() == Variables.term(state, values.node)
                && Variables.role(state, values.node).equals(Variables.CANDIDATE);
        Position last = Position.lastOf(Variables.log(state, values.node));
        String node = values.event.node();
        return !counts || votes.contains(new Vote(m.from(), node, m.term(), last))
                ? null
                : node + " has rejoined, and counts a vote from " + m.from()
                        + " that is not for its current RequestVote";
    }

    /** Records a step that keeps the rule. */
    public void record(EventValues values, TLCState before, TLCState after) {
        TraceEvent event = values.event;
        if (!appliesTo(event) || isUncertain) {
            return;
        }
        String node = event.node();
        String start = String.valueOf(event.value());
        Value log = Variables.log(after, values.node);
        long term = Variables.term(after, values.node);
        if (event.action() == TraceAction.LOSE_DISK) {
            forgetBarriers(node);
            starts.add(start);
            lastStarts.put(node, start);
            rejoining.add(node);
            rejoinedAt.remove(node);
        } else if (rejoining.contains(node)) {
            // AnyRaft.tla lets a server refuse the snapshot, or lose it in a crash. Then it has not rejoined.
            long index =
                    ReportedMessage.of(TraceMessage.APPEND_ENTRIES, event.msg()).lastIndex();
            if (LogValue.length(log) >= index) {
                rejoining.remove(node);
                rejoinedAt.put(node, index);
                forgetBarriers(node);
            }
        } else if (LogValue.length(log) < rejoinedAt.getOrDefault(node, 0L)) {
            rejoining.add(node);
        } else if (event.action() == TraceAction.HANDLE_REJOIN) {
            barriers.add(new Barrier(start, node, new Position(term, LogValue.length(log) + 1L)));
        } else if (event.action() == TraceAction.HANDLE_REQUEST_VOTE) {
            recordVote(values, log);
        }
        int commit = Variables.commitIndex(after, values.node);
        if (commit > LogValue.length(committed) && !rejoining.isEmpty()) {
            committed = LogValue.prefix(log, commit);
        }
        if (Variables.leads(before, values.node) && Variables.term(before, values.node) == term) {
            barriers.stream()
                    .filter(barrier ->
                            barrier.at().term() == term && barrier.at().index() <= commit)
                    .forEach(admitted::add);
        }
    }

    private void forgetBarriers(String node) {
        barriers.removeIf(barrier -> barrier.start().equals(lastStarts.get(node)));
        admitted.retainAll(barriers);
    }

    /**
     * {@code Vote} of Rejoin.tla. Without {@code sent}, the trace does not show that a vote was for this request, and not for an
     * earlier one. Nor is it if the voter only repeats it, although its own log is ahead.
     */
    private void recordVote(EventValues values, Value log) {
        ReportedMessage request = ReportedMessage.of(TraceMessage.REQUEST_VOTE, values.event.msg());
        Boolean grants = ReportedMessage.of(TraceMessage.REQUEST_VOTE_RESPONSE, values.event.sent())
                .agrees();
        if (!lastStarts.containsKey(request.from())) {
            return;
        }
        Position last = new Position(request.logTerm(), request.logIndex());
        if (grants == null) {
            isUncertain = true;
        } else if (grants && last.isAtLeast(Position.lastOf(log))) {
            votes.add(new Vote(values.event.node(), request.from(), request.term(), last));
        }
    }
}
