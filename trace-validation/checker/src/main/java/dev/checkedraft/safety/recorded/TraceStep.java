package dev.checkedraft.safety.recorded;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceMessage;
import java.util.HashMap;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An event with typed fields. If its action handles or sends a message that it does not report, all fields of that
 * message are unknown.
 *
 * @param received null if the action handles no message
 * @param sent null if it sends none
 * @param state without the fields that were read late
 */
record TraceStep(
        TraceEvent event,
        @Nullable ReportedMessage received,
        @Nullable ReportedMessage sent,
        ReportedState state) {
    static TraceStep of(TraceEvent event, Set<String> late) {
        TraceAction action = event.action();
        TraceMessage handles = action.isSend() ? null : action.told();
        TraceMessage sends = action.isSend() ? action.told() : action.sends();
        ReportedMessage received = handles == null ? null : ReportedMessage.of(handles, event.msg());
        ReportedMessage sent =
                sends == null ? null : ReportedMessage.of(sends, action.isSend() ? event.msg() : event.sent());
        sent = sent == null ? null : sent.between(event.node(), received == null ? "" : received.from());
        received = received == null ? null : received.between(sent == null ? "" : sent.to(), event.node());
        var state = new HashMap<>(event.state());
        state.keySet().removeAll(late);
        return new TraceStep(event, received, sent, ReportedState.of(state));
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
