package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.schedule.NodeIds;
import java.util.HashMap;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks that all state machines apply the same values, in the order of the log. */
public final class StateMachineCheck {
    private record FirstApplied(String value, int node) {}

    /** For each index, the value that was first applied there. */
    private final Map<Long, FirstApplied> applied = new HashMap<>();

    /** For each node, the last index that it has applied since it started; 0 if none. */
    private final long[] last;

    /** For each node, the index of the snapshot that it has installed since it last applied a value; 0 if none. */
    private final long[] installed;

    public StateMachineCheck(int nodes) {
        last = new long[nodes + 1];
        installed = new long[nodes + 1];
    }

    public void restarted(int node) {
        last[node] = 0;
        installed[node] = 0;
    }

    /**
     * The node installed a snapshot, which includes everything up to this index. If it had applied more, it may keep its
     * state, or go back to the snapshot and apply the later values again.
     */
    void tookSnapshot(int node, long index) {
        installed[node] = index;
        last[node] = Math.max(last[node], index);
    }

    /**
     * Checks an applied value.
     *
     * @return what is wrong, to continue a sentence after the server's name; null if nothing
     */
    public @Nullable String wrong(int node, long index, String value, long commitIndex) {
        long before = index <= last[node] && installed[node] > 0 ? installed[node] : last[node];
        installed[node] = 0;
        last[node] = index;
        String what = "applied " + JsonFields.shorten(value) + " at index " + index;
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
