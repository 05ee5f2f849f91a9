package dev.checkedraft.safety.recorded;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An event with typed fields. If its action handles or sends a message that it does not report, all fields of that
 * message are unknown.
 *
 * @param received null if the action handles no message
 * @param sent null if it sends none
 * @param fields the fields of the state that count
 * @param state the same, typed
 */
record TraceStep(
        TraceEvent event,
        @Nullable ReportedMessage received,
        @Nullable ReportedMessage sent,
        Map<String, Object> fields,
        ReportedState state) {
    static TraceStep of(TraceEvent event) {
        TraceAction action = event.action();
        TraceMessage handles = action.isSend() ? null : action.told();
        TraceMessage sends = action.isSend() ? action.told() : action.sends();
        ReportedMessage received = handles == null ? null : ReportedMessage.of(handles, event.msg());
        ReportedMessage sent =
                sends == null ? null : ReportedMessage.of(sends, action.isSend() ? event.msg() : event.sent());
        sent = sent == null ? null : sent.between(event.node(), received == null ? "" : received.from());
        received = received == null ? null : received.between(sent == null ? "" : sent.to(), event.node());
        return new TraceStep(event, received, sent, event.state(), ReportedState.of(event.state()));
    }

    /** This step without some fields of its state. */
    TraceStep without(Set<String> names) {
        if (names.isEmpty()) {
            return this;
        }
        Map<String, Object> rest = new HashMap<>(fields);
        return rest.keySet().removeAll(names)
                ? new TraceStep(event, received, sent, rest, ReportedState.of(rest))
                : this;
    }

    /** The message that has arrived, also if the server has ignored it; null if there is none. */
    @Nullable
    ReportedMessage arrived() {
        var msg = action() == TraceAction.IGNORE ? event.msg() : null;
        ReportedMessage ignored = msg == null ? null : ReportedMessage.of(msg);
        return ignored == null ? received : ignored.between("", event.node());
    }

    TraceAction action() {
        return event.action();
    }

    long sentTerm() {
        return sent == null ? UNKNOWN : sent.term();
    }

    /** A server may ignore a message of a newer term without adopting that term, so such a message does not count. */
    long receivedTerm() {
        return received == null ? UNKNOWN : received.term();
    }
}
