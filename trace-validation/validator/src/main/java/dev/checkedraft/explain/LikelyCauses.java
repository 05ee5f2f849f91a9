package dev.checkedraft.explain;

import static dev.checkedraft.trace.ReportedMessage.UNKNOWN;

import dev.checkedraft.core.Action;
import dev.checkedraft.explain.DivergenceCandidates.MissingStep;
import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Lists the likely causes of a divergence: the {@link Hints}, why the event's message was never sent, and the events that may
 * be missing before it.
 *
 * @param isComplete whether the trace is known to have an event for every input
 */
record LikelyCauses(Divergence divergence, DivergenceCandidates candidates, RankedReasons reasons, boolean isComplete) {
    /** Finds the causes. This is slow, because it searches for missing events. */
    List<Hint> find() {
        List<Hint> causes = new ArrayList<>();
        // Advice is about how to write the trace, which the user cannot change if the test writes it.
        reasons.hints().forEach(hint -> causes.add(isComplete ? Hint.of(hint.fact()) : hint));
        boolean isExplained =
                divergence.breach() != null || reasons.hints().stream().anyMatch(Hint::explainsAll);
        List<MissingStep> missing = isComplete || isExplained ? List.of() : candidates.missing();
        if (reasons.isNeverSent() && causes.isEmpty()) {
            (isComplete ? whySentWrongly() : whyNeverSent(missing)).forEach(why -> causes.add(Hint.of(why)));
        }
        missing.forEach(step -> causes.add(Hint.of(describe(step))));
        return causes;
    }

    private String describe(MissingStep step) {
        SentMessage handled = step.handled();
        String event = "a " + step.action().label() + " event of " + step.node()
                + (handled == null ? "" : " for the message sent in " + handled.placeFor(divergence.where()));
        if (!reasons.isNeverSent()) {
            return event + " is missing before this event, or out of order";
        }
        return step.action() == Action.SEND_APPEND_ENTRIES
                ? event + " is missing or out of order: it could have sent this message here"
                : event + " is missing or out of order, and would have sent this message";
    }

    /**
     * Likely causes for a complete trace, in which a server really sent a message that the spec's step did not send.
     */
    private List<String> whySentWrongly() {
        ReportedMessage msg = candidates.values.reported().msg();
        String from = msg.from();
        long term = msg.term();
        if (from.isEmpty() || term == UNKNOWN) {
            return List.of();
        }
        int own = Variables.term(
                reasons.likeliest().before(), divergence.spec().cluster().name(from));
        boolean isResponse = divergence.event().action().sends() == null;
        return isResponse && term != own
                ? List.of(from + " sent it with term " + term + ", and is in term " + own
                        + ". A response must carry the currentTerm of its sender (figure 2)")
                : List.of();
    }

    private List<String> whyNeverSent(List<MissingStep> missing) {
        TraceEvent event = divergence.event();
        String from = candidates.values.reported().msg().from();
        if (divergence.silent().contains(from)) {
            String advice = ". If " + from + " sent this request before the trace begins, or has no trace, give"
                    + " its state at that time under \"initial\" in the header";
            boolean mayBeEarlier = event.action().sends() != null && missing.isEmpty();
            return List.of("the trace has no earlier event of " + from
                    + ". If each server has a file, --merge combines them" + (mayBeEarlier ? advice : ""));
        }
        SentMessage nearest = candidates.nearest();
        if (nearest == null) {
            String sender = from.isEmpty() ? "" : " by " + from;
            return List.of("no message of this type was ever sent" + sender + " to " + event.node());
        }
        Map<String, Object> msg = event.msg();
        return msg == null ? List.of() : List.of(compare(nearest, msg));
    }

    private String compare(SentMessage nearest, Map<String, Object> handled) {
        List<String> differing = new ArrayList<>();
        handled.forEach((field, value) -> {
            String sent = ValueText.of(nearest.fields().get(field));
            if (!sent.equals(ValueText.of(value))) {
                differing.add(field + " " + sent + ", not " + ValueText.of(value));
            }
        });
        return "the most similar message, sent in " + nearest.placeFor(divergence.where()) + ", has "
                + String.join("; ", differing);
    }
}
