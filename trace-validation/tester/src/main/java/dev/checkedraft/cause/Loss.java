package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory;
import dev.checkedraft.drive.RunHistory.Applied;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import dev.checkedraft.schedule.Decision;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A lost value: one state machine applied it, and another skipped or replaced it.
 *
 * @param node the server that applied it first
 * @param step the step in which that server applied it
 */
public record Loss(Applied value, int node, int step) {
    public long index() {
        return value.index();
    }

    /** Finds the value that is lost in a step; null if the applied values show none. */
    public static @Nullable Loss find(RunHistory history, int step) {
        NavigableMap<Long, Loss> firstApplied = new TreeMap<>();
        Map<Integer, Long> lastIndexes = new HashMap<>();
        Loss skipped = null;
        for (NodeEvent nodeEvent : history.upTo(step)) {
            if (nodeEvent.decision instanceof Decision.Restart) {
                lastIndexes.remove(nodeEvent.node);
            }
            for (Applied value : nodeEvent.applied) {
                Loss current = new Loss(value, nodeEvent.node, nodeEvent.step());
                Loss first = firstApplied.putIfAbsent(value.index(), current);
                long before = Math.min(lastIndexes.getOrDefault(nodeEvent.node, 0L), value.index());
                lastIndexes.put(nodeEvent.node, value.index());
                if (nodeEvent.step() < step) {
                    continue;
                } else if (first != null && !first.value.value().equals(value.value())) {
                    return first.value.isSkipped() ? current : first;
                }
                for (Loss missed :
                        firstApplied.subMap(before, false, value.index(), false).values()) {
                    skipped = missed.value.value().isEmpty() ? skipped : missed;
                }
            }
        }
        return skipped;
    }
}
