package dev.checkedraft.replay;

import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The first event that no step of the spec explains, with everything known at that point. {@code dev.checkedraft.explain}
 * finds the reason.
 *
 * @param where the event's location
 * @param event the event
 * @param observes the fields that the trace reports whenever they change
 * @param spec the evaluator of the spec
 * @param states the states of the spec that explain all earlier events; never empty
 * @param sent the messages that have been sent in every one of these states, most recent first
 * @param any whether AnyRaft.tla was tried too
 * @param silent the servers without an event so far
 * @param breach why Reads.tla or Rejoin.tla does not allow the event; null if that is not the reason
 * @param lacksConfirmations whether the breach is that too few servers have confirmed a read
 */
public record Divergence(
        TraceLocation where,
        TraceEvent event,
        Set<String> observes,
        SpecEvaluator spec,
        List<SpecState> states,
        List<PackedMessage> sent,
        boolean any,
        Set<String> silent,
        @Nullable String breach,
        boolean lacksConfirmations) {
    /** Why Reads.tla does not allow the event; null unless the event belongs to a read. */
    public @Nullable String ofRead() {
        return event.action().isRead() ? breach : null;
    }

    @Override
    public String toString() {
        return where + ": " + event;
    }
}
