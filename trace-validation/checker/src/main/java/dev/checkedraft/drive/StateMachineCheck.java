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

/** Checks that all state machines apply the same values, in the order of the log. */
public final class StateMachineCheck {
    private record FirstApplied(String value, int node) {}

    /** For each index, the value that was first applied there. */
    private final Map<Long, FirstApplied> applied = new HashMap<>();

    /** For each node, the last index that it has applied since it started; 0 if none. */
    private final long[] last;

    /** For each node, the snapshots that it has installed, and that its state machine may not have loaded yet. */
    private final Map<Integer, List<Snapshot>> installed = new HashMap<>();

    /** @param committed the node's commit index before; values up to there may still wait to be applied */
    private record Snapshot(long index, long committed) {}

    public StateMachineCheck(int nodes) {
        last = new long[nodes + 1];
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

    /**
     * Checks an applied value.
     *
     * @return what is wrong, to continue a sentence after the server's name; null if nothing
     */
    public @Nullable String wrong(int node, long index, String value, long commitIndex) {
        long before = continuesAfter(node, index);
        last[node] = index;
        String what =
                "applied " + (value.equals(Entry.NO_OP) ? "a no-op" : JsonFields.shorten(value)) + " at index " + index;
        FirstApplied first = applied.putIfAbsent(index, new FirstApplied(value, node));
        if (first != null && !first.value().equals(value)) {
            return what + ", where " + NodeIds.name(first.node()) + " applied " + JsonFields.shorten(first.value());
        } else if (index <= before) {
            return what + ", but had already applied index " + before;
        } else if (index > commitIndex) {
            return what + ", but its commitIndex is " + commitIndex;
        }
        for (long skipped = before + 1; before > 0 && skipped < index; skipped++) {
            FirstApplied left = applied.get(skipped);
            if (left != null && !left.value().equals(Entry.NO_OP)) {
                return what + ", but skipped " + JsonFields.shorten(left.value()) + " at index " + skipped;
            }
        }
        return null;
    }
}
