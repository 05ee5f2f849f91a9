package dev.checkedraft.drive;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.explain.SentMessage;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * An event of a run that is no step of the spec, before it is put into words.
 *
 * @param arriving the message that arrived in its step; null if none did
 */
record Deviation(
        TraceEvent event,
        Explanation explanation,
        Advice advice,
        @Nullable NetworkMessage arriving) {
    Failure worded(SpecChecker checker, int step) {
        NetworkMessage handled = handled();
        boolean isSnapshot = handled != null && handled.isSnapshot();
        Function<SentMessage, String> place = sent -> "step "
                + checker.stepOf(
                        (int) Math.min(sent.sentAt().line(), checker.events().size() - 1));
        String reason = advice.reason();
        List<String> details = new ArrayList<>(advice.first());
        if (reason == null) {
            // The spec cannot tell equal messages apart, and has a snapshot's entries in its place.
            details.addAll(explanation.details(
                    handled == null
                            ? place
                            : sent -> "step " + checker.history().stepOf(handled),
                    sent -> isSnapshot ? String.valueOf(handled) : sent.text()));
            details.addAll(explanation.alternatives(place));
        }
        details.addAll(advice.last());
        String text = event.node() + " " + event.action().label() + (isSnapshot ? ", of a snapshot: " : ": ")
                + (reason == null ? explanation.why() : reason);
        List<String> states = reason == null ? explanation.states() : List.of();
        return new Failure(
                Failure.Kind.DIVERGED, Grade.DEVIATES, step, event.action(), explanation.name(), text, details, states);
    }

    /** The message that the event handles, as the network had it; null if that is unknown. */
    private @Nullable NetworkMessage handled() {
        NetworkMessage message = arriving;
        PortMessage msg = new PortMessage(Objects.requireNonNullElse(event.msg(), Map.of()));
        if (msg.isNone() || message == null || event.action().isSend()) {
            return null;
        }
        boolean isIt = NodeIds.name(message.to()).equals(event.node())
                && msg.type().equals(message.message().type())
                && msg.from().equals(message.message().from());
        return isIt ? message : null;
    }
}
