package dev.checkedraft.explain;

import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceLocation;
import java.util.Map;
import java.util.Objects;

/**
 * A message that an event of the trace sent.
 *
 * @param fields its fields by name, with values as in {@code TraceEvent}
 * @param sentAt the location of the event that first sent it; that of the event that handled it, if the trace omits sends
 */
public record SentMessage(Map<String, Object> fields, TraceLocation sentAt) {
    ReportedMessage reported() {
        return Objects.requireNonNullElse(ReportedMessage.of(fields), ReportedMessage.NONE);
    }

    /** Where it was sent, for a report about {@code event}: the line alone if the file is the same. */
    String placeFor(TraceLocation event) {
        if (sentAt.equals(event)) {
            return "an omitted event";
        }
        return sentAt.file().equals(event.file()) ? "line " + sentAt.line() : sentAt.toString();
    }

    /** Its fields, for people to read. */
    public String text() {
        return ValueText.of(fields);
    }
}
