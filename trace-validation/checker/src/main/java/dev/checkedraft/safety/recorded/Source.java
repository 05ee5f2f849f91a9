package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.trace.TraceLocation;

/**
 * The line in which a promise was recorded.
 *
 * @param order its number among the lines of all files, in the order in which they were read
 * @param time as the line has it; empty if it has none
 */
record Source(TraceLocation where, long order, String time) {
    static final Source NONE = new Source(new TraceLocation("", 0), 0, "");

    Line says(String text) {
        return new Line(where, time, text);
    }
}
