package dev.checkedraft.replay;

import dev.checkedraft.replay.anyraft.AssumedState;
import dev.checkedraft.replay.anyraft.DiskVariables;
import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.RecordValue;

/**
 * Finds the states from which a replay resumes after a divergence. Each state before the diverging event yields up to two:
 * one assumes that what the event reports is true, the other that the server took the spec's step. Later events show which
 * is right.
 */
final class ResumedStates {
    /** The maximum number of frontier states to resume from. */
    private static final int MAX_STATES = 16;

    private final Divergence divergence;
    private final SpecEvaluator spec;
    private final TlcValues cluster;
    private final EventValues values;
    private final Agreement agreement;
    private final UnloggedSends unloggedSends;
    private final ReplayTool.Visits visits;

    ResumedStates(Divergence divergence, UnloggedSends unloggedSends, ReplayTool.Visits visits) {
        this.divergence = divergence;
        this.unloggedSends = unloggedSends;
        this.visits = visits;
        spec = divergence.spec();
        cluster = spec.cluster();
        values = new EventValues(divergence.event(), cluster);
        agreement = new Agreement(cluster, divergence.observes());
    }

    List<SpecState> states() {
        Set<SpecState> states = new LinkedHashSet<>();
        divergence.states().stream().limit(MAX_STATES).forEach(from -> add(from, states));
        return List.copyOf(states);
    }

    private void add(SpecState from, Set<SpecState> states) {
        PackedMessage wanted = values.handled;
        PackedMessage handled = wanted == null ? null : findSent(from, wanted);
        if (wanted != null && handled == null) {
            states.add(assumed(from, from.vars(), wanted));
            return;
        }
        TLCState step = step(from.vars(), handled);
        states.add(assumed(from, step == null ? from.vars() : step, handled));
        if (step != null) {
            states.add(after(from, Variables.unbind(step.copy()), cluster.replies(step, handled)));
        }
    }

    /** The state in which what the event reports is true, and everything else is as in {@code rest}. */
    private SpecState assumed(SpecState from, TLCState rest, @Nullable PackedMessage handled) {
        AssumedState assumed = AssumedState.of(spec, agreement, values, from.vars(), rest, handled);
        return after(from, assumed.state(), assumed.sent());
    }

    private @Nullable PackedMessage findSent(SpecState from, PackedMessage wanted) {
        return Stream.concat(from.onlyHere().stream(), divergence.sent().stream())
                .filter(sent -> sent.agreesWith(wanted))
                .findFirst()
                .orElse(null);
    }

    /** The state after the spec's step for the event's action; null if the action is not enabled. */
    private @Nullable TLCState step(TLCState from, @Nullable PackedMessage handled) {
        RecordValue message = handled == null ? null : cluster.message(handled);
        List<TLCState> steps = spec.steps(values, from, message, visits);
        if (steps.isEmpty()) {
            return null;
        }
        TLCState step = steps.get(0);
        TLCState kept = divergence.any()
                ? DiskVariables.withRequiredFlush(spec, values, from, step, message, cluster.replies(step, handled))
                : null;
        return kept == null ? step : kept;
    }

    private SpecState after(SpecState from, TLCState vars, List<PackedMessage> sent) {
        sent.forEach(message -> message.sentAt = divergence.where());
        Set<PackedMessage> onlyHere = new HashSet<>(from.onlyHere());
        onlyHere.addAll(sent);
        return new SpecState(
                vars,
                Set.copyOf(onlyHere),
                unloggedSends.leadershipsAfter(from.leaderships(), values.node, from.vars(), vars));
    }
}
