package dev.checkedraft.judge;

import dev.checkedraft.trace.TraceLocation;

/**
 * Behavior that {@code AnyRaft.tla} allows and {@code Raft.tla} does not.
 *
 * @param count the number of events with this choice
 * @param first the location of the first of them
 */
public record Choice(long count, TraceLocation first) {
    public Choice plus(Choice later) {
        return new Choice(count + later.count, first);
    }
}
