package dev.checkedraft.trace;

import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A typed view of a {@link TraceEvent}, whose fields are in maps. Each call converts its part again, so that the events
 * that a validator keeps take no more memory.
 */
public record ReportedEvent(TraceEvent event) {
    /** The server's state after the event. */
    public ReportedState state() {
        return ReportedState.of(event.state());
    }

    /** The message that the server handled or, for a send event, sent; {@link ReportedMessage#NONE} if not reported. */
    public ReportedMessage msg() {
        return message(event.action().told(), event.msg());
    }

    /** The fields that all messages of a handler or an election share; {@link ReportedMessage#NONE} if not reported. */
    public ReportedMessage sent() {
        return message(event.action().sends(), event.sent());
    }

    private static ReportedMessage message(@Nullable TraceMessage kind, @Nullable Map<String, Object> fields) {
        if (fields == null) {
            return ReportedMessage.NONE;
        }
        ReportedMessage message = kind == null ? ReportedMessage.of(fields) : ReportedMessage.of(kind, fields);
        return message == null ? ReportedMessage.NONE : message;
    }

    /** Whether the event has this field of the state. */
    public boolean reports(StateField field) {
        return event.state().containsKey(field.label());
    }
}
