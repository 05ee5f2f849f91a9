package dev.checkedraft.replay.safety;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.Value;

/**
 * Checks that the reads in a trace are linearizable. An answer must pass two checks:
 *
 * <ul>
 *   <li>It reflects every entry that was committed when the read arrived. Otherwise the read is stale, and the trace
 *       unsafe.
 *   <li>Its server has the leadership confirmations that {@code spec/Reads.tla} requires. Otherwise the trace deviates,
 *       even if the answer happens to be correct. A follower may answer once it has reached the read index that a
 *       leader gave to a later read.
 * </ul>
 *
 * <p>Reads.tla is proved for every implementation that AnyRaft.tla allows.
 *
 * <p>In merged traces, the order of events at different servers is unknown, so only the confirmations are checked. They
 * do not need that order: each server's trace shows the term in which it confirmed a read, and the leader's trace shows
 * the voters.
 */
public final class ReadSafety {
    private static final String NO_OWN_COMMIT = " has not committed an entry of its term";

    /** The number of finished read IDs to keep, to recognize late confirmations. */
    private static final int MAX_FINISHED = 10_000;

    /**
     * A read that has arrived and is not yet answered.
     *
     * @param number the number of reads that arrived earlier
     * @param committed the highest commit index that any server had reported when the read arrived
     * @param term the term in which the server was leader when the read arrived; 0 if it was not leader
     * @param quorums the quorums of each configuration that the leader may have been using then
     * @param index the lowest valid read index: the leader's commit index or its last entry of an earlier term,
     *     whichever is higher
     * @param minCommitIndex the lowest valid commit index for an answer that reports no read index. It includes the
     *     first entry of the leader's term, if there is one: implementations wait for that entry, so an earlier answer
     *     is almost always a bug
     */
    private record Read(
            String node,
            long number,
            long committed,
            int term,
            Set<ReadQuorums> quorums,
            int index,
            int minCommitIndex) {}

    /**
     * A fault in a read event.
     *
     * @param isStale true if the answer misses committed entries; false if the event only deviates from Reads.tla
     * @param lacksConfirmations whether the deviation is that too few servers have confirmed the read
     */
    public record Wrong(boolean isStale, boolean lacksConfirmations, String what) {}

    /**
     * Says that a leader had committed an entry of {@code term} by the time that {@code reads} reads had arrived. From
     * then on, it had a valid read index for each of them.
     */
    private record Indexed(int term, long reads) {}

    /** Identifies the confirmations that {@code server}, while in {@code term}, gave for reads at {@code leader}. */
    private record Confirmer(String leader, String server, int term) {}

    private final SpecEvaluator spec;

    /** Whether the order of the events shows which entries were committed when a read arrived. */
    private final boolean hasOrder;

    /** Whether the trace has an event for each confirmation. */
    private final boolean hasConfirmations;

    /** The unanswered reads, by read ID and then by server. A follower's read may have the same ID at the leader. */
    private final Map<String, Map<String, Read>> pending = new HashMap<>();

    private final ReadIndexes indexes = new ReadIndexes();

    private final Set<String> finished = Collections.newSetFromMap(latest());

    /**
     * For merged traces: the servers that have confirmed each recent read ID. The read's arrival at another leader may
     * be replayed after the confirmation.
     */
    private final Map<String, Set<Confirmer>> confirmersByRead = latest();

    /** Whether the trace starts with a leader, so that reads may have arrived before its first event. */
    private final boolean startsWithLeader;

    /** Whether the last read event answered a read that arrived before the trace began. */
    private boolean answersReadBeforeTrace;

    /** Whether the last read event was an answer with a read index, from a server that lacks the committed entries. */
    private boolean answererLacksCommitted;

    /**
     * The number of the latest read that each confirmer has confirmed. That also confirms all earlier reads at the same
     * leader.
     */
    private final Map<Confirmer, Long> confirmed = new HashMap<>();

    /** For each server, the latest moment at which it had a valid read index for its pending reads. */
    private final Map<String, Indexed> indexed = new HashMap<>();

    /** The terms that each server led while reads were pending. */
    private final Map<String, Set<Integer>> led = new HashMap<>();

    private final ReportedCommits commits;
    private long started = 0;

    /**
     * Creates the check for one replay.
     *
     * @param isMerged whether events of different servers may be replayed in a different order than they happened
     */
    public ReadSafety(SpecEvaluator spec, TraceHeader header, boolean isMerged) {
        this.spec = spec;
        hasOrder = !isMerged;
        startsWithLeader = header.initial().values().stream()
                .anyMatch(state -> ReportedState.of(state).leads());
        hasConfirmations = !header.omits().contains(TraceAction.CONFIRM_READ.label());
        commits = new ReportedCommits(header);
    }

    /** A map that keeps only the last {@value #MAX_FINISHED} keys inserted. */
    private static <T> Map<String, T> latest() {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
                return size() > MAX_FINISHED;
            }
        };
    }

    /** The name of the Reads.tla property that a stale answer with this action violates. */
    public static String property(TraceAction action) {
        return action == TraceAction.LEASE_READ ? "LeasesAreCurrent" : "ReadsAreCurrent";
    }

    /** Records an event that is not part of a read, given the spec state after it. */
    public void record(EventValues values, TLCState after) {
        TraceEvent event = values.event;
        if (!pending.isEmpty() && Variables.leads(after, values.node)) {
            led.computeIfAbsent(event.node(), node -> new HashSet<>()).add(Variables.term(after, values.node));
            recordIndex(values, after);
        }
        commits.add(event);
        boolean forgetsReads = event.action() == TraceAction.RESTART || event.action() == TraceAction.LOSE_DISK;
        if (forgetsReads && !pending.isEmpty()) {
            new TreeSet<>(pending.keySet()).forEach(id -> finish(id, event.node()));
        }
    }

    private void recordIndex(EventValues values, TLCState state) {
        if (hasCommittedInOwnTerm(state, values.node)) {
            indexed.put(values.event.node(), new Indexed(Variables.term(state, values.node), started));
        }
    }

    /**
     * Whether the events that a read event depends on have been replayed: the start of the read, or enough
     * confirmations. When traces are merged, a read event waits until this holds.
     */
    public boolean isReady(EventValues values, List<TLCState> states) {
        String id = String.valueOf(values.event.value());
        return switch (values.event.action()) {
            case CONFIRM_READ -> !atLeaders(id, states).isEmpty() || finished.contains(id);
            case ANSWER_READ -> {
                Read read = answeredBy(values.event);
                yield read == null || whyNotAnswerable(read, values, states) == null;
            }
            default -> true;
        };
    }

    /**
     * Checks and records a read event.
     *
     * @param states the spec states that are consistent with the trace so far
     * @return null if nothing is wrong
     */
    public @Nullable Wrong check(EventValues values, List<TLCState> states) {
        String id = String.valueOf(values.event.value());
        answersReadBeforeTrace = false;
        answererLacksCommitted = false;
        return switch (values.event.action()) {
            case START_READ -> deviation(start(id, values, states));
            case CONFIRM_READ -> {
                confirm(id, values, states);
                yield null;
            }
            case ANSWER_READ -> answer(id, values, states);
            case LEASE_READ -> answerByLease(values, states);
            default -> throw new IllegalArgumentException(values.event.action() + " is not a read event");
        };
    }

    private static @Nullable Wrong deviation(@Nullable String what) {
        return what == null ? null : new Wrong(false, false, what);
    }

    private @Nullable String start(String id, EventValues values, List<TLCState> states) {
        String node = values.event.node();
        int term = 0;
        Set<ReadQuorums> quorums = new HashSet<>();
        int index = Integer.MAX_VALUE;
        int minCommitIndex = Integer.MAX_VALUE;
        long number = started++;
        for (TLCState state : states) {
            if (Variables.leads(state, values.node)) {
                term = Variables.term(state, values.node);
                quorums.addAll(ReadQuorums.of(spec, state, values.node));
                int earlier = lastOfEarlierTerms(state, values.node);
                int firstOwn = Math.min(earlier + 1, LogValue.length(Variables.log(state, values.node)));
                index = Math.min(index, Math.max(earlier, (int) commits.of(node)));
                minCommitIndex =
                        Math.min(minCommitIndex, Math.max(firstOwn, Variables.commitIndex(state, values.node)));
                recordIndex(values, state);
            }
        }
        for (Confirmer early : confirmersByRead.getOrDefault(id, Set.of())) {
            confirmed.merge(new Confirmer(node, early.server, early.term), number, Math::max);
        }
        Read read = new Read(node, number, commits.committed(), term, quorums, index, minCommitIndex);
        return pending.computeIfAbsent(id, first -> new LinkedHashMap<>(2)).put(node, read) == null
                ? null
                : "the read " + id + " was invoked again before it returned";
    }

    /**
     * The pending reads with this ID whose server was leader when they arrived, or may be leader now. The former may
     * since have been deposed.
     */
    private List<Read> atLeaders(String id, List<TLCState> states) {
        return pending.getOrDefault(id, Map.of()).values().stream()
                .filter(read -> read.term > 0
                        || states.stream()
                                .anyMatch(state ->
                                        Variables.leads(state, spec.cluster().name(read.node))))
                .toList();
    }

    private void confirm(String id, EventValues values, List<TLCState> states) {
        for (TLCState state : hasOrder ? List.<TLCState>of() : states) {
            confirmersByRead
                    .computeIfAbsent(id, first -> new HashSet<>())
                    .add(new Confirmer("", values.event.node(), Variables.term(state, values.node)));
        }
        for (Read read : atLeaders(id, states)) {
            for (TLCState state : states) {
                int term = Variables.term(state, values.node);
                confirmed.merge(new Confirmer(read.node, values.event.node(), term), read.number, Math::max);
            }
        }
    }

    /**
     * The pending read that an answer belongs to: the read with its ID at the same server, or else at any server; or
     * null.
     */
    private @Nullable Read answeredBy(TraceEvent answer) {
        Map<String, Read> reads = pending.getOrDefault(String.valueOf(answer.value()), Map.of());
        Read own = reads.get(answer.node());
        return own != null || reads.isEmpty() ? own : reads.values().iterator().next();
    }

    private void finish(String id, String node) {
        Map<String, Read> reads = pending.get(id);
        if (reads != null && reads.remove(node) != null && reads.isEmpty()) {
            pending.remove(id);
            finished.add(id);
        }
    }

    private @Nullable Wrong answer(String id, EventValues values, List<TLCState> states) {
        Read read = answeredBy(values.event);
        answersReadBeforeTrace = read == null && startsWithLeader && finished.add(id);
        if (answersReadBeforeTrace) {
            return null;
        } else if (read == null) {
            return deviation("the read " + id + " has not started, or was answered before");
        }
        finish(id, read.node);
        boolean isByLeader = isByLeader(read, values, states.get(0));
        String stale = hasOrder ? commits.staleness(values.event, isByLeader, read.committed) : null;
        answererLacksCommitted = lacksCommitted(values, states, read.committed);
        if (stale != null && mayNameIndex(read, values, states.get(0))) {
            stale += ". If this response only returns a read index to wait for, report it as \"index\"";
        }
        Wrong violation = stale == null ? whyNotAnswerable(read, values, states) : new Wrong(true, false, stale);
        if (isByLeader) {
            Long reportedIndex = values.event.index();
            long least = read.term > 0 ? read.index : lastOfEarlierTerms(states.get(0), values.node);
            indexes.add(read.number, reportedIndex == null ? least : reportedIndex);
        }
        return violation;
    }

    /**
     * Whether a seemingly stale answer may only be a new leader's response that tells another server which index to
     * wait for. The report then advises adding {@code index} to the event.
     */
    private static boolean mayNameIndex(Read read, EventValues values, TLCState state) {
        return values.event.index() == null
                && Variables.leads(state, values.node)
                && !hasCommittedInOwnTerm(state, values.node)
                && lastOfEarlierTerms(state, values.node) >= read.committed;
    }

    private @Nullable Wrong answerByLease(EventValues values, List<TLCState> states) {
        Long reportedIndex = values.event.index();
        indexes.add(started++, reportedIndex == null ? commits.of(values.event.node()) : reportedIndex);
        String stale = hasOrder ? commits.staleness(values.event, true, commits.committed()) : null;
        answererLacksCommitted = lacksCommitted(values, states, commits.committed());
        return stale == null ? whyNotAnswerable(null, values, states) : new Wrong(true, false, stale);
    }

    /**
     * Whether an answer reports a read index, but its server lacks the entry at index {@code committed} in every state.
     * The answer is then stale unless the server waits for a new leader to replace its log, which no event would show.
     */
    private boolean lacksCommitted(EventValues values, List<TLCState> states, long committed) {
        return values.event.index() != null
                && commits.of(values.event.node()) < committed
                && states.stream().noneMatch(state -> holds(state, values.node, (int) committed));
    }

    /**
     * Whether a server has the committed entry at this index. The entry is taken from the most up-to-date log, which
     * has all committed entries.
     */
    private boolean holds(TLCState state, Value node, int index) {
        Value own = Variables.log(state, node);
        Value newest = spec.cluster().servers().stream()
                .map(server -> Variables.log(state, spec.cluster().name(server)))
                .max(Comparator.comparingInt(Entries::lastTerm).thenComparingInt(LogValue::length))
                .orElse(own);
        return index <= Math.min(LogValue.length(own), LogValue.length(newest))
                && Entries.get(own, index).term() == Entries.get(newest, index).term();
    }

    /** Whether a leader answers. A leader's read index may exceed its commit index; a follower's may not. */
    private static boolean isByLeader(Read read, EventValues values, TLCState state) {
        return read.term > 0 || Variables.leads(state, values.node);
    }

    /** Whether the trace had enough information to decide if the read event that was just checked is correct. */
    public boolean isDecided(TraceEvent event) {
        return !event.action().answersRead()
                || (hasOrder && !answersReadBeforeTrace && !answererLacksCommitted && commits.shows(event));
    }

    /**
     * Whether the answer that was just checked may be stale, although no check failed. All of these hold then: the
     * trace does not show what the answer reflects or what was committed, no confirmations back the answer, and a newer
     * leader may exist.
     */
    public boolean mayBeStale(EventValues values, List<TLCState> states) {
        boolean isConfirmed = hasConfirmations && values.event.action() == TraceAction.ANSWER_READ;
        return hasOrder
                && values.event.action().answersRead()
                && !answersReadBeforeTrace
                && !isConfirmed
                && (!isDecided(values.event) || commits.mayLackCommits())
                && !states.stream().allMatch(state -> leadsLastTerm(state, values.node));
    }

    /**
     * Explains why the answer that was just checked may be stale, and what to report. Call it if {@link #mayBeStale}.
     */
    public String doubt(TraceEvent answer) {
        return "this read may be stale: "
                + (answererLacksCommitted
                        ? "the log of " + answer.node()
                                + " lacks entries up to its \"index\" that were committed when the read arrived."
                                + " Omit \"index\" if the server answers without waiting for it"
                        : "report the commitIndex in each event, and the answer's \"index\" if"
                                + " commitIndex may lag");
    }

    /** Whether the {@link #doubt} rests on a sign of a stale answer, and not only on what the trace omits. */
    public boolean showsSignOfStaleRead() {
        return answererLacksCommitted;
    }

    private boolean leadsLastTerm(TLCState state, Value node) {
        int term = Variables.term(state, node);
        return hasCommittedInOwnTerm(state, node)
                && spec.cluster().servers().stream()
                        .allMatch(server -> Variables.term(state, spec.cluster().name(server)) <= term);
    }

    /**
     * Why the server may not answer a read yet; null if it may in at least one of the states.
     *
     * @param read null for a lease read
     */
    private @Nullable Wrong whyNotAnswerable(@Nullable Read read, EventValues values, List<TLCState> states) {
        if (read != null && !hasConfirmations) {
            return null;
        }
        Wrong first = null;
        for (TLCState state : states) {
            Wrong reason = read == null ? deviation(whyNoLease(values, state)) : whyNotAnswerable(read, values, state);
            if (reason == null) {
                return null;
            }
            first = first == null ? reason : first;
        }
        return first == null
                ? null
                : new Wrong(
                        false,
                        first.lacksConfirmations,
                        "the read " + values.event.value() + " was answered too early: " + first.what);
    }

    private static @Nullable String whyNoLease(EventValues values, TLCState state) {
        if (!Variables.leads(state, values.node)) {
            return values.event.node() + " is not the leader";
        }
        return hasCommittedInOwnTerm(state, values.node) ? null : values.event.node() + NO_OWN_COMMIT;
    }

    /**
     * Why {@code MayServe} of Reads.tla fails for this read, given the read indexes of later reads; null if it holds.
     */
    private @Nullable Wrong whyNotAnswerable(Read read, EventValues values, TLCState state) {
        String node = values.event.node();
        Long reportedIndex = values.event.index();
        long commit = Variables.commitIndex(state, values.node);
        boolean isByLeader = isByLeader(read, values, state);
        long index = reportedIndex == null ? commit : isByLeader ? reportedIndex : Math.min(reportedIndex, commit);
        // Merged traces do not show which of the leader's reads began after a follower's read, so any of them may
        // serve.
        Long later = hasOrder ? indexes.leastAfter(read.number) : isByLeader ? null : indexes.leastAfter(-1);
        if (later != null && later <= index) {
            return null;
        } else if (isByLeader) {
            return whyNotConfirmed(read, index, values, state);
        }
        return deviation(
                later == null
                        ? node + " is not the leader, and no leader has answered a read that began after this one"
                        : "the leader's read index is " + later + ", but " + node + " has only reached " + index);
    }

    /** Why {@code MayAnswer(i, read)} of Reads.tla fails with this read index; null if it holds. */
    private @Nullable Wrong whyNotConfirmed(Read read, long index, EventValues values, TLCState state) {
        String node = values.event.node();
        boolean hasReportedIndex = values.event.index() != null;
        if (read.node.equals(node)
                && (hasReportedIndex ? read.index : read.minCommitIndex) <= index
                && read.quorums.stream().anyMatch(quorums -> quorums.include(confirming(read, node, read.term)))) {
            return null;
        }
        if (!Variables.leads(state, values.node)) {
            return deviation(
                    node + " is not the leader, and lacks either a quorum's confirmation or a commit in its term");
        }
        int term = Variables.term(state, values.node);
        boolean isKept = keepsIndex(read, values, state);
        if (hasReportedIndex) {
            int least = term == read.term || isKept ? read.index : lastOfEarlierTerms(state, values.node);
            if (index < least) {
                return deviation(
                        "its read index is " + index + ", but the entries up to " + least + " may be committed");
            }
        } else if (!hasCommittedInOwnTerm(state, values.node)
                && !isKept
                && index < LogValue.length(Variables.log(state, values.node))) {
            return deviation(node + NO_OWN_COMMIT);
        }
        Set<String> confirming = confirming(read, node, term);
        return ReadQuorums.of(spec, state, values.node).stream().anyMatch(quorums -> quorums.include(confirming))
                ? null
                : new Wrong(
                        false,
                        true,
                        "only " + String.join(", ", confirming) + " confirmed it in term " + term
                                + ", which is not a quorum" + inOtherTerms(read, node, confirming));
    }

    /**
     * The index of the last entry in a leader's log whose term is below the leader's current term; 0 if there is none.
     */
    private static int lastOfEarlierTerms(TLCState state, Value leader) {
        Value log = Variables.log(state, leader);
        int low = 0;
        int high = LogValue.length(log);
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (Entries.get(log, middle).term() < Variables.term(state, leader)) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private static boolean hasCommittedInOwnTerm(TLCState state, Value node) {
        int commit = Variables.commitIndex(state, node);
        return Variables.leads(state, node)
                && commit > 0
                && Entries.get(Variables.log(state, node), commit).term() == Variables.term(state, node);
    }

    /** The latest term in which the answering server had a valid read index for this read; 0 if it never had one. */
    private int indexedIn(Read read, EventValues values) {
        Indexed last = read.node.equals(values.event.node()) ? indexed.get(read.node) : null;
        return last != null && read.number < last.reads ? last.term : 0;
    }

    /**
     * Whether the read's index from an earlier moment is still valid: every later term in the server's log is one that
     * the server led itself ({@code NoOtherLeaderAfter} of Reads.tla).
     */
    private boolean keepsIndex(Read read, EventValues values, TLCState state) {
        int since = indexedIn(read, values);
        Value log = Variables.log(state, values.node);
        Set<Integer> own = led.getOrDefault(read.node, Set.of());
        return since > 0
                && IntStream.iterate(LogValue.length(log), index -> index > 0, index -> index - 1)
                        .map(index -> (int) Entries.get(log, index).term())
                        .takeWhile(term -> term > since)
                        .allMatch(own::contains);
    }

    /** The leader of a read, and the servers that have confirmed it in a term. */
    private Set<String> confirming(Read read, String leader, int term) {
        Set<String> confirming = new TreeSet<>(Set.of(leader));
        for (String server : spec.cluster().servers()) {
            if (confirmed.getOrDefault(new Confirmer(leader, server, term), -1L) >= read.number) {
                confirming.add(server);
            }
        }
        return confirming;
    }

    /** Names the servers whose confirmations do not count because of their terms; empty if there are none. */
    private String inOtherTerms(Read read, String leader, Set<String> counted) {
        Map<String, Integer> terms = new TreeMap<>();
        confirmed.forEach((confirmer, number) -> {
            if (confirmer.leader.equals(leader) && number >= read.number && !counted.contains(confirmer.server)) {
                terms.merge(confirmer.server, confirmer.term, Math::max);
            }
        });
        StringBuilder text = new StringBuilder();
        terms.forEach((server, term) -> text.append("; " + server + " confirmed it, too, but in term " + term));
        return text.toString();
    }
}
