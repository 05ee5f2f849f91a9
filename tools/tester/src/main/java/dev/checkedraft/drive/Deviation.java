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
 * A trace event that the spec does not allow, with the context needed to report it.
 *
 * @param arriving the message delivered in the event's step; null if there is none
 */
record Deviation(
        TraceEvent event,
        Explanation explanation,
        Advice advice,
        @Nullable NetworkMessage arriving) {
    Failure toFailure(SpecChecker checker, RunHistory history, int step) {
        NetworkMessage handled = handledMessage();
        boolean isSnapshot = handled != null && handled.isSnapshot();
        Function<SentMessage, String> whereSent = sent -> "step "
                + checker.stepOf(
                        (int) Math.min(sent.sentAt().line(), checker.events().size() - 1));
        String reason = advice.reason();
        List<String> details = new ArrayList<>(advice.before());
        if (reason == null) {
            // The spec cannot tell equal messages apart and sees a snapshot as entries, so cite the real message.
            details.addAll(explanation.details(
                    handled == null ? whereSent : sent -> "step " + history.stepOf(handled),
                    sent -> isSnapshot ? String.valueOf(handled) : sent.text()));
            details.addAll(explanation.alternatives(whereSent));
        }
        details.addAll(advice.after());
        String text = event.node() + " " + event.action().label() + (isSnapshot ? ", of a snapshot: " : ": ")
                + (reason == null ? explanation.why() : reason);
        return new Failure(
                        Failure.Kind.DIVERGED, Grade.DEVIATES, step, event.action(), explanation.name(), text, details)
                .withStates(reason == null ? explanation.states() : List.of())
                .blaming(Failure.Blame.quoting(explanation.rule()));
    }

    /** The network message that the event handles; null if it is unknown. */
    private @Nullable NetworkMessage handledMessage() {
        NetworkMessage message = arriving;
        PortMessage traced = new PortMessage(Objects.requireNonNullElse(event.msg(), Map.of()));
        if (traced.isNone() || message == null || event.action().isSend()) {
            return null;
        }
        boolean matches = NodeIds.name(message.to()).equals(event.node())
                && traced.type().equals(message.message().type())
                && traced.from().equals(message.message().from());
        return matches ? message : null;
    }
}
