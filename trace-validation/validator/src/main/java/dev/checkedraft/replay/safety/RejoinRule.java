package dev.checkedraft.replay.safety;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.rules.Position;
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
 * Checks the rejoin rule of {@code spec/Rejoin.tla} for a server that has lost its disk. The replay checks each event
 * as a step of the other specs, and asks this class for the extra conditions. They are a Java copy of that module; see
 * {@code substitutes.txt}.
 *
 * <p>A correct rejoin has three events:
 *
 * <ol>
 *   <li>LoseDisk: n3 starts with an empty disk and a new <i>incarnation ID</i>, which reports and the spec call a
 *       start.
 *   <li>HandleRejoin: the leader, whose log ends at index 7, records index 8 as the <i>barrier</i> for that
 *       incarnation.
 *   <li>HandleAppendEntries: after that leader has committed index 8, n3 installs a committed snapshot that reaches the
 *       barrier.
 * </ol>
 *
 * <p>{@link #breach} rejects these cases:
 *
 * <ul>
 *   <li><b>A reused ID.</b> n3 loses its disk twice, and calls both incarnations "a".
 *   <li><b>Early participation.</b> n3 handles a RequestVote, or entries, before it has installed the snapshot.
 *   <li><b>An invalid barrier.</b> A follower records a barrier, or a leader records one for an ID that no LoseDisk has
 *       had.
 *   <li><b>No barrier.</b> n3 installs a snapshot as incarnation "b", but the only barrier is for its incarnation "a".
 *   <li><b>An early snapshot.</b> The snapshot ends at index 7, or the leader that recorded the barrier has not
 *       committed it, or the snapshot's last entry is not committed.
 *   <li><b>A vote for an earlier incarnation.</b> n3 campaigns in term 5, loses its disk, and rejoins in term 4. It
 *       campaigns in term 5 again, with another log, and counts a delayed vote for its first request.
 * </ul>
 *
 * <p>An event depends on other servers only through facts that stay true: an incarnation exists, a barrier is
 * committed, a vote was granted. So when traces are merged, an event can wait for these facts, as it waits for a
 * message.
 */
public final class RejoinRule {
    /** The reason to report when the {@code state} of a LoseDisk event is not that of a new server. */
    public static final String NOT_EMPTY =
            "a server that has lost its disk is a follower in term 0, without a vote, a commit index or entries";

    /** The position at which a leader's next entry would go when it handled the Rejoin of an incarnation. */
    private record Barrier(String incarnation, String leader, Position at) {}

    /** A vote that {@code from} has granted, with the last log position in the RequestVote that it answered. */
    private record Vote(String from, String candidate, long term, Position last) {}

    private final TraceHeader header;
    private final SpecEvaluator spec;

    /** The incarnation IDs of all LoseDisk events so far. */
    private final Set<String> incarnations = new HashSet<>();

    /** For each server that has lost a disk, its latest incarnation ID. */
    private final Map<String, String> latestIncarnations = new HashMap<>();
    /** The servers that have lost a disk and still need a snapshot. */
    private final Set<String> rejoining = new HashSet<>();

    /** For each server that has rejoined, the last index of the snapshot with which it rejoined. */
    private final Map<String, Long> rejoinedAt = new HashMap<>();

    /** The recorded barriers. An incarnation's barriers are removed when it rejoins or loses its disk again. */
    private final List<Barrier> barriers = new ArrayList<>();

    /** The barriers that were committed by the leader that recorded them: {@code IsAdmitted} of Rejoin.tla. */
    private final Set<Barrier> admitted = new HashSet<>();

    /** The votes granted to candidates that had lost a disk by the time of the vote. */
    private final Set<Vote> votes = new HashSet<>();

    /** The longest committed log that a server has had after a step during which some server was rejoining. */
    private Value committed = TupleValue.EmptyTuple;

    /** Whether the fields above may be wrong: after a divergence, with backtracking, or after an unreported vote. */
    private boolean isUncertain = false;

    public RejoinRule(TraceHeader header, SpecEvaluator spec) {
        this.header = header;
        this.spec = spec;
    }

    /**
     * The rule for a replay that resumes after diverging at this event. If a disk has been lost by then, the new rule
     * can no longer decide any event.
     */
    public RejoinRule after(TraceEvent diverged) {
        RejoinRule next = new RejoinRule(header, spec);
        next.incarnations.addAll(incarnations);
        if (diverged.action() == TraceAction.LOSE_DISK) {
            next.incarnations.add(String.valueOf(diverged.value()));
        }
        next.isUncertain = next.hasLostDisk();
        return next;
    }

    public boolean hasLostDisk() {
        return !incarnations.isEmpty();
    }

    private boolean appliesTo(TraceEvent event) {
        return hasLostDisk() || event.action().isOfRejoin();
    }

    /** Notes that the replay may undo events. This class cannot undo them, so it can no longer check a disk loss. */
    public void mayBacktrack() {
        isUncertain = true;
    }

    /**
     * Why the rejoin rule cannot be checked for this event; null if it can, or if no disk loss is involved.
     *
     * @param states the number of spec states that are consistent with the trace so far
     */
    public @Nullable String whyUnknown(TraceEvent event, int states) {
        if (!appliesTo(event)) {
            return null;
        } else if (header.omits().contains(TraceAction.HANDLE_REJOIN.label())) {
            return "disk loss cannot be checked while servers are excluded";
        } else if (mayPrecedeTrace(event)) {
            return "the disk may have been lost before the initial states: begin the trace while no server"
                    + " is rejoining";
        } else if (!isModeledCluster()) {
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

    /** Whether a HandleRejoin may belong to a LoseDisk that happened before the trace's initial states. */
    private boolean mayPrecedeTrace(TraceEvent event) {
        return !header.initial().isEmpty()
                && event.action() == TraceAction.HANDLE_REJOIN
                && !incarnations.contains(String.valueOf(event.value()));
    }

    /** Whether the cluster is one that Rejoin.tla models: majority quorums, and configurations in effect on append. */
    private boolean isModeledCluster() {
        return spec.membership().onAppend()
                && spec.membership().quorums().entrySet().stream()
                        .allMatch(sizes -> sizes.getValue().equals(Quorums.majorities(sizes.getKey())));
    }

    /** Whether an election message, or a message to a rejoining server, omits a field that the rule needs. */
    private boolean lacksFields(TraceEvent event) {
        boolean isElection = event.action() == TraceAction.HANDLE_REQUEST_VOTE
                || event.action() == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE;
        TraceMessage kind = event.action().told();
        if (kind == null || !(isElection || rejoining.contains(event.node()))) {
            return false;
        }
        ReportedMessage m = ReportedMessage.of(kind, event.msg());
        boolean lacksOwnField = switch (kind) {
            case REQUEST_VOTE -> m.logIndex() == UNKNOWN || m.logTerm() == UNKNOWN;
            case REQUEST_VOTE_RESPONSE -> m.agrees() == null;
            case APPEND_ENTRIES -> m.lastIndex() == UNKNOWN || m.lastTerm() == UNKNOWN;
            default -> false;
        };
        return lacksOwnField || m.term() == UNKNOWN || m.from().isEmpty();
    }

    /** Whether a rejoining server handles an AppendEntries, which must then be the snapshot with which it rejoins. */
    public boolean endsRejoining(TraceEvent event) {
        return event.action() == TraceAction.HANDLE_APPEND_ENTRIES && rejoining.contains(event.node());
    }

    /** Why the rejoin rule forbids this event in this state; null if it does not. Call {@link #whyUnknown} first. */
    public @Nullable String breach(EventValues values, TLCState state) {
        TraceEvent event = values.event;
        String node = event.node();
        String incarnation = String.valueOf(event.value());
        if (event.action() == TraceAction.LOSE_DISK) {
            return incarnations.contains(incarnation)
                    ? "the start ID " + incarnation + " was already used by an earlier restart"
                    : null;
        } else if (endsRejoining(event)) {
            return whyNotAdmitted(node, ReportedMessage.of(TraceMessage.APPEND_ENTRIES, event.msg()));
        } else if (rejoining.contains(node)) {
            return node + " has lost its disk, and participates before it has installed a snapshot";
        } else if (event.action() == TraceAction.HANDLE_REJOIN) {
            if (!Variables.leads(state, values.node)) {
                return node + " is not the leader";
            }
            return incarnations.contains(incarnation)
                    ? null
                    : "no server restarted with an empty disk under the start ID " + incarnation;
        } else if (event.action() == TraceAction.HANDLE_REQUEST_VOTE_RESPONSE && latestIncarnations.containsKey(node)) {
            return whyNotCounted(values, state);
        }
        return null;
    }

    /** Why a rejoining server may not install a snapshot ({@code InstallSnapshot} of Rejoin.tla); null if it may. */
    private @Nullable String whyNotAdmitted(String node, ReportedMessage snapshot) {
        Position last = new Position(snapshot.lastTerm(), snapshot.lastIndex());
        List<Barrier> recorded = barriers.stream()
                .filter(barrier -> barrier.incarnation().equals(latestIncarnations.get(node)))
                .toList();
        if (recorded.isEmpty()) {
            return "no leader has recorded a rejoin barrier for this restart of " + node;
        } else if (snapshot.logIndex() != 0) {
            return node + " has lost its disk, and handles entries before it has installed a snapshot";
        }
        List<Barrier> reached = recorded.stream()
                .filter(barrier -> barrier.at().index() <= last.index())
                .toList();
        if (reached.isEmpty()) {
            return "its snapshot ends at " + last + ", before the barrier at "
                    + recorded.get(0).at();
        } else if (reached.stream().noneMatch(admitted::contains)) {
            return reached.get(0).leader() + " has not committed the barrier at "
                    + reached.get(0).at();
        }
        boolean isCommitted = last.index() <= LogValue.length(committed)
                && Entries.get(committed, (int) last.index()).term() == last.term();
        return isCommitted ? null : "its snapshot ends at " + last + ", which is not committed";
    }

    /**
     * Why a rejoined candidate may not count this vote ({@code Counted} of Rejoin.tla); null if it may, or if it
     * ignores the vote.
     */
    private @Nullable String whyNotCounted(EventValues values, TLCState state) {
        ReportedMessage m = ReportedMessage.of(TraceMessage.REQUEST_VOTE_RESPONSE, values.event.msg());
        boolean counts = m.accepts()
                && m.term() == Variables.term(state, values.node)
                && Variables.role(state, values.node).equals(Variables.CANDIDATE);
        Position last = lastOf(Variables.log(state, values.node));
        String node = values.event.node();
        return !counts || votes.contains(new Vote(m.from(), node, m.term(), last))
                ? null
                : node + " has rejoined, and counts a vote from " + m.from()
                        + " that is not for its current RequestVote";
    }

    /** Updates the incarnations, barriers and votes after a step that the rejoin rule allows. */
    public void record(EventValues values, TLCState before, TLCState after) {
        TraceEvent event = values.event;
        if (!appliesTo(event) || isUncertain) {
            return;
        }
        String node = event.node();
        String incarnation = String.valueOf(event.value());
        Value log = Variables.log(after, values.node);
        long term = Variables.term(after, values.node);
        if (event.action() == TraceAction.LOSE_DISK) {
            forgetBarriers(node);
            incarnations.add(incarnation);
            latestIncarnations.put(node, incarnation);
            rejoining.add(node);
            rejoinedAt.remove(node);
        } else if (rejoining.contains(node)) {
            // AnyRaft.tla lets a server reject the snapshot. The server then keeps rejoining.
            long index =
                    ReportedMessage.of(TraceMessage.APPEND_ENTRIES, event.msg()).lastIndex();
            if (LogValue.length(log) >= index) {
                rejoining.remove(node);
                rejoinedAt.put(node, index);
                forgetBarriers(node);
            }
        } else if (LogValue.length(log) < rejoinedAt.getOrDefault(node, 0L)) {
            // A crash has lost the snapshot, which was not yet on disk. The server must rejoin again.
            rejoining.add(node);
        } else if (event.action() == TraceAction.HANDLE_REJOIN) {
            barriers.add(new Barrier(incarnation, node, new Position(term, LogValue.length(log) + 1L)));
        } else if (event.action() == TraceAction.HANDLE_REQUEST_VOTE) {
            recordVote(values, log);
        }
        recordCommit(values, before, after);
    }

    /** Extends the committed log, and admits the barriers that their own leader has now committed. */
    private void recordCommit(EventValues values, TLCState before, TLCState after) {
        long term = Variables.term(after, values.node);
        int commit = Variables.commitIndex(after, values.node);
        if (commit > LogValue.length(committed) && !rejoining.isEmpty()) {
            committed = LogValue.prefix(Variables.log(after, values.node), commit);
        }
        if (Variables.leads(before, values.node) && Variables.term(before, values.node) == term) {
            barriers.stream()
                    .filter(barrier ->
                            barrier.at().term() == term && barrier.at().index() <= commit)
                    .forEach(admitted::add);
        }
    }

    private static Position lastOf(Value log) {
        return new Position(Entries.lastTerm(log), LogValue.length(log));
    }

    private void forgetBarriers(String node) {
        barriers.removeIf(barrier -> barrier.incarnation().equals(latestIncarnations.get(node)));
        admitted.retainAll(barriers);
    }

    /**
     * Records a vote for a candidate that has lost a disk: {@code Vote} of Rejoin.tla.
     *
     * <p>A granted vote is not recorded if the voter's log is ahead of the request: the voter then only repeats its
     * vote for an earlier request of the same term. If the event does not report the response in {@code sent}, it is
     * unknown which request won the vote, and the rule can no longer be checked.
     */
    private void recordVote(EventValues values, Value log) {
        ReportedMessage request = ReportedMessage.of(TraceMessage.REQUEST_VOTE, values.event.msg());
        Boolean grants = ReportedMessage.of(TraceMessage.REQUEST_VOTE_RESPONSE, values.event.sent())
                .agrees();
        if (!latestIncarnations.containsKey(request.from())) {
            return;
        }
        Position last = new Position(request.logTerm(), request.logIndex());
        if (grants == null) {
            isUncertain = true;
        } else if (grants && last.isAtLeast(lastOf(log))) {
            votes.add(new Vote(values.event.node(), request.from(), request.term(), last));
        }
    }
}
