package dev.checkedraft.replay;

import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.safety.ReadSafety;
import dev.checkedraft.replay.safety.RejoinRule;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/**
 * The checks that can end a {@link Replay} although a step matches the event: the safety properties, the rules for reads, the
 * rejoin rule and the limit on memory. A method that may end the replay returns the final verdict, or null to go on.
 *
 * @param rejoins the rule of {@code Rejoin.tla}, for servers that have lost their disks
 */
record ReplayChecks(
        EventTrial.Inputs inputs,
        SafetyChecks safety,
        RejoinRule rejoins,
        LogMemory memory,
        EvidenceCount evidence,
        Divergences divergences,
        StartDoubts doubts) {

    /** Ends the safety checks, because what follows is only one of several orders. */
    void allowBacktracking() {
        safety.end();
        rejoins.mayBacktrack();
    }

    /** Reports a violation in the initial state, or an event that breaks the rejoin rule or cannot be checked by it. */
    @Nullable
    Verdict beforeEvent(EventValues values, TraceLocation where, List<SpecState> frontier) {
        Verdict unsafe = safety.verdict(values, where, evidence);
        if (unsafe != null) {
            return unsafe;
        }
        if (values.event.action().isOfRejoin()) {
            inputs.spec().modules().require("rejoin-rule");
        }
        String unknown = rejoins.whyUnknown(values.event, frontier.size());
        if (unknown != null) {
            return new Verdict.Undecided(where, unknown, evidence.soFar(), Cause.UNCHECKED_REJOIN);
        }
        return rejoinBreach(values, frontier) == null ? null : divergence(values, where, frontier);
    }

    /** Why {@code Rejoin.tla} does not allow the event now; null if it does, or if that is unknown. */
    @Nullable
    String rejoinBreach(EventValues values, List<SpecState> frontier) {
        return rejoins.whyUnknown(values.event, frontier.size()) == null
                ? rejoins.breach(values, frontier.get(0).vars())
                : null;
    }

    /** Reports a read event that {@code Reads.tla} does not allow, or a stale answer. */
    @Nullable
    Verdict ofRead(EventValues values, TraceLocation where, List<SpecState> frontier) {
        ReadSafety.Wrong breach = safety.checkRead(values, frontier, where, evidence);
        if (breach == null) {
            return safety.verdict(values, where, evidence);
        }
        String doubt = doubts.aboutRead();
        if (doubt != null) {
            return new Verdict.Undecided(where, doubt, evidence.soFar(), Cause.NO_WITNESS);
        }
        return divergences.at(
                values, where, frontier, breach.what(), breach.kind() == ReadSafety.Wrong.Kind.UNCONFIRMED);
    }

    /** Reports a violation that appears once an event has corrected an {@link Assumption} about the logs. */
    @SuppressWarnings("ReferenceEquality") // a fast path: most events correct nothing
    @Nullable
    Verdict afterCorrection(
            EventValues values, TraceLocation where, List<SpecState> assumed, List<SpecState> corrected) {
        if (corrected != assumed) {
            safety.afterCorrection(assumed.get(0).vars(), corrected.get(0).vars());
        }
        return safety.verdict(values, where, evidence);
    }

    /** Reports a step that violates a safety property, or after which the logs and the frontier take too much memory. */
    @Nullable
    Verdict afterStep(
            EventValues values, TraceLocation where, List<SpecState> before, List<SpecState> after, EventTrial trial) {
        TLCState from = before.get(0).vars();
        TLCState to = after.get(0).vars();
        rejoins.record(values, from, to);
        boolean isOnlyStep =
                before.size() == 1 && after.size() == 1 && inputs.untried().hasTriedEveryMessage();
        boolean isChecked = safety.checkStep(trial, from, to, isOnlyStep, evidence.events());
        evidence.safeStep(values, from, to, inputs.spec().cluster(), isChecked);

        // The logs and the frontier may take three quarters of the budget. The stored messages get the rest.
        long budget = inputs.options().bytes();
        long most = budget / 4 * 3;
        long held = memory.bytesAfter(values, before, after);
        inputs.messages().store().limit(budget - Math.min(held, most));
        Verdict unsafe = safety.verdict(values, where, evidence);
        if (unsafe != null || held <= most) {
            return unsafe;
        }
        String limit = Successors.outOfMemory("the logs and the spec states consistent with the trace so far", most);
        return new Verdict.Undecided(where, limit, evidence.soFar(), Cause.LIMIT);
    }

    /** The verdict for an event that no step matches, with the rejoin rule as the reason if it applies. */
    Verdict.Diverged divergence(EventValues values, TraceLocation where, List<SpecState> frontier) {
        String breach = rejoinBreach(values, frontier);
        boolean losesDisk = values.event.action() == TraceAction.LOSE_DISK;
        return divergences.at(
                values, where, frontier, breach == null && losesDisk ? RejoinRule.NOT_EMPTY : breach, false);
    }
}
