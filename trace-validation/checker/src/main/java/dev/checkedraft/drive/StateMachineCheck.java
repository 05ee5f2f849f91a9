package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.schedule.NodeIds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks that all state machines apply the same values, in the order of the log, and that reads see them. */
public final class StateMachineCheck {
    /** The name of a finding in which two nodes apply different values at one index. */
    public static final String DIFFERENT_VALUES = "DifferentValues";

    /** The name of a finding in which a node goes past a value that another has applied. */
    public static final String SKIPPED_VALUE = "SkippedValue";

    /** A node that skips more indexes than this does not count them as the others do. */
    private static final int MOST_SKIPPED = 10_000;

    /**
     * What is wrong with an applied value.
     *
     * @param text continues a sentence after the server's name
     * @param loss the name of the finding if state machines now lack a value that another has applied; otherwise null
     */
    public record Fault(String text, @Nullable String loss) {
        public boolean isLoss() {
            return loss != null;
        }
    }

    /** @param value null if the node went past the index without applying anything */
    private record FirstApplied(@Nullable String value, int node) {
        boolean isNoOp() {
            return value == null || value.isEmpty();
        }
    }

    /** For each index, the value that was first applied there. */
    private final Map<Long, FirstApplied> applied = new HashMap<>();

    /** For each node, the last index that it has applied since it started; 0 if none. */
    private final long[] last;
    /** For each node, the last index that it has applied or installed in any of its lives. */
    private final long[] highest;
    /** The last index at which any node has applied a client's value. */
    private long lastValue = 0;
    /** For each read, {@link #lastValue} when it arrived. */
    private final Map<String, Long> reads = new HashMap<>();
    /** Whether nodes may load snapshots. Then only their descriptions show whether a node has skipped a value. */
    private boolean hasSnapshots;

    /** For each node, the snapshots that it has installed, and that its state machine may not have loaded yet. */
    private final Map<Integer, List<Snapshot>> installed = new HashMap<>();

    /** @param committed the node's commit index before; values up to there may still wait to be applied */
    private record Snapshot(long index, long committed) {}

    public StateMachineCheck(int nodes, boolean hasSnapshots) {
        this.hasSnapshots = hasSnapshots;
        highest = new long[nodes + 1];
        last = new long[nodes + 1];
    }

    /** A node has written a snapshot, although the run may not have asked for any. */
    public void expectSnapshots() {
        hasSnapshots = true;
    }

    public boolean hasSnapshots() {
        return hasSnapshots;
    }

    /** The last index at which any node has applied a client's value; 0 if there is none. */
    long lastValueIndex() {
        return lastValue;
    }

    /** Whether this is the last value that any node has applied. */
    boolean isLastValue(String value) {
        FirstApplied first = applied.get(lastValue);
        return first != null && value.equals(first.value);
    }

    /** The last index that a node has applied since it started; 0 if none. */
    long lastApplied(int node) {
        return last[node];
    }

    public void restarted(int node) {
        last[node] = 0;
        installed.remove(node);
    }

    /**
     * The node installed a snapshot, which includes everything up to this index. Its state machine may first apply values
     * that were committed before. If it had applied more, it may keep its state, or go back to the snapshot and apply
     * the later values again.
     */
    public void tookSnapshot(int node, long index, long committedBefore) {
        highest[node] = Math.max(highest[node], index);
        installed.computeIfAbsent(node, first -> new ArrayList<>()).add(new Snapshot(index, committedBefore));
    }

    /** The index after which a node's state machine continues with this one. Forgets the snapshots that it has loaded. */
    private long continuesAfter(int node, long index) {
        long before = last[node];
        Iterator<Snapshot> snapshots = installed.getOrDefault(node, List.of()).iterator();
        while (snapshots.hasNext()) {
            Snapshot snapshot = snapshots.next();
            if (before < index && index <= Math.min(snapshot.index, snapshot.committed)) {
                break;
            }
            before = index <= before ? snapshot.index : Math.max(before, snapshot.index);
            snapshots.remove();
        }
        return before;
    }

    /** Checks an applied value. Returns null if nothing is wrong. */
    public @Nullable Fault applies(int node, long index, String value, long commitIndex) {
        long before = continuesAfter(node, index);
        last[node] = index;
        highest[node] = Math.max(highest[node], index);
        FirstApplied first = applied.putIfAbsent(index, new FirstApplied(value, node));
        if (first == null && !value.isEmpty()) {
            lastValue = Math.max(lastValue, index);
        }
        if (first != null && !(first.isNoOp() ? value.isEmpty() : value.equals(first.value))) {
            String other = first.value == null ? "nothing" : text(first.value);
            return fault(
                    index,
                    value,
                    "where " + NodeIds.name(first.node) + " applied " + other,
                    first.value == null ? SKIPPED_VALUE : DIFFERENT_VALUES);
        } else if (index <= before) {
            return fault(index, value, "but had already applied index " + before, null);
        }
        for (long skipped = Math.max(before + 1, index - MOST_SKIPPED); before > 0 && skipped < index; skipped++) {
            FirstApplied left =
                    hasSnapshots ? applied.get(skipped) : applied.putIfAbsent(skipped, new FirstApplied(null, node));
            if (left != null && !left.isNoOp()) {
                return fault(
                        index,
                        value,
                        "but skipped " + text(left.value) + " at index " + skipped,
                        hasSnapshots ? null : SKIPPED_VALUE);
            }
        }
        return index > commitIndex ? fault(index, value, "but its commitIndex is " + commitIndex, null) : null;
    }

    private static Fault fault(long index, String value, String why, @Nullable String loss) {
        return new Fault("applied " + text(value) + " at index " + index + ", " + why, loss);
    }

    private static String text(@Nullable String value) {
        return value == null || value.isEmpty() ? "a no-op" : JsonFields.shorten(value);
    }

    public void readArrives(String read) {
        reads.put(read, lastValue);
    }

    /**
     * Describes an applied value that the answer to a read misses; null if it misses none.
     *
     * @param index the node may have the entries up to here, even if it has not reported that it applied them
     */
    @Nullable
    String missedBy(String read, int node, long index) {
        // A state machine may be durable, or be restored from a snapshot, without reporting that.
        long has = Math.max(index, hasSnapshots || last[node] == 0 ? highest[node] : last[node]);
        long needed = reads.getOrDefault(read, 0L);
        FirstApplied missed = applied.get(needed);
        return has >= needed || missed == null
                ? null
                : text(missed.value) + " at index " + needed + ", which " + NodeIds.name(missed.node)
                        + " had applied before the read arrived";
    }

    /** Whether a log has the last value that any node has applied, or an entry of a snapshot in its place. */
    boolean hasLastValue(List<Entry> log) {
        FirstApplied first = applied.get(lastValue);
        if (first == null || log.size() < lastValue) {
            return first == null;
        }
        String own = log.get((int) lastValue - 1).value();
        return own.equals(first.value) || (own.isEmpty() && hasSnapshots);
    }
}
