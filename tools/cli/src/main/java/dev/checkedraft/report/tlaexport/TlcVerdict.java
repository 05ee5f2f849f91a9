package dev.checkedraft.report.tlaexport;

import dev.checkedraft.trace.TraceEvent;

/** TLC's verdict on a trace. */
public sealed interface TlcVerdict {
    /** Every event is a step of the spec. */
    record Explained(int events) implements TlcVerdict {}

    /**
     * The trace diverges at this event: no behavior that matches the earlier events has a step for it.
     *
     * @param number the event's number, starting at 1
     * @param line the event's line in its file
     */
    record NoStep(int number, long line, TraceEvent event) implements TlcVerdict {}

    /** TLC ended without a verdict. */
    record NoVerdict(String why) implements TlcVerdict {}
}
