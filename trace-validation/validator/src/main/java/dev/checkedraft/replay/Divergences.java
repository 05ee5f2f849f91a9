package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Collects what a replay knows at a diverging event into a {@link Divergence}, from which a report explains it.
 *
 * @param observes the fields that the trace reports whenever they change
 */
record Divergences(
        Set<String> observes, EventTrial.Inputs inputs, StartingRoles roles, StepFinder steps, EvidenceCount evidence) {

    /**
     * The verdict that the trace diverges at this event.
     *
     * @param breach why Reads.tla or Rejoin.tla does not allow the event; null if that is not the reason
     * @param lacksConfirmations whether the breach is that too few servers have confirmed a read
     */
    Verdict.Diverged at(
            EventValues values,
            TraceLocation where,
            List<SpecState> frontier,
            @Nullable String breach,
            boolean lacksConfirmations) {
        EvidenceCount counts = evidence.copy();
        if (steps.wasCompared(values)) {
            counts.compared(values);
        }
        TraceEvent event =
                inputs.lateFields().withoutStale(values, frontier.get(0).vars()).event;
        Divergence divergence = new Divergence(
                where,
                event,
                observes,
                inputs.spec(),
                frontier,
                sentBefore(values, where),
                !inputs.options().strict(),
                roles.silent(),
                breach,
                lacksConfirmations);
        return new Verdict.Diverged(divergence, counts.soFar());
    }

    /**
     * The messages sent before an event, most recent first. They include the message that the event handles, if that may have
     * been in flight when the trace began.
     */
    private List<PackedMessage> sentBefore(EventValues values, TraceLocation where) {
        List<PackedMessage> sent = new ArrayList<>(inputs.messages().store().newestFirst());
        PackedMessage handled = values.handled;
        if (handled != null && sent.stream().noneMatch(message -> message.agreesWith(handled))) {
            PackedMessage inFlight = inputs.messages().inFlightAtStart(handled);
            if (inFlight != null) {
                inFlight.sentAt = new TraceLocation(where.file(), 1); // the header, with the initial state
                sent.add(inFlight);
            }
        }
        return sent;
    }
}
