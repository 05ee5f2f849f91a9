package dev.checkedraft.replay;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.anyraft.AnyStep;
import dev.checkedraft.replay.anyraft.AnySteps;
import dev.checkedraft.replay.anyraft.ChoiceText;
import dev.checkedraft.replay.anyraft.DiskVariables;
import dev.checkedraft.replay.anyraft.EarlierStates;
import dev.checkedraft.replay.anyraft.RareSteps;
import dev.checkedraft.replay.anyraft.StepQuery;
import dev.checkedraft.replay.tlc.Agreement;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;

/** Finds the steps of Raft.tla or AnyRaft.tla that agree with everything an event reports. */
final class EventSteps {
    /** The actions that may count votes or acknowledgements. Raft.tla counts those of all servers. */
    private static final Set<TraceAction> COUNTS = Set.of(
            TraceAction.START_ELECTION,
            TraceAction.HANDLE_REQUEST_VOTE_RESPONSE,
            TraceAction.PROPOSE,
            TraceAction.CHANGE_VOTERS,
            TraceAction.HANDLE_APPEND_ENTRIES_RESPONSE);

    private final SpecEvaluator spec;
    private final Agreement agreement;
    private final TraceLocation where;
    private final ReplayTool.Visits visits;
    private final WorkBudget budget;
    /** Whether only Raft.tla is allowed, so that disks need not be tracked. */
    private final boolean strict;

    /** Whether to find all steps of AnyRaft.tla, not just one. */
    private final boolean all;

    /**
     * The result of a search from one state.
     *
     * @param steps the steps that match the event
     * @param compared whether the spec had any step to compare the event with
     * @param agreesWithRaft whether a step of Raft.tla matched, apart from the checks of the disk and the voters
     */
    record Found(List<AnyStep> steps, boolean compared, boolean agreesWithRaft) {}

    /** Prepares to find the steps of the event at a location. */
    EventSteps(EventTrial.Inputs inputs, TraceLocation where) {
        this.where = where;
        spec = inputs.spec();
        agreement = inputs.agreement();
        visits = inputs.visits();
        budget = inputs.budget();
        strict = inputs.options().strict();
        all = inputs.triesAll();
    }

    Found byRaft(EventValues values, TLCState from, @Nullable RecordValue message) {
        List<TLCState> steps = spec.steps(values, from, message, visits);
        budget.spend((long) WorkBudget.STEP * Math.max(1, steps.size()));
        List<AnyStep> explained = new ArrayList<>(1);
        boolean agrees = false;
        for (int k = 0; k < steps.size(); k++) {
            TLCState after = steps.get(k);
            List<PackedMessage> sent = sent(after, message, values.completeSent);
            if (agreement.holds(values, from, after, sent)) {
                agrees = true;
                Variables.unbind(after);
                TLCState kept = strict ? after : withDisk(values, from, after, message, sent);
                if (kept != null) {
                    explained.add(new AnyStep(kept, sent));
                }
            }
        }
        return new Found(explained, !steps.isEmpty(), agrees);
    }

    /** The state after a step of Raft.tla and the flushes that it implies; null if the reported disk or voters differ. */
    private @Nullable TLCState withDisk(
            EventValues values,
            TLCState from,
            TLCState after,
            @Nullable RecordValue message,
            List<PackedMessage> sent) {
        TLCState required = DiskVariables.withRequiredFlush(spec, values, from, after, message, sent);
        if (required == null) {
            return null;
        }
        TLCState flushed = DiskVariables.withReportedFlush(spec, values, required);
        return agreement.storedHolds(values, from, flushed) && agreement.votersHold(spec, values, from, flushed)
                ? flushed
                : null;
    }

    Found byAnyRaft(EventValues values, TLCState from, @Nullable RecordValue message) {
        // A heartbeat has one step for each possible receiver, and none of them is likelier than another.
        boolean findsAll = all || values.event.action() == TraceAction.SEND_HEARTBEAT;
        AnySteps any = new AnySteps(new StepQuery(spec, agreement, values, from, message, this::sent), findsAll);
        List<AnyStep> steps = any.find();
        budget.spend((long) WorkBudget.STEP * (1 + steps.size() + any.others().size()));
        PackedMessage sentByEvent = values.event.action().isSend() ? values.sent : null;
        if (sentByEvent != null && sentByEvent.get(PackedMessage.LEADER_COMMIT) == PackedMessage.UNKNOWN) {
            steps.forEach(step -> step.sent().forEach(packet -> packet.isCommitAssumed = true));
        }
        return new Found(steps, !steps.isEmpty() || !any.others().isEmpty(), false);
    }

    /** The matching steps that few Raft implementations take: see {@link RareSteps}. Try these only if no other step matches. */
    List<RareSteps.RareStep> byRareSteps(
            EventValues values,
            TLCState from,
            @Nullable RecordValue message,
            EarlierStates earlier,
            RareSteps.Acknowledgements acknowledgements) {
        StepQuery query = new StepQuery(spec, agreement, values, from, message, this::sent);
        budget.spend(WorkBudget.RARE_STEPS);
        return new RareSteps(query, earlier, acknowledgements).find();
    }

    /** How a step of AnyRaft.tla differs from Raft.tla; null if there is no difference to report. */
    ChoiceText.@Nullable Described choice(
            EventValues values, TLCState from, @Nullable RecordValue message, AnyStep step) {
        if (values.event.action().is(Action.SEND_APPEND_ENTRIES)
                || (!spec.isFixed() && COUNTS.contains(values.event.action()))) {
            return null;
        }
        List<TLCState> raft = spec.steps(values, from, message, visits);
        List<PackedMessage> raftSent = raft.isEmpty() ? List.of() : sent(raft.get(0), message);
        return ChoiceText.of(values, from, step, raft, raftSent);
    }

    private List<PackedMessage> sent(TLCState after, @Nullable RecordValue handled) {
        return sent(after, handled, null);
    }

    /**
     * The messages that a step added.
     *
     * @param expected the message that the event reports, reused if it is equal; null if not fully known
     */
    @SuppressWarnings("ReferenceEquality") // fast path before the thorough comparison
    private List<PackedMessage> sent(TLCState after, @Nullable RecordValue handled, @Nullable PackedMessage expected) {
        SetEnumValue all = Variables.messages(after);
        List<PackedMessage> sent = new ArrayList<>(all.elems.size());
        for (int k = 0; k < all.elems.size(); k++) {
            RecordValue message = (RecordValue) all.elems.elementAt(k);
            if (handled == null || (message != handled && !message.equals(handled))) {
                PackedMessage packet = spec.cluster().packet(message, expected);
                packet.sentAt = where;
                sent.add(packet);
            }
        }
        return sent;
    }
}
