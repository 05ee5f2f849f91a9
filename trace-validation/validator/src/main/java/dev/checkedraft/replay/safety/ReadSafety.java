package dev.checkedraft.replay.safety;

import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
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
 * Checks that the reads in a trace are linearizable. The server that answers a read must know every entry that was
 * committed when the read arrived. It must also have the confirmations that {@code spec/Reads.tla} requires, which is
 * proved for every implementation that AnyRaft.tla allows. An answer without them deviates, even if it happens to
 * be correct. A follower may answer once it has reached the index with which a leader has answered a later read.
 *
 * <p>In merged traces, the order of events at different servers is unknown, so only the confirmations are checked. They
 * do not need that order: the trace of each server shows in which term it confirmed a read, and the leader's trace
 * shows its voters.
 */
public final class ReadSafety {
    private static final String LACKS_COMMITTED = " lacks entries up to its \"index\" that were committed when the read"
            + " arrived. Omit \"index\" if the server answers without waiting for it";

    /** In the words for an answer that lacks confirmations. */
    public static final String NO_QUORUM = ", which is not a quorum";

    private static final String NO_OWN_COMMIT = " has not committed an entry of its term";

    /** The maximum number of finished reads whose names are kept, to recognize late confirmations. */
    private static final int MAX_FINISHED = 10_000;

    /**
     * A read without an answer yet.
     *
     * @param number the number of earlier reads
     * @param committed the highest commit index that any server had reported when the read arrived
     * @param term the term that the server led then; 0 if it did not lead
     * @param quorums those of the configurations that it may have been using then
     * @param index the least index that it could choose: its commit index, or that of the last entry of earlier terms
     * @param ownIndex the least commit index for an answer without an index, which includes its term's first entry, if
     *     it has one. Rafts wait for that entry, so an earlier answer almost always comes from a bug
     */
    private record Read(
            String node, long number, long committed, int term, Set<ReadQuorums> quorums, int index, int ownIndex) {}

    /**
     * What is wrong with an event of a read.
     *
     * @param isStale whether it misses committed entries. Otherwise it only lacks what Reads.tla requires
     */
    public record Wrong(boolean isStale, String what) {}

    /** A leader had committed an entry of this term when this many reads had arrived, so these have a known index. */
    private record Indexed(int term, long reads) {}

    /** The confirmations that a server gave in a term, of reads at a leader. */
    private record Confirmer(String leader, String server, int term) {}

    private final SpecEvaluator spec;

    /** Whether the order of the events shows which entries were committed when a read arrived. */
    private final boolean hasOrder;

    /** Whether the trace has an event for each confirmation. */
    private final boolean hasConfirmations;

    /** The reads without an answer, by name and server: a follower's read may have the same name at the leader. */
    private final Map<String, Map<String, Read>> pending = new HashMap<>();

    private final ReadIndexes indexes = new ReadIndexes();

    private final Set<String> finished = Collections.newSetFromMap(latest());

    /** In merged traces, who has confirmed each of the last reads. Its arrival at another leader may be replayed later. */
    private final Map<String, Set<Confirmer>> confirmersByRead = latest();

    /** Whether reads may have arrived before the trace began, and whether the last event has answered such a read. */
    private final boolean beginsLate;

    private boolean isOfEarlierRead;

    /** Whether the last event is an answer whose index is high enough, but whose server lacks the committed entries. */
    private boolean isOfOtherEntries;

    /** The number of the last read that each has confirmed. That also confirms all earlier reads at the same leader. */
    private final Map<Confirmer, Long> confirmed = new HashMap<>();

    /** For each server, the last time that it gave reads an index. */
    private final Map<String, Indexed> indexed = new HashMap<>();

    /** The terms that each server led while reads were pending. */
    private final Map<String, Set<Integer>> led = new HashMap<>();

    private final ReportedCommits commits;
    private long started = 0;

    /** @param isMerged whether the events of different servers may be in another order than they happened */
    public ReadSafety(SpecEvaluator spec, TraceHeader header, boolean isMerged) {
        this.spec = spec;
        hasOrder = !isMerged;
        beginsLate = header.initial().values().stream().anyMatch(state -> "Leader".equals(state.get("role")));
        hasConfirmations = !header.omits().contains(TraceAction.CONFIRM_READ.label());
        commits = new ReportedCommits(header);
    }

    /** A map that keeps the last {@value #MAX_FINISHED} keys. */
    private static <T> Map<String, T> latest() {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<String, T> eldest) {
                return size() > MAX_FINISHED;
            }
        };
    }

    /** The property of Reads.tla that such an event can violate. */
    public static String property(TraceAction action) {
        return action == TraceAction.LEASE_READ ? "LeasesAreCurrent" : "ReadsAreCurrent";
    }

    /** Records an event that is not of a read, and the state after it. */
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
        if (knowsCommitted(state, values.node)) {
            indexed.put(values.event.node(), new Indexed(Variables.term(state, values.node), started));
        }
    }

    /**
     * Whether the events that this event of a read depends on have been replayed: the start of the read, or enough
     * confirmations. In merged traces they may follow later.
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
     * Checks an event of a read.
     *
     * @param states the states that explain the trace so far
     * @return null if nothing is wrong
     */
    public @Nullable Wrong check(EventValues values, List<TLCState> states) {
        String id = String.valueOf(values.event.value());
        isOfEarlierRead = false;
        isOfOtherEntries = false;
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
        return what == null ? null : new Wrong(false, what);
    }

    private @Nullable String start(String id, EventValues values, List<TLCState> states) {
        String node = values.event.node();
        int term = 0;
        Set<ReadQuorums> quorums = new HashSet<>();
        int index = Integer.MAX_VALUE;
        int ownIndex = Integer.MAX_VALUE;
        long number = started++;
        for (TLCState state : states) {
            if (Variables.leads(state, values.node)) {
                term = Variables.term(state, values.node);
                quorums.addAll(ReadQuorums.of(spec, state, values.node));
                int earlier = lastOfEarlierTerms(state, values.node);
                int firstOwn = Math.min(earlier + 1, LogValue.length(Variables.log(state, values.node)));
                index = Math.min(index, Math.max(earlier, (int) commits.of(node)));
                ownIndex = Math.min(ownIndex, Math.max(firstOwn, Variables.commitIndex(state, values.node)));
                recordIndex(values, state);
            }
        }
        for (Confirmer early : confirmersByRead.getOrDefault(id, Set.of())) {
            confirmed.merge(new Confirmer(node, early.server, early.term), number, Math::max);
        }
        Read read = new Read(node, number, commits.committed(), term, quorums, index, ownIndex);
        return pending.computeIfAbsent(id, first -> new LinkedHashMap<>(2)).put(node, read) == null
                ? null
                : "the read " + id + " was invoked again before it returned";
    }

    /** The reads of this name whose servers led when they arrived, or may lead now. A deposed leader may be one of them. */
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

    /** The read of an answer: the one that arrived at its server, or else any of its name; null if there is none. */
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
        isOfEarlierRead = read == null && beginsLate && finished.add(id);
        if (isOfEarlierRead) {
            return null;
        } else if (read == null) {
            return deviation("the read " + id + " has not started, or was answered before");
        }
        finish(id, read.node);
        boolean isByLeader = isByLeader(read, values, states.get(0));
        String stale = hasOrder ? commits.staleness(values.event, isByLeader, read.committed) : null;
        isOfOtherEntries = lacksCommitted(values, states, read.committed);
        if (stale != null && mayNameIndex(read, values, states.get(0))) {
            stale += ". If this response only returns a read index to wait for, report it as \"index\"";
        }
        Wrong violation = stale == null ? deviation(whyNotAnswerable(read, values, states)) : new Wrong(true, stale);
        if (isByLeader) {
            Long told = values.event.index();
            long least = read.term > 0 ? read.index : lastOfEarlierTerms(states.get(0), values.node);
            indexes.add(read.number, told == null ? least : told);
        }
        return violation;
    }

    /** Whether an answer without an index comes from a new leader, which may have told another server to wait. */
    private static boolean mayNameIndex(Read read, EventValues values, TLCState state) {
        return values.event.index() == null
                && Variables.leads(state, values.node)
                && !knowsCommitted(state, values.node)
                && lastOfEarlierTerms(state, values.node) >= read.committed;
    }

    private @Nullable Wrong answerByLease(EventValues values, List<TLCState> states) {
        Long told = values.event.index();
        indexes.add(started++, told == null ? commits.of(values.event.node()) : told);
        String stale = hasOrder ? commits.staleness(values.event, true, commits.committed()) : null;
        isOfOtherEntries = lacksCommitted(values, states, commits.committed());
        return stale == null ? deviation(whyNotAnswerable(null, values, states)) : new Wrong(true, stale);
    }

    /**
     * Whether the server that answers with an index lacks the last of so many committed entries, in every state. Its
     * answer is then current only if it waits for another leader to replace its log, which no event shows.
     */
    private boolean lacksCommitted(EventValues values, List<TLCState> states, long committed) {
        return values.event.index() != null
                && commits.of(values.event.node()) < committed
                && states.stream().noneMatch(state -> holds(state, values.node, (int) committed));
    }

    /** Whether a server has the committed entry at this index. The most up-to-date log has all committed entries. */
    private boolean holds(TLCState state, Value node, int index) {
        Value own = Variables.log(state, node);
        Value newest = spec.cluster().servers().stream()
                .map(server -> Variables.log(state, spec.cluster().name(server)))
                .max(Comparator.comparingInt(Entries::lastTerm).thenComparingInt(LogValue::length))
                .orElse(own);
        return index <= Math.min(LogValue.length(own), LogValue.length(newest))
                && Entries.get(own, index).term() == Entries.get(newest, index).term();
    }

    /** Whether a leader answers, which may name an index beyond its commit index. A follower must have reached it. */
    private static boolean isByLeader(Read read, EventValues values, TLCState state) {
        return read.term > 0 || Variables.leads(state, values.node);
    }

    /** Whether it was possible to decide if this event of a read is correct. */
    public boolean isDecided(TraceEvent event) {
        return !event.action().answersRead()
                || (hasOrder && !isOfEarlierRead && !isOfOtherEntries && commits.shows(event));
    }

    /**
     * Whether the last event may be a stale answer, although nothing is wrong with it: the trace lacks what it
     * includes or what was committed, has no confirmations of it, and there may be a later leader.
     */
    public boolean mayBeStale(EventValues values, List<TLCState> states) {
        boolean isConfirmed = hasConfirmations && values.event.action() == TraceAction.ANSWER_READ;
        return hasOrder
                && values.event.action().answersRead()
                && !isOfEarlierRead
                && !isConfirmed
                && (!isDecided(values.event) || commits.mayLackCommits())
                && !states.stream().allMatch(state -> leadsLastTerm(state, values.node));
    }

    /** Why the answer of the last event may be stale, and what to do, if {@link #mayBeStale} holds. */
    public String doubt(TraceEvent answer) {
        return "this read may be stale: "
                + (isOfOtherEntries
                        ? "the log of " + answer.node() + LACKS_COMMITTED
                        : "report the commitIndex in each event, and the answer's \"index\" if"
                                + " commitIndex may lag");
    }

    /** Whether a {@link #doubt} rests on a sign of a stale answer, and not only on what the trace omits. */
    public static boolean showsSignOfStaleRead(String doubt) {
        return doubt.contains(LACKS_COMMITTED);
    }

    private boolean leadsLastTerm(TLCState state, Value node) {
        int term = Variables.term(state, node);
        return knowsCommitted(state, node)
                && spec.cluster().servers().stream()
                        .allMatch(server -> Variables.term(state, spec.cluster().name(server)) <= term);
    }

    /**
     * Why the server must not answer a read yet, in every state; null if it may in some state.
     *
     * @param read null for a read by lease
     */
    private @Nullable String whyNotAnswerable(@Nullable Read read, EventValues values, List<TLCState> states) {
        if (read != null && !hasConfirmations) {
            return null;
        }
        String first = null;
        for (TLCState state : states) {
            String reason = read == null ? whyNoLease(values, state) : whyNotAnswerable(read, values, state);
            if (reason == null) {
                return null;
            }
            first = first == null ? reason : first;
        }
        return first == null ? null : "the read " + values.event.value() + " was answered too early: " + first;
    }

    private static @Nullable String whyNoLease(EventValues values, TLCState state) {
        if (!Variables.leads(state, values.node)) {
            return values.event.node() + " is not the leader";
        }
        return knowsCommitted(state, values.node) ? null : values.event.node() + NO_OWN_COMMIT;
    }

    /** Why {@code MayServe} of Reads.tla holds neither for this read, nor for a later one that stands for it. */
    private @Nullable String whyNotAnswerable(Read read, EventValues values, TLCState state) {
        String node = values.event.node();
        Long told = values.event.index();
        long commit = Variables.commitIndex(state, values.node);
        boolean isByLeader = isByLeader(read, values, state);
        long index = told == null ? commit : isByLeader ? told : Math.min(told, commit);
        // Merged traces do not show which reads at a leader began after one at a follower.
        Long later = hasOrder ? indexes.leastAfter(read.number) : isByLeader ? null : indexes.leastAfter(-1);
        if (later != null && later <= index) {
            return null;
        } else if (isByLeader) {
            return whyNotConfirmed(read, index, values, state);
        }
        return later == null
                ? node + " is not the leader, and no leader has answered a read that began after this one"
                : "the leader's read index is " + later + ", but " + node + " has only reached " + index;
    }

    /** Why {@code MayAnswer(i, read)} of Reads.tla does not hold with this index; null if it does. */
    private @Nullable String whyNotConfirmed(Read read, long index, EventValues values, TLCState state) {
        String node = values.event.node();
        boolean isTold = values.event.index() != null;
        if (read.node.equals(node)
                && (isTold ? read.index : read.ownIndex) <= index
                && read.quorums.stream().anyMatch(quorums -> quorums.include(confirming(read, node, read.term)))) {
            return null;
        }
        if (!Variables.leads(state, values.node)) {
            return node + " is not the leader, and lacks either a quorum's confirmation or a commit in its term";
        }
        int term = Variables.term(state, values.node);
        boolean isKept = keepsIndex(read, values, state);
        if (isTold) {
            int least = term == read.term || isKept ? read.index : lastOfEarlierTerms(state, values.node);
            if (index < least) {
                return "its read index is " + index + ", but the entries up to " + least + " may be committed";
            }
        } else if (!knowsCommitted(state, values.node)
                && !isKept
                && index < LogValue.length(Variables.log(state, values.node))) {
            return node + NO_OWN_COMMIT;
        }
        Set<String> confirming = confirming(read, node, term);
        return ReadQuorums.of(spec, state, values.node).stream().anyMatch(quorums -> quorums.include(confirming))
                ? null
                : "only " + String.join(", ", confirming) + " confirmed it in term " + term + NO_QUORUM
                        + inOtherTerms(read, node, confirming);
    }

    /** The index of the last entry in a leader's log that is of an earlier term; 0 if there is none. */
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

    private static boolean knowsCommitted(TLCState state, Value node) {
        int commit = Variables.commitIndex(state, node);
        return Variables.leads(state, node)
                && commit > 0
                && Entries.get(Variables.log(state, node), commit).term() == Variables.term(state, node);
    }

    /** The last term in which the server that answers a read gave it an index; 0 if it has none. */
    private int indexedIn(Read read, EventValues values) {
        Indexed last = read.node.equals(values.event.node()) ? indexed.get(read.node) : null;
        return last != null && read.number < last.reads ? last.term : 0;
    }

    /** Whether the read has an index, and {@code NoOtherLeaderAfter} holds for its term. */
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
