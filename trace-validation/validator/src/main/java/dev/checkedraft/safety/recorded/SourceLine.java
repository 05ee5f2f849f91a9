package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.recorded.RuleVerdict.Line;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The line in which a promise was recorded.
 *
 * @param order its number among the lines of all files, in the order in which they were read
 * @param time as the line has it; empty if it has none
 * @param event that of the line; null for a header, and in a log of messages
 */
record SourceLine(
        TraceLocation where,
        long order,
        String time,
        @Nullable TraceEvent event) {
    static final SourceLine NONE = new SourceLine(new TraceLocation("", 0), 0, "");

    SourceLine(TraceLocation where, long order, String time) {
        this(where, order, time, null);
    }

    Line says(String text) {
        return new Line(where, time, text, event);
    }
}
