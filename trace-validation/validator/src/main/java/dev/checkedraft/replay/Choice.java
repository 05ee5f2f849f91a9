package dev.checkedraft.replay;

import dev.checkedraft.trace.TraceLocation;

/**
 * A design choice that a trace shows: behavior that {@code AnyRaft.tla} allows and {@code Raft.tla} does not.
 *
 * @param count the number of events with this choice
 * @param first the location of the first such event
 */
public record Choice(long count, TraceLocation first) {
    public Choice plus(Choice later) {
        return new Choice(count + later.count, first);
    }
}
