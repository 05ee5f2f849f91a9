package dev.checkedraft.drive.check;

import dev.checkedraft.core.Entry;
import dev.checkedraft.drive.check.ValueEncoding.Mismatch;
import dev.checkedraft.safety.rules.UncheckedReasons;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Compares applied values with the committed log, as reconstructed from the reported writes. This finds bugs that all
 * replicas share.
 *
 * <p>A value that matches the server's own log passes; {@link RunRules} checks that the entry is committed. A mismatch
 * with that log proves nothing, because a server may apply an entry before persisting it. The value is then compared
 * with the cluster's most up-to-date log, which has every committed entry (section 5.4.1 of the Raft paper).
 */
public final class CommittedLog {
    sealed interface Comparison {}

    record Matches() implements Comparison {}

    /** The applied value could not be checked, for this reason. */
    record Unknown(String reason) implements Comparison {}

    /** The applied value differs from {@code committed}, the value of the committed entry. */
    record Differs(String committed) implements Comparison {}

    private static final Unknown NOT_DESCRIBED = new Unknown(UncheckedReasons.NO_LOG_WRITES);
    private static final Unknown NOT_PROPOSED = new Unknown(UncheckedReasons.NOT_PROPOSED);

    static final Unknown IN_BATCH = new Unknown(UncheckedReasons.SKIPPED_ENTRY);

    private static final Unknown ENCODED = new Unknown(UncheckedReasons.ENCODED_VALUES);

    private static final Comparator<NodeView> UP_TO_DATE = Comparator.comparingLong(
                    (NodeView node) -> node.last().term())
            .thenComparingInt(node -> node.log().size());

    private List<NodeView> nodes = List.of();

    /** The values that clients proposed. Any other entry is internal, such as one that adds a learner. */
    private final Set<String> proposed = new HashSet<>();

    /** The applied values that have matched the log, by index. Snapshots may since have replaced their entries. */
    private final Map<Long, String> matched = new HashMap<>();

    /**
     * The log index minus the applied index, keyed by the first applied index with that offset. It is nonzero if the
     * adapter numbers the applied values itself, because its state machine sees no indexes or internal entries.
     */
    private final NavigableMap<Long, Long> offsets = new TreeMap<>();

    private final ValueEncoding encoding = new ValueEncoding();

    /** Whether the adapter has omitted a value from a reported entry. An apparent no-op may then hold a value too. */
    private boolean hidesValues = false;

    public void start(List<? extends NodeView> started) {
        nodes = List.copyOf(started);
    }

    /** Disables the check, because the reported writes do not form a log with one value per entry. */
    public void forgetLogs() {
        nodes = List.of();
    }

    public void proposed(String value) {
        proposed.add(value);
    }

    /** Compares what a node applied at an index with the log. {@code applied} is null if the node skipped the index. */
    Comparison compare(int node, long index, @Nullable String applied) {
        String value = applied == null ? Entry.NO_OP : applied;
        if (value.equals(matched.get(index))) {
            return new Matches();
        }
        Comparison result = nodes.isEmpty() ? NOT_DESCRIBED : compareWithLogs(nodes.get(node - 1), index, value);
        if (value.isEmpty()) {
            if (hidesValues && result instanceof Matches) {
                return NOT_PROPOSED;
            }
            // If the adapter numbers values itself, an applied no-op's index may not be a log index. A skipped index
            // always is a log index, because such adapters leave no gaps.
            return (result instanceof Differs && applied != null && !encoding.isAligned()) ? ENCODED : result;
        } else if (proposed.contains(value)) {
            if (result instanceof Matches) {
                matched.put(index, value);
                encoding.appliedVerbatim(value);
            }
            hidesValues |= result.equals(NOT_PROPOSED);
            return result;
        }
        // No client proposed this text. It may be an encoding, so only takeReplacement can report it as wrong.
        if (result instanceof Differs differs) {
            encoding.add(new Mismatch(node, index, value, differs.committed()));
            return differs.committed().isEmpty() ? NOT_PROPOSED : ENCODED;
        }
        encoding.addUnmatched(index, value);
        return result instanceof Matches ? NOT_PROPOSED : result;
    }

    /** Removes and returns an earlier mismatch that no {@link ValueEncoding} can explain; null if there is none. */
    @Nullable
    Mismatch takeReplacement() {
        return encoding.takeReplacement();
    }

    /** Explains why an applied index is compared with a later log index; empty if it is not. */
    String describeOffset(long index) {
        Map.Entry<Long, Long> offset = offsets.floorEntry(index);
        return offset == null || offset.getValue() == 0
                ? ""
                : " (log index " + logIndex(index) + ", because the value applied at index " + offset.getKey()
                        + " has log index " + logIndex(offset.getKey()) + ")";
    }

    private long logIndex(long index) {
        Map.Entry<Long, Long> offset = offsets.floorEntry(index);
        return index + (offset == null ? 0 : offset.getValue());
    }

    /** Looks for a value in the logs. May record a new offset, or find that the logs are unusable. */
    private Comparison compareWithLogs(NodeView node, long index, String value) {
        long logIndex = logIndex(index);
        NodeView mostUpToDate = nodes.stream().max(UP_TO_DATE).orElse(node);
        NodeView holder = valueHolder(mostUpToDate, logIndex);
        Entry committed = entry(holder, logIndex);
        if (value.isEmpty() && committed != null && isInternal(committed) && containsProposedValue(committed.value())) {
            return IN_BATCH;
        } else if (matches(entry(node, logIndex), value) || matches(committed, value)) {
            return new Matches();
        } else if (proposed.contains(value)
                && internalValues(holder, logIndex).anyMatch(text -> mayEncode(text, value))) {
            forgetLogs();
            return NOT_DESCRIBED;
        }
        // An adapter that numbers the values itself does not count internal entries, so try the next client entry.
        for (NodeView source : List.of(holder, node)) {
            long next = afterInternalEntries(source, logIndex);
            if (matches(entry(source, next), value)) {
                offsets.put(index, next - index);
                return new Matches();
            }
        }
        // A leader of a later term may have replaced the entry, in writes that are not described yet.
        if (committed == null || mostUpToDate.last().term() < node.reportedTerm()) {
            return NOT_DESCRIBED;
        }
        return provesMismatch(committed, value) ? new Differs(committed.value()) : NOT_PROPOSED;
    }

    /** Whether a committed entry that does not match a value is described well enough to contradict it. */
    private boolean provesMismatch(Entry committed, String value) {
        if (!isInternal(committed)) {
            return true;
        }
        // An adapter may report only the terms of entries, or encode their values, so that every entry looks internal.
        // It may also give a label to any internal entry other than a no-op.
        return committed.isNoOp()
                && !hidesValues
                && (proposed.contains(value) ? encoding.isVerbatim() : committed.voters() == null);
    }

    private boolean containsProposedValue(String text) {
        return !text.isEmpty() && proposed.stream().anyMatch(text::contains);
    }

    /** Whether an entry's text may stand for a value: the entry may be a batch, or be described in shortened form. */
    private static boolean mayEncode(String text, String value) {
        return !text.isEmpty() && (text.contains(value) || value.contains(text));
    }

    /** The values of the apparently internal entries from this index up to the next client entry. */
    private Stream<String> internalValues(NodeView node, long from) {
        return LongStream.range(from, afterInternalEntries(node, from))
                .mapToObj(index -> node.log().get((int) index - 1).value());
    }

    private boolean matches(@Nullable Entry entry, String value) {
        return entry != null && (entry.value().equals(value) || (value.isEmpty() && isInternal(entry)));
    }

    private boolean isInternal(@Nullable Entry entry) {
        return entry != null && !proposed.contains(entry.value());
    }

    private long afterInternalEntries(NodeView node, long from) {
        long index = from;
        while (isInternal(entry(node, index))) {
            index++;
        }
        return index;
    }

    /** The node whose log shows the value at an index: this one or, for a witness, any other with the same entry. */
    private NodeView valueHolder(NodeView node, long index) {
        if (node.isWitness() && hasEntry(node, index)) {
            long term = node.log().get((int) index - 1).term();
            for (NodeView other : nodes) {
                Entry entry = entry(other, index);
                if (entry != null && entry.term() == term) {
                    return other;
                }
            }
        }
        return node;
    }

    /** The entry at an index; null if the node's log does not show its value. */
    private static @Nullable Entry entry(NodeView node, long index) {
        return hasEntry(node, index) && !node.isWitness() ? node.log().get((int) index - 1) : null;
    }

    private static boolean hasEntry(NodeView node, long index) {
        return index > node.snapshotEnd() && index <= node.log().size();
    }
}
