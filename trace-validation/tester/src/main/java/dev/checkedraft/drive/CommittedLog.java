package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Compares applied values with the committed log, as far as the described writes show it. This finds a mistake that all
 * servers make alike.
 *
 * <p>A value in the server's own log passes: whether that entry is committed is a matter for the commit rule. But a server
 * may apply an entry before it writes it, so a mismatch there proves nothing. The value is then compared with the most
 * up-to-date log of the cluster, which has every committed entry (section 5.4.1).
 */
final class CommittedLog {
    /** The result of a comparison. */
    sealed interface Comparison {}

    record Matches() implements Comparison {}

    /** @param reason completes "because" */
    record Unknown(String reason) implements Comparison {}

    /** @param committed the value of the committed entry */
    record Differs(String committed) implements Comparison {}

    private static final String ONLY_AGREE = ", so the servers were only compared with each other";
    private static final Unknown NOT_DESCRIBED = new Unknown("no described log shows their entries" + ONLY_AGREE);
    private static final Unknown NOT_PROPOSED =
            new Unknown("their entries have no value that the test proposed" + ONLY_AGREE);

    private static final Comparator<DrivenNode> UP_TO_DATE = Comparator.comparingLong(CommittedLog::lastTerm)
            .thenComparingInt(node -> node.log().size());

    private List<DrivenNode> nodes = List.of();

    /** Only these must be applied. Other entries are internal, such as one that adds a learner. */
    private final Set<String> proposed = new HashSet<>();

    /** The values that have matched, by applied index. Their entries may since have been replaced by snapshots. */
    private final Map<Long, String> matched = new HashMap<>();

    /**
     * The log index minus the applied index, from each applied index on. It is not zero if the adapter counts the applied
     * values, because its state machine is told neither indexes nor internal entries.
     */
    private final NavigableMap<Long, Long> offsets = new TreeMap<>();

    void start(List<DrivenNode> started) {
        nodes = List.copyOf(started);
    }

    /** Ends the comparison, because the described writes do not add up to a log. */
    void forgetLogs() {
        nodes = List.of();
    }

    void proposed(String value) {
        proposed.add(value);
    }

    /** @param value empty if the node has applied a no-op, or has gone past the index */
    Comparison compare(int node, long index, String value) {
        if (value.equals(matched.get(index))) {
            return new Matches();
        }
        Comparison result = nodes.isEmpty() ? NOT_DESCRIBED : compareWithLogs(nodes.get(node - 1), index, value);
        // A no-op may have matched a stale entry, so the next server's log gets a look, too.
        if (result instanceof Matches && !value.isEmpty()) {
            if (!proposed.contains(value)) {
                return NOT_PROPOSED;
            }
            matched.put(index, value);
        }
        return result;
    }

    private Comparison compareWithLogs(DrivenNode node, long index, String value) {
        Map.Entry<Long, Long> offset = offsets.floorEntry(index);
        long logIndex = index + (offset == null ? 0 : offset.getValue());
        DrivenNode newest = nodes.stream().max(UP_TO_DATE).orElse(node);
        DrivenNode holder = holderOfValue(newest, logIndex);
        Entry committed = entry(holder, logIndex);
        if (matches(entry(node, logIndex), value) || matches(committed, value)) {
            return new Matches();
        }
        for (DrivenNode source : List.of(holder, node)) {
            long next = afterInternalEntries(source, logIndex);
            if (matches(entry(source, next), value)) {
                offsets.put(index, next - index);
                return new Matches();
            }
        }
        // A leader of a later term may have replaced the entry, in writes that are not described yet.
        if (committed == null || lastTerm(newest) < node.reportedTerm()) {
            return NOT_DESCRIBED;
        }
        // An adapter may describe only the terms of entries, or encode their values. All of them then look internal.
        boolean isComparable = !isInternal(committed) || (proposed.contains(value) && !matched.isEmpty());
        return isComparable ? new Differs(committed.value()) : NOT_PROPOSED;
    }

    private boolean matches(@Nullable Entry entry, String value) {
        return entry != null && (entry.value().equals(value) || (value.isEmpty() && isInternal(entry)));
    }

    private boolean isInternal(@Nullable Entry entry) {
        return entry != null && !proposed.contains(entry.value());
    }

    private long afterInternalEntries(DrivenNode node, long from) {
        long index = from;
        while (isInternal(entry(node, index))) {
            index++;
        }
        return index;
    }

    /** The node itself; for a witness, which stores only terms, another node with the same entry if there is one. */
    private DrivenNode holderOfValue(DrivenNode node, long index) {
        if (node.isWitness() && hasEntry(node, index)) {
            long term = node.log().get((int) index - 1).term();
            for (DrivenNode other : nodes) {
                Entry entry = entry(other, index);
                if (entry != null && entry.term() == term) {
                    return other;
                }
            }
        }
        return node;
    }

    /** Null if the node's log does not show the value at this index. */
    private static @Nullable Entry entry(DrivenNode node, long index) {
        return hasEntry(node, index) && !node.isWitness() ? node.log().get((int) index - 1) : null;
    }

    private static boolean hasEntry(DrivenNode node, long index) {
        return index > node.snapshotEnd() && index <= node.log().size();
    }

    private static long lastTerm(DrivenNode node) {
        List<Entry> log = node.log();
        return log.isEmpty() ? 0 : log.get(log.size() - 1).term();
    }
}
