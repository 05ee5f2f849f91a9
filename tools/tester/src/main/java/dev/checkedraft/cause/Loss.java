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
    /**
     * Finds the value lost in a step: a value that the step replaces, or else the last value that it skips; null if there is
     * none.
     */
    public static @Nullable Loss find(RunHistory history, int step) {
        NavigableMap<Long, Loss> firstApplied = new TreeMap<>();
        Map<Integer, Long> lastIndexByNode = new HashMap<>();
        Loss lastOmitted = null;
        for (NodeEvent nodeEvent : history.upTo(step)) {
            if (nodeEvent.decision instanceof Decision.Restart) {
                lastIndexByNode.remove(nodeEvent.node);
            }
            for (Applied value : nodeEvent.applied) {
                Loss current = new Loss(value, nodeEvent.node, nodeEvent.step());
                Loss first = firstApplied.putIfAbsent(value.index(), current);
                long previous = Math.min(lastIndexByNode.getOrDefault(nodeEvent.node, 0L), value.index());
                lastIndexByNode.put(nodeEvent.node, value.index());
                if (nodeEvent.step() < step) {
                    continue;
                } else if (first != null && !first.value.value().equals(value.value())) {
                    return first.value.isSkipped() ? current : first;
                }
                for (Loss omitted : firstApplied
                        .subMap(previous, false, value.index(), false)
                        .values()) {
                    lastOmitted = omitted.value.value().isEmpty() ? lastOmitted : omitted;
                }
            }
        }
        return lastOmitted;
    }
}
