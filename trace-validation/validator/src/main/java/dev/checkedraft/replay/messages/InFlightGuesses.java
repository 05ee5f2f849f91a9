package dev.checkedraft.replay.messages;

import static dev.checkedraft.replay.tlc.PackedMessage.FLAG;
import static dev.checkedraft.replay.tlc.PackedMessage.FROM;
import static dev.checkedraft.replay.tlc.PackedMessage.LEADER_COMMIT;
import static dev.checkedraft.replay.tlc.PackedMessage.LOG_INDEX;
import static dev.checkedraft.replay.tlc.PackedMessage.MATCH_INDEX;
import static dev.checkedraft.replay.tlc.PackedMessage.TERM;
import static dev.checkedraft.replay.tlc.PackedMessage.UNKNOWN;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Guesses which message from before the trace an event has handled, if the event reports that message only in part.
 *
 * <p>It tries each sender, and each term that makes a difference. Indexes have too many values, so it tries those that the
 * initial logs and the event suggest. A guess never invents an entry or a commit that no initial state has. The real message
 * may therefore be none of the guesses: see {@link #mayMiss}.
 */
public final class InFlightGuesses {
    /** The number of terms, and of acknowledged indexes, to try for one sender. */
    private static final int MAX_VALUES = 8;

    /** Up to this many requests of one leader are all tried. */
    private static final int MAX_SLICES = 128;

    /** Only an event that gives the number of entries is tried with a longer request. */
    private static final int MAX_ENTRIES = 1_000;

    /** Limits the number of guesses for such an event. */
    private static final int MAX_TOTAL_ENTRIES = 100_000;

    private final TraceHeader header;
    private final TlcValues cluster;
    private final MessagesBefore before;
    private final Supplier<TLCState> initial;
    private final boolean triesAll;

    /** The highest commit index in the initial states. */
    private final int committed;

    /**
     * Creates the guesses for one replay.
     *
     * @param initial the state at the start of the trace, as far as it is known
     * @param triesAll whether to list all requests of an initial leader if they are few, and not only the likeliest
     */
    public InFlightGuesses(
            TraceHeader header,
            TlcValues cluster,
            MessagesBefore before,
            Supplier<TLCState> initial,
            boolean triesAll) {
        this.triesAll = triesAll;
        this.header = header;
        this.cluster = cluster;
        this.before = before;
        this.initial = initial;
        committed = cluster.names().stream()
                .mapToInt(server -> Variables.commitIndex(initial.get(), server))
                .max()
                .orElse(0);
    }

    /** Complete messages that agree with an event's {@code pattern}, and may have been in flight at the start. */
    public List<PackedMessage> in(TLCState vars, EventValues values, PackedMessage pattern) {
        Set<PackedMessage> guesses = new LinkedHashSet<>();
        Stream.ofNullable(before.matching(pattern)).forEach(guesses::add);
        if (!pattern.isDetermined()) {
            origins(vars, values, pattern).stream()
                    .flatMap(origin -> withIndexes(vars, values, origin))
                    .limit(Math.max(1, MAX_TOTAL_ENTRIES / Math.max(1, pattern.entryCount())))
                    .flatMap(guess -> Stream.ofNullable(before.matching(guess)))
                    .forEach(guesses::add);
        }
        return List.copyOf(guesses);
    }

    /** Whether an event that reports its message in part may have handled any message from before the trace. */
    public boolean mayApply(TLCState vars, EventValues values, PackedMessage pattern) {
        return !origins(vars, values, pattern).isEmpty();
    }

    /** Whether a request from before the trace has entries whose terms neither the event nor its sender's log shows. */
    public boolean inventsTerms(PackedMessage pattern) {
        LogSize size = pattern.size();
        return size != null
                && size.length() > (size.lastTerm() == LogSize.UNKNOWN ? 0 : 1)
                && pattern.isDetermined()
                && !leadsAtStart(pattern)
                && before.mayHaveSent(pattern);
    }

    /** Whether an event may have handled a message from before the trace, to an effect that none of the guesses has. */
    public boolean mayMiss(TLCState vars, EventValues values, PackedMessage pattern) {
        return !pattern.isDetermined()
                && origins(vars, values, pattern).stream()
                        .anyMatch(origin ->
                                lacksTerms(vars, values, pattern, origin) || lacksIndexes(vars, values, origin));
    }

    /** Whether an event may have rejected a request from before the trace. Its response names the request's index, which is unknown. */
    public boolean mayRejectUnknownIndex(TLCState vars, EventValues values, PackedMessage pattern) {
        return pattern.kind == PackedMessage.Kind.APPEND_ENTRIES
                && pattern.get(LOG_INDEX) == UNKNOWN
                && !values.determinesSentMessages()
                && mayApply(vars, values, pattern);
    }

    private static boolean lacksTerms(TLCState vars, EventValues values, PackedMessage pattern, PackedMessage origin) {
        return pattern.get(TERM) == UNKNOWN
                && values.reported().state().currentTerm() == ReportedMessage.UNKNOWN
                && origin.get(TERM) > Variables.term(vars, values.node) + MAX_VALUES;
    }

    private boolean lacksIndexes(TLCState vars, EventValues values, PackedMessage origin) {
        if (origin.isDetermined()
                || origin.kind.message == TraceMessage.REQUEST_VOTE_RESPONSE
                || (hasVotedForOther(vars, values, origin) && hasVotedForOther(initial.get(), values, origin))) {
            return false;
        }
        ReportedState state = values.reported().state();
        int commit = Variables.commitIndex(vars, values.node);
        if (origin.isResponse()) {
            // Only the leader of its term counts an acknowledgement, even after stepping down.
            if (origin.get(FLAG) == 0 || origin.get(TERM) > Variables.term(initial.get(), values.node)) {
                return false;
            }
            return Variables.leads(vars, values.node)
                    ? origin.get(TERM) == Variables.term(vars, values.node)
                            && sharedWithSender(initial.get(), values, origin) > commit + MAX_VALUES
                    : state.commitIndex() > commit;
        }
        // A stale request changes nothing, unless the event is a late response to it.
        boolean isStale = origin.get(TERM) < Math.max(Variables.term(vars, values.node), state.currentTerm());
        if (isStale && values.reported().sent().term() != origin.get(TERM)) {
            return false;
        }
        boolean isOfKnownLog = origin.kind == PackedMessage.Kind.APPEND_ENTRIES && leadsAtStart(origin);
        return !isOfKnownLog || !(isSentAnyway(origin) || hasFewSlices(origin) || endsBeyondSendersLog(values, origin));
    }

    /** Whether a RequestVote is refused whatever the candidate's log is. A server may forget a vote for itself. */
    private boolean hasVotedForOther(TLCState state, EventValues values, PackedMessage origin) {
        Value vote = Variables.valueAt(state, "votedFor", values.node);
        return origin.kind.message == TraceMessage.REQUEST_VOTE
                && origin.get(TERM) == Variables.term(state, values.node)
                && cluster.names().contains(vote)
                && !vote.equals(values.node)
                && !vote.equals(cluster.name(origin.get(FROM)));
    }

    private boolean endsBeyondSendersLog(EventValues values, PackedMessage request) {
        long end = Math.max(0, request.get(LOG_INDEX)) + (long) Math.max(0, request.entryCount());
        return Math.max(end, values.reported().sent().acknowledged()) > LogValue.length(sendersLog(request));
    }

    /** Whether to try every request that a server which led at the start can have sent. */
    private boolean hasFewSlices(PackedMessage origin) {
        double indexes = 1.0 + LogValue.length(sendersLog(origin));
        double slices = (origin.get(LOG_INDEX) == UNKNOWN ? indexes : 1)
                * (origin.entryCount() == UNKNOWN ? indexes : 1)
                * (origin.get(LEADER_COMMIT) == UNKNOWN ? 1 + sendersCommit(origin) : 1);
        return triesAll && slices <= MAX_SLICES;
    }

    private int sendersCommit(PackedMessage origin) {
        return Variables.commitIndex(initial.get(), cluster.name(origin.get(FROM)));
    }

    private Stream<PackedMessage> allSlices(PackedMessage origin) {
        int top = LogValue.length(sendersLog(origin));
        return values(origin.get(LOG_INDEX), top)
                .map(previous -> origin.orElse(LOG_INDEX, previous))
                .flatMap(placed -> placed.entryCount() != UNKNOWN
                        ? Stream.of(placed)
                        : values(UNKNOWN, top - placed.get(LOG_INDEX)).map(placed::withEntryCount))
                .flatMap(slice -> values(slice.get(LEADER_COMMIT), sendersCommit(origin))
                        .map(commit -> slice.orElse(LEADER_COMMIT, commit)));
    }

    /** A field's known value, or else all from {@code most} down to 0. */
    private static Stream<Integer> values(int known, int most) {
        return known == UNKNOWN ? Stream.iterate(most, value -> value >= 0, value -> value - 1) : Stream.of(known);
    }

    /** Whether {@link UnloggedSends} finds every such request, since its sender still led that term at the start. */
    private boolean isSentAnyway(PackedMessage origin) {
        return origin.kind == PackedMessage.Kind.APPEND_ENTRIES
                && header.omits().contains("SendAppendEntries")
                && leadsAtStart(origin);
    }

    private boolean leadsAtStart(PackedMessage origin) {
        Value sender = cluster.name(origin.get(FROM));
        return Variables.leads(initial.get(), sender) && Variables.term(initial.get(), sender) == origin.get(TERM);
    }

    /** The pattern with each possible sender and term and, for a response, each outcome. */
    private List<PackedMessage> origins(TLCState vars, EventValues values, PackedMessage pattern) {
        List<PackedMessage> origins = new ArrayList<>();
        for (int sender = 0; sender < cluster.names().size(); sender++) {
            if (sender != values.nodeIndex && PackedMessage.agree(pattern.get(FROM), sender)) {
                PackedMessage from = pattern.orElse(FROM, sender);
                terms(vars, values, from)
                        .mapToObj(term -> from.orElse(TERM, term))
                        .flatMap(origin -> origin.isResponse()
                                ? Stream.of(origin.orElse(FLAG, 1), origin.orElse(FLAG, 0))
                                        .distinct()
                                : Stream.of(origin))
                        .filter(origin -> before.mayHaveSent(origin) && mayHaveBeenAsked(values, origin))
                        .forEach(origins::add);
            }
        }
        return origins;
    }

    /** A vote or an acknowledgement answers a request of its own term, which the receiver must have reached by then. */
    private boolean mayHaveBeenAsked(EventValues values, PackedMessage origin) {
        return !origin.isResponse()
                || origin.get(FLAG) == 0
                || origin.get(TERM) <= Variables.term(initial.get(), values.node);
    }

    /** The sender's terms from the receiver's on, and two earlier ones, since it may not have campaigned in its last. */
    private IntStream terms(TLCState vars, EventValues values, PackedMessage from) {
        if (from.get(TERM) != UNKNOWN) {
            return IntStream.of(from.get(TERM));
        }
        int last = Variables.term(initial.get(), cluster.name(from.get(FROM)));
        int own = Variables.term(vars, values.node);
        int stale = Math.min(last, own - 1);
        int reported = (int) Math.min(last, values.reported().state().currentTerm());
        return IntStream.concat(
                        IntStream.of(last, reported, stale, stale == last ? stale - 1 : stale),
                        IntStream.rangeClosed(own, Math.min(last, own + MAX_VALUES)))
                .filter(term -> term > 0)
                .distinct();
    }

    private Stream<PackedMessage> withIndexes(TLCState vars, EventValues values, PackedMessage origin) {
        return switch (origin.kind.message) {
            case REQUEST_VOTE -> Stream.of(origin.orElse(LOG_INDEX, lastIndexUpTo(origin, origin.get(TERM) - 1)));
            case REQUEST_VOTE_RESPONSE -> Stream.of(origin);
            case APPEND_ENTRIES_RESPONSE ->
                acknowledged(vars, values, origin).mapToObj(index -> origin.orElse(MATCH_INDEX, index));
            case APPEND_ENTRIES -> isSentAnyway(origin) ? Stream.empty() : requests(vars, values, origin);
            // A Heartbeat. With a default, this still compiles if a fork adds a kind of message.
            default -> withCommits(values, origin, Math.min(committed, sharedWithSender(vars, values, origin)));
        };
    }

    /** The index of the last entry in the sender's initial log that has at most this term. */
    private int lastIndexUpTo(PackedMessage origin, int term) {
        Value log = sendersLog(origin);
        return Entries.firstAbove(log, 1, LogValue.length(log) + 1, term) - 1;
    }

    private Value sendersLog(PackedMessage origin) {
        return Variables.log(initial.get(), cluster.name(origin.get(FROM)));
    }

    private int sharedWithSender(TLCState vars, EventValues values, PackedMessage origin) {
        return LogValue.commonPrefix(sendersLog(origin), Variables.log(vars, values.node));
    }

    /** The indexes to try in an append response: the highest that its sender can have acknowledged, and those reported. */
    private IntStream acknowledged(TLCState vars, EventValues values, PackedMessage origin) {
        if (origin.get(FLAG) == 0 || origin.get(TERM) != Variables.term(vars, values.node)) {
            return IntStream.of(0);
        }
        String sender = cluster.servers().get(origin.get(FROM));
        long stored = ReportedState.initial(header, sender).stored();
        int shared = sharedWithSender(initial.get(), values, origin);
        int most = stored == ReportedMessage.UNKNOWN ? shared : (int) Math.min(shared, stored);
        ReportedState state = values.reported().state();
        int lowest = Math.max(most - MAX_VALUES, Variables.commitIndex(vars, values.node));
        return IntStream.concat(
                        IntStream.iterate(most, index -> index > lowest, index -> index - 1),
                        IntStream.of(
                                most,
                                (int) state.commitIndex(),
                                state.matchIndex().getOrDefault(sender, 0L).intValue(),
                                0))
                .filter(index -> index >= 0 && index <= most)
                .distinct();
    }

    /** Requests that end where the event suggests, and one that a shorter log rejects. */
    private Stream<PackedMessage> requests(TLCState vars, EventValues values, PackedMessage origin) {
        int term = origin.get(TERM);
        boolean showsLeader = leadsAtStart(origin) || Entries.lastTerm(sendersLog(origin)) >= term;
        boolean isStale = term < Variables.term(vars, values.node);
        if ((!showsLeader && !isStale) || (leadsAtStart(origin) && endsBeyondSendersLog(values, origin))) {
            return Stream.empty();
        }
        if (leadsAtStart(origin) && !isStale && hasFewSlices(origin)) {
            return allSlices(origin);
        }
        int top = lastIndexUpTo(origin, term);
        int shared = Math.min(top, sharedWithSender(vars, values, origin));
        int answered = values.sent == null ? UNKNOWN : values.sent.get(MATCH_INDEX);
        if (isStale) {
            return slice(origin, Math.max(0, answered), Math.max(0, answered))
                    .map(guess -> guess.orElse(LEADER_COMMIT, 0));
        }
        Integer length = values.logLength();
        int commit = (int) values.reported().state().commitIndex();
        Stream<PackedMessage> accepted = IntStream.of(top, shared, answered, commit, length == null ? UNKNOWN : length)
                .filter(last -> last >= 0 && last <= top)
                .distinct()
                .boxed()
                .flatMap(last -> slice(origin, Math.min(shared, last), last));
        int probed = answered == UNKNOWN ? top : answered;
        return Stream.concat(accepted, slice(origin, probed, probed))
                .filter(guess -> guess.get(LOG_INDEX) + guess.entryCount() <= top)
                .flatMap(guess -> withCommits(values, guess, Math.min(committed, top)));
    }

    /** The request with the entries after {@code previous} up to {@code last}, except where the pattern differs. */
    private static Stream<PackedMessage> slice(PackedMessage origin, int previous, int last) {
        int count = origin.entryCount();
        if (count != UNKNOWN) {
            return Stream.of(origin.orElse(LOG_INDEX, Math.max(0, last - count)));
        }
        PackedMessage placed = origin.orElse(LOG_INDEX, previous);
        int entries = Math.max(0, last - placed.get(LOG_INDEX));
        return entries > MAX_ENTRIES ? Stream.empty() : Stream.of(placed.withEntryCount(entries));
    }

    /** The request with the commit index that the event reports, or else with the highest and the lowest. */
    private static Stream<PackedMessage> withCommits(EventValues values, PackedMessage request, int most) {
        long reported = values.reported().state().commitIndex();
        IntStream commits = reported == ReportedMessage.UNKNOWN
                ? IntStream.of(most, 0)
                : IntStream.of((int) Math.min(most, reported));
        return commits.mapToObj(commit -> request.orElse(LEADER_COMMIT, commit));
    }
}
