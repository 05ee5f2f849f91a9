package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory;
import dev.checkedraft.drive.RunHistory.Applied;
import dev.checkedraft.drive.RunHistory.Moment;
import dev.checkedraft.schedule.Decision;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A value that one state machine has applied, and another has not.
 *
 * @param node the server that has first applied it
 * @param step the step in which it did
 */
public record Loss(Applied value, int node, int step) {
    public long index() {
        return value.index();
    }

    /** Finds the value that is lost in a step; null if the applied values show none. */
    public static @Nullable Loss find(RunHistory history, int step) {
        NavigableMap<Long, Loss> first = new TreeMap<>();
        Map<Integer, Long> last = new HashMap<>();
        Loss skipped = null;
        for (Moment moment : history.upTo(step)) {
            if (moment.decision instanceof Decision.Restart) {
                last.remove(moment.node);
            }
            for (Applied value : moment.applied) {
                Loss own = new Loss(value, moment.node, moment.step());
                Loss other = first.putIfAbsent(value.index(), own);
                long before = Math.min(last.getOrDefault(moment.node, 0L), value.index());
                last.put(moment.node, value.index());
                if (moment.step() < step) {
                    continue;
                } else if (other != null && !other.value.value().equals(value.value())) {
                    return other.value.isSkipped() ? own : other;
                }
                for (Loss left :
                        first.subMap(before, false, value.index(), false).values()) {
                    skipped = left.value.value().isEmpty() ? skipped : left;
                }
            }
        }
        return skipped;
    }
}
