package dev.checkedraft.replay.safety;

import dev.checkedraft.replay.safety.ReadSafety.Read;
import dev.checkedraft.replay.safety.ReadSafety.Wrong;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import java.util.HashMap;
import java.util.HashSet;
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
 * Decides whether {@code spec/Reads.tla} allows a server to answer a read: it needs a valid read index, and a quorum's
 * confirmations of its leadership. {@link ReadSafety} passes on the events that this depends on.
 */
final class ReadRules {
    private static final String NO_OWN_COMMIT = " has not committed an entry of its term";

    /**
     * Says that a leader had committed an entry of {@code term} by the time that {@code reads} reads had arrived. From
     * then on, it had a valid read index for each of them.
     */
    private record Indexed(int term, long reads) {}

    /** A server that has confirmed a read, and its term at that time. */
    private record Confirmer(String server, int term) {}

    private final SpecEvaluator spec;

    /** False for merged traces, in which the order of events at different servers is unknown. */
    private final boolean hasOrder;

    private final ReadIndexes indexes = new ReadIndexes();

    /**
     * For merged traces: the servers that have confirmed each recent read ID. The read's arrival at another leader may
     * be replayed after the confirmation.
     */
    private final Map<String, Set<Confirmer>> confirmersByRead = ReadSafety.latest();

    /**
     * For each leader, the number of its latest read that each confirmer has confirmed. That also confirms all earlier reads
     * at the same leader.
     */
    private final Map<String, Map<Confirmer, Long>> confirmed = new HashMap<>();

    /** For each server, the latest moment at which it had a valid read index for its pending reads. */
    private final Map<String, Indexed> indexed = new HashMap<>();

    /** The terms that each server led while reads were pending. */
    private final Map<String, Set<Integer>> led = new HashMap<>();

    ReadRules(SpecEvaluator spec, boolean hasOrder) {
        this.spec = spec;
        this.hasOrder = hasOrder;
    }

    /** Notes that the event's server leads in this state, while reads are pending. */
    void noteLeader(EventValues values, TLCState state) {
        led.computeIfAbsent(values.event.node(), node -> new HashSet<>()).add(Variables.term(state, values.node));
    }

    /** Notes if the event's server has a valid read index in this state, for the {@code reads} reads that have arrived. */
    void noteIndex(EventValues values, TLCState state, long reads) {
        if (hasCommittedInOwnTerm(state, values.node)) {
            indexed.put(values.event.node(), new Indexed(Variables.term(state, values.node), reads));
        }
    }

    /** Notes the read index with which a leader has answered the read with this number. */
    void noteAnswer(long read, long index) {
        indexes.add(read, index);
    }

    /** Notes that the event's server confirms the pending {@code reads} with this ID. */
    void confirm(String id, List<Read> reads, EventValues values, List<TLCState> states) {
        for (TLCState state : states) {
            Confirmer confirmer = new Confirmer(values.event.node(), Variables.term(state, values.node));
            if (!hasOrder) {
                confirmersByRead.computeIfAbsent(id, first -> new HashSet<>()).add(confirmer);
            }
            reads.forEach(read -> confirmedAt(read.node()).merge(confirmer, read.number(), Math::max));
        }
    }

    private Map<Confirmer, Long> confirmedAt(String leader) {
        return confirmed.computeIfAbsent(leader, first -> new HashMap<>());
    }

    /** Gives a read that has just arrived the confirmations of its ID that were replayed before it. */
    void addEarlyConfirmations(String id, Read read) {
        for (Confirmer early : confirmersByRead.getOrDefault(id, Set.of())) {
            confirmedAt(read.node()).merge(early, read.number(), Math::max);
        }
    }

    /** Whether a leader answers. A leader's read index may exceed its commit index; a follower's may not. */
    static boolean isByLeader(Read read, EventValues values, TLCState state) {
        return read.term() > 0 || Variables.leads(state, values.node);
    }

    /** Why a server may not answer a read from its lease; null if it may. */
    static @Nullable Wrong whyNoLease(EventValues values, TLCState state) {
        if (!Variables.leads(state, values.node)) {
            return Wrong.deviation(values.event.node() + " is not the leader");
        }
        return hasCommittedInOwnTerm(state, values.node) ? null : Wrong.deviation(values.event.node() + NO_OWN_COMMIT);
    }

    /**
     * Why {@code MayServe} of Reads.tla fails for this read, given the read indexes of later reads; null if it holds.
     */
    @Nullable
    Wrong whyNotAnswerable(Read read, EventValues values, TLCState state) {
        Long reportedIndex = values.event.index();
        long commit = Variables.commitIndex(state, values.node);
        long index = reportedIndex == null ? commit : reportedIndex;
        if (!isByLeader(read, values, state)) {
            return whyNotReached(read, Math.min(index, commit), values.event.node());
        }
        Long later = hasOrder ? indexes.leastAfter(read.number()) : null;
        return later != null && later <= index ? null : whyNotConfirmed(read, index, values, state);
    }

    /** Why a follower that has reached this index may not answer a read; null if it may. */
    private @Nullable Wrong whyNotReached(Read read, long index, String node) {
        // Merged traces do not show which of the leader's reads began after a follower's read, so any may serve.
        Long later = indexes.leastAfter(hasOrder ? read.number() : -1);
        if (later == null) {
            return Wrong.deviation(
                    node + " is not the leader, and no leader has answered a read that began after this one");
        }
        return later <= index
                ? null
                : Wrong.deviation(
                        "the leader's read index is " + later + ", but " + node + " has only reached " + index);
    }

    /** Why {@code MayAnswer(i, read)} of Reads.tla fails with this read index; null if it holds. */
    private @Nullable Wrong whyNotConfirmed(Read read, long index, EventValues values, TLCState state) {
        String node = values.event.node();
        int least = values.event.index() == null ? read.minCommitIndex() : read.index();
        if (read.node().equals(node)
                && least <= index
                && read.quorums().stream().anyMatch(quorums -> quorums.include(confirming(read, node, read.term())))) {
            return null;
        }
        if (!Variables.leads(state, values.node)) {
            return Wrong.deviation(
                    node + " is not the leader, and lacks either a quorum's confirmation or a commit in its term");
        }
        Wrong tooLow = whyNoIndex(read, index, values, state);
        if (tooLow != null) {
            return tooLow;
        }
        int term = Variables.term(state, values.node);
        Set<String> confirming = confirming(read, node, term);
        if (ReadQuorums.of(spec, state, values.node).stream().anyMatch(quorums -> quorums.include(confirming))) {
            return null;
        }
        return new Wrong(
                Wrong.Kind.UNCONFIRMED,
                "only " + String.join(", ", confirming) + " confirmed it in term " + term + ", which is not a quorum"
                        + inOtherTerms(read, node, confirming));
    }

    /** Why this read index is not valid for a leader in its current term; null if it is. */
    private @Nullable Wrong whyNoIndex(Read read, long index, EventValues values, TLCState state) {
        boolean isKept = keepsIndex(read, values, state);
        if (values.event.index() != null) {
            boolean isSameTerm = Variables.term(state, values.node) == read.term();
            int least = isSameTerm || isKept ? read.index() : lastOfEarlierTerms(state, values.node);
            return index >= least
                    ? null
                    : Wrong.deviation(
                            "its read index is " + index + ", but the entries up to " + least + " may be committed");
        }
        boolean isValid = hasCommittedInOwnTerm(state, values.node)
                || isKept
                || index >= LogValue.length(Variables.log(state, values.node));
        return isValid ? null : Wrong.deviation(values.event.node() + NO_OWN_COMMIT);
    }

    /**
     * The index of the last entry in a leader's log whose term is below the leader's current term; 0 if there is none.
     */
    static int lastOfEarlierTerms(TLCState state, Value leader) {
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

    static boolean hasCommittedInOwnTerm(TLCState state, Value node) {
        int commit = Variables.commitIndex(state, node);
        return Variables.leads(state, node)
                && commit > 0
                && Entries.get(Variables.log(state, node), commit).term() == Variables.term(state, node);
    }

    /** The latest term in which the answering server had a valid read index for this read; 0 if it never had one. */
    private int indexedIn(Read read, EventValues values) {
        Indexed last = read.node().equals(values.event.node()) ? indexed.get(read.node()) : null;
        return last != null && read.number() < last.reads ? last.term : 0;
    }

    /**
     * Whether the read's index from an earlier moment is still valid: every later term in the server's log is one that
     * the server led itself ({@code NoOtherLeaderAfter} of Reads.tla).
     */
    private boolean keepsIndex(Read read, EventValues values, TLCState state) {
        int since = indexedIn(read, values);
        Value log = Variables.log(state, values.node);
        Set<Integer> own = led.getOrDefault(read.node(), Set.of());
        return since > 0
                && IntStream.iterate(LogValue.length(log), index -> index > 0, index -> index - 1)
                        .map(index -> (int) Entries.get(log, index).term())
                        .takeWhile(term -> term > since)
                        .allMatch(own::contains);
    }

    /** The leader of a read, and the servers that have confirmed it in a term. */
    private Set<String> confirming(Read read, String leader, int term) {
        Set<String> confirming = new TreeSet<>(Set.of(leader));
        Map<Confirmer, Long> latest = confirmedAt(leader);
        for (String server : spec.cluster().servers()) {
            if (latest.getOrDefault(new Confirmer(server, term), -1L) >= read.number()) {
                confirming.add(server);
            }
        }
        return confirming;
    }

    /** Names the servers whose confirmations do not count because of their terms; empty if there are none. */
    private String inOtherTerms(Read read, String leader, Set<String> counted) {
        Map<String, Integer> terms = new TreeMap<>();
        confirmedAt(leader).forEach((confirmer, number) -> {
            if (number >= read.number() && !counted.contains(confirmer.server)) {
                terms.merge(confirmer.server, confirmer.term, Math::max);
            }
        });
        StringBuilder text = new StringBuilder();
        terms.forEach((server, term) -> text.append("; " + server + " confirmed it, too, but in term " + term));
        return text.toString();
    }
}
