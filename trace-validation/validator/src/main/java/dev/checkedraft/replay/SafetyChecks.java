package dev.checkedraft.replay;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.Verdict.Undecided.Cause;
import dev.checkedraft.replay.messages.MemoryEstimates;
import dev.checkedraft.replay.safety.EditedProperties;
import dev.checkedraft.replay.safety.InitialStateCheck;
import dev.checkedraft.replay.safety.PropertyMonitor;
import dev.checkedraft.replay.safety.PropertyMonitor.Violation;
import dev.checkedraft.replay.safety.ReadSafety;
import dev.checkedraft.replay.safety.TraceSafety;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.ServerState;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.tool.TLCState;

/**
 * Checks the safety properties after each step of a replay, and checks reads for staleness. A check stops once the replay
 * no longer knows enough for it, such as which of several states is the real one.
 */
final class SafetyChecks {
    private final SpecEvaluator spec;
    private final ValidatorOptions options;
    private final EditedProperties edited;

    /** Evaluates from the spec's text the properties that {@link #steps} does not implement; null if none, or once stopped. */
    private @Nullable PropertyMonitor monitor;

    /** Checks the properties in Java. Null once several states explain the trace, since the real state is then unknown. */
    private @Nullable TraceSafety steps;

    /**
     * Checks reads. Null if the committed entries are unknown: after a divergence, or while one of several merge orders is
     * tried.
     */
    private @Nullable ReadSafety reads;

    private @Nullable Violation violation;
    private boolean hasLostDisk;

    /** For merged traces, the kinds of answer that {@link #reads} can reject, and that must not pass once it has ended. */
    private Set<TraceAction> answersToCheck = Set.of();

    /** The number of events that {@link #reads} has seen. It must not see those again that the witness search repeats. */
    private long eventsOfReads;

    /** The read that makes the verdict undecided: the first with a sign of staleness, or else the first that may be stale. */
    private @Nullable Doubt doubtfulRead;

    private record Doubt(TraceLocation where, String why, Cause cause) {}

    /** Creates checks that are off until {@link #begin}. */
    SafetyChecks(SpecEvaluator spec, ValidatorOptions options, EditedProperties edited) {
        this.spec = spec;
        this.edited = edited;
        this.options = options;
    }

    /** Begins the checks at the start of a trace. A violation in the initial state is reported at the first event. */
    void begin(TraceHeader header, TLCState initial) {
        reads = new ReadSafety(spec, header, false);
        SafetyViolation contradiction = InitialStateCheck.contradiction(header);
        if (contradiction == null) {
            checkStepsFrom(initial);
        } else {
            report(contradiction);
        }
        monitor = violation == null ? PropertyMonitor.start(edited, spec, header, initial) : null;
        if (monitor != null) {
            violation = monitor.checkStart();
        }
    }

    /** Checks reads without relying on the order of events at different servers. */
    void ignoreOrder(TraceHeader header) {
        reads = new ReadSafety(spec, header, true);
        answersToCheck = header.omits().contains(TraceAction.CONFIRM_READ.label())
                ? Set.of(TraceAction.LEASE_READ)
                : Set.of(TraceAction.LEASE_READ, TraceAction.ANSWER_READ);
    }

    boolean checksReads() {
        return reads != null;
    }

    void end() {
        endSteps();
        reads = null;
    }

    private void endSteps() {
        if (monitor != null) {
            edited.requireUnedited("several spec states are consistent with the trace: report more fields");
        }
        monitor = null;
        steps = null;
    }

    /** Restarts the checks of steps from this state, or records the violation if the state is already unsafe. */
    private void checkStepsFrom(TLCState state) {
        // With membership changes, committed entries need not stay on a majority of all servers. And after a disk loss,
        // restarted checks no longer know the lost log. In both cases, check only the properties of AnyRaft.tla.
        boolean hasAll = options.strict() && spec.isFixed() && !hasLostDisk;
        Set<Property> properties = EnumSet.copyOf(hasAll ? TraceSafety.PROPERTIES : TraceSafety.OF_ANY);
        properties.removeIf(property -> !edited.hasCopy(property));
        try {
            steps = TraceSafety.from(state, spec.cluster(), properties, options.bytes() / 8 / MemoryEstimates.ENTRY);
        } catch (SafetyViolation e) {
            report(e);
        }
    }

    /** Records what the checks in Java have found, unless the user has edited that property. */
    private void report(SafetyViolation found) {
        if (edited.hasCopy(found.property())) {
            violation = new Violation(found.property().label(), found.what());
        } else if (violation == null) {
            // The Java checks cannot continue without LogMatching and StateMachineSafety.
            throw new NotEvaluated("the original " + found.property().label() + " does not hold (" + found.what()
                    + "), so the other properties cannot be checked: " + TraceSpec.ADVICE);
        }
    }

    /** Restarts the checks of steps if an {@link Assumption} has corrected the logs that they are based on. */
    void afterCorrection(TLCState assumed, TLCState corrected) {
        if (steps != null && !Variables.value(assumed, "log").equals(Variables.value(corrected, "log"))) {
            checkStepsFrom(corrected);
        }
    }

    /**
     * Checks a step. Returns whether the properties were checked and hold.
     *
     * @param isOnlyStep whether no other step may explain the event
     * @param number the event's number in the replay, from 1
     */
    boolean checkStep(EventTrial trial, TLCState before, TLCState after, boolean isOnlyStep, long number) {
        EventValues values = trial.values;
        hasLostDisk |= values.event.action() == TraceAction.LOSE_DISK;
        ReadSafety ofReads = readsFor(number);
        if (ofReads != null) {
            ofReads.record(values, after);
        }
        if (!isOnlyStep) {
            endSteps();
            return false;
        }
        TraceSafety checks = steps;
        SafetyViolation found =
                checks == null || onlySends(values, before, after) ? null : checks.check(values, before, after);
        if (found == null || !edited.hasCopy(found.property())) {
            checkEdited(after, trial);
        }
        if (found != null) {
            report(found);
        }
        if (checks == null || violation != null) {
            return false;
        }
        if (checks.isOutdated(values, after)) {
            checkStepsFrom(after);
        }
        return true;
    }

    /** The check of reads, unless it has ended or has already seen the event with this number. */
    private @Nullable ReadSafety readsFor(long number) {
        boolean isNew = number > eventsOfReads;
        eventsOfReads = Math.max(eventsOfReads, number);
        return isNew ? reads : null;
    }

    private boolean onlySends(EventValues values, TLCState before, TLCState after) {
        return values.event.action().is(Action.SEND_APPEND_ENTRIES)
                && (!spec.hasEditedActions()
                        || ServerState.of(before, values.node).equals(ServerState.of(after, values.node)));
    }

    private void checkEdited(TLCState after, EventTrial trial) {
        PropertyMonitor checks = monitor;
        if (checks != null) {
            if (hasLostDisk || !trial.isAllowedByRaft()) {
                checks.leaveSpec(hasLostDisk ? "a server lost its disk" : "it has a step that only AnyRaft.tla allows");
            }
            violation = checks.checkStep(after, trial.found().firstSent());
        }
    }

    /**
     * Checks an event that belongs to a read, and records a stale answer as a violation.
     *
     * @return why Reads.tla does not allow the event; null if it does, or if the answer is stale
     */
    ReadSafety.@Nullable Wrong checkRead(
            EventValues values, List<SpecState> states, TraceLocation where, EvidenceCount evidence) {
        spec.modules().require("read-rules");
        ReadSafety checks = readsFor(evidence.events() + 1);
        ReadSafety.Result result = checks == null ? ReadSafety.Result.UNKNOWN : checks.check(values, vars(states));
        ReadSafety.Wrong wrong = result.wrong();
        ReadSafety.Doubt doubt = result.doubt();
        if (wrong != null && wrong.kind() != ReadSafety.Wrong.Kind.STALE) {
            return wrong;
        } else if (wrong != null) {
            violation = new Violation(ReadSafety.property(values.event.action()), wrong.what());
        } else if (doubt != null) {
            doubt(new Doubt(where, doubt.why(), doubt.showsSign() ? Cause.SIGN_OF_STALE_READ : Cause.UNCHECKED_READ));
        } else if (reads == null && answersToCheck.contains(values.event.action())) {
            String why = "this read cannot be checked, because earlier events can be merged in several ways:"
                    + " report all fields of msg, or write one trace for all servers";
            doubt(new Doubt(where, why, Cause.UNCHECKED_READ));
        }
        evidence.count(values);
        evidence.safeRead(values.event.action(), steps != null && result.isDecided());
        return null;
    }

    private void doubt(Doubt read) {
        Doubt first = doubtfulRead;
        if (first == null || (read.cause == Cause.SIGN_OF_STALE_READ && first.cause != read.cause)) {
            doubtfulRead = read;
        }
    }

    /** The verdict if every event has matched and no check has failed: accepted, or undecided if a read may be stale. */
    Verdict withoutViolation(Evidence evidence) {
        Doubt read = doubtfulRead;
        return read == null
                ? new Verdict.Accepted(evidence)
                : new Verdict.Undecided(read.where, read.why, evidence, read.cause);
    }

    /** Whether a read event can be checked yet: the start of the read, or the confirmations it needs, have been replayed. */
    boolean isReady(EventValues values, List<SpecState> states) {
        ReadSafety checks = reads;
        return checks == null || checks.isReady(values, vars(states));
    }

    private static List<TLCState> vars(List<SpecState> states) {
        return states.stream().map(SpecState::vars).toList();
    }

    /** The verdict at this event if a violation was found; otherwise null. */
    @Nullable
    Verdict verdict(EventValues values, TraceLocation where, EvidenceCount evidence) {
        Violation found = violation;
        return found == null
                ? null
                : new Verdict.Unsafe(where, values.event, found.property(), found.what(), evidence.soFar());
    }
}
