package dev.checkedraft.report.verify;

import dev.checkedraft.replay.Divergence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.RebasedTrace;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.validate.TraceValidator;
import dev.checkedraft.validate.VariantValidator;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of a run of the Java core whose safety properties were checked after every step, and whose events were
 * checked against the spec.
 *
 * @param outcome the outcome of the run and its safety checks
 * @param verdict the verdict on its trace
 * @param failure the failure; null if the run is correct
 */
public record CheckedRun(
        RunOutcome outcome, Verdict verdict, @Nullable Failure failure) {
    /** The largest batch of entries validated with an edited commit rule. Only 16-bit overflow runs exceed it. */
    private static final int MAX_UNCOMMITTED = 2_000;

    /**
     * A failure of a run.
     *
     * @param kind identifies failures with the same cause: the property violated, or the action that is not a step of
     *     the spec
     * @param what a one-line description
     */
    public record Failure(String kind, String what) {}

    /** The number of events that conform to the spec. */
    public long events() {
        return verdict.evidence().events();
    }

    /** Runs a plan. */
    public static CheckedRun of(Plan plan) {
        return of(plan.setup(), plan::run);
    }

    /**
     * Whether an edited commit rule makes the trace of these decisions too slow to validate. The validator must then
     * evaluate the spec's own rule, which examines all uncommitted entries in every step of a leader.
     */
    static boolean isTooLongToValidate(List<Decision> decisions, TraceSpec spec) {
        return decisions.stream()
                        .anyMatch(decision -> decision instanceof Append append && append.count() > MAX_UNCOMMITTED)
                && !spec.substitutes().isValid("commit-rule");
    }

    /** Runs a plan with the safety checks alone. Its trace counts as empty. */
    static CheckedRun withoutValidation(Plan plan) {
        return of(plan.setup(), sink -> plan.run(event -> {}));
    }

    /** Runs a schedule. */
    public static CheckedRun of(Schedule schedule) {
        return of(schedule.setup(), sink -> RunOutcome.of(schedule, sink));
    }

    /** Replays the events of a simulation against the spec while it runs. */
    private static CheckedRun of(Setup setup, Function<TraceSink, RunOutcome> simulation) {
        TraceHeader header = setup.traceHeader(Map.of());
        try {
            return replayed(header, simulation);
        } catch (NotEvaluated | UncheckedIOException e) {
            if (!VariantValidator.takesOver(TraceSpec.BUILT_IN, e)) {
                throw e;
            } else if (!RebasedTrace.startsEmpty(setup) || header.version() != TraceHeader.VERSION) {
                throw VariantValidator.unsupported("runs with membership changes, optional features or an initial log");
            }
            return ofVariant(header, simulation);
        }
    }

    private static CheckedRun ofVariant(TraceHeader header, Function<TraceSink, RunOutcome> simulation) {
        List<TraceEvent> trace = new ArrayList<>();
        RunOutcome outcome = simulation.apply(trace::add);
        Verdict verdict = new VariantValidator(ValidatorOptions.DEFAULT).validate("trace", header, trace);
        if (verdict instanceof Verdict.Rejected rejected) {
            // Report the first rejected event, which says more than a safety violation that follows from it.
            String kind =
                    rejected.isUnsafe() ? rejected.reason().property() : "not allowed by the spec: " + rejected.event();
            return new CheckedRun(outcome, verdict, new Failure(kind, rejected.headline()));
        } else if (verdict instanceof Verdict.Undecided open && outcome.failure() == null) {
            throw new NotEvaluated(open.limit());
        }
        return new CheckedRun(outcome, verdict, failureOf(outcome, verdict));
    }

    private static CheckedRun replayed(TraceHeader header, Function<TraceSink, RunOutcome> simulation) {
        TraceValidator validator =
                TraceValidator.ofSteps(header, ValidatorOptions.DEFAULT, "trace", SpecEvaluator.of(header));
        AtomicBoolean isDecided = new AtomicBoolean();
        List<NotEvaluated> notEvaluated = new ArrayList<>();
        RunOutcome outcome = simulation.apply(event -> {
            try {
                isDecided.set(isDecided.get() || !validator.feed(event));
            } catch (NotEvaluated e) {
                // Rethrow it after the run: the simulation would report an exception here as a failure of the core.
                notEvaluated.add(e);
                isDecided.set(true);
            }
        });
        if (!notEvaluated.isEmpty() && outcome.failure() == null) {
            throw notEvaluated.get(0);
        }
        Verdict verdict = validator.verdict();
        return new CheckedRun(outcome, verdict, failureOf(outcome, verdict));
    }

    /** Runs a schedule to reproduce this run's failure. A safety violation recurs even without validation. */
    CheckedRun reproduce(Schedule schedule, TraceSpec spec) {
        return outcome.failure() != null && isTooLongToValidate(schedule.decisions(), spec)
                ? of(schedule.setup(), sink -> RunOutcome.of(schedule, event -> {}))
                : of(schedule);
    }

    /** Whether a schedule fails in the same way as this run. Shrinking keeps only such schedules. */
    public boolean recursIn(Schedule schedule) {
        Failure other = reproduce(schedule, TraceSpec.BUILT_IN).failure();
        return failure != null && other != null && other.kind().equals(failure.kind());
    }

    private static @Nullable Failure failureOf(RunOutcome outcome, Verdict verdict) {
        SafetyViolation violation = outcome.failure();
        if (violation != null) {
            return new Failure(violation.property().label(), String.valueOf(violation.getMessage()));
        } else if (verdict instanceof Verdict.Diverged diverged) {
            Divergence at = diverged.divergence();
            String action = at.event().action().label();
            return new Failure(
                    "not allowed by the spec: " + action,
                    "event " + (at.where().line() - 1) + " of the trace is not a step of the spec: " + action + " of "
                            + at.event().node());
        } else if (verdict instanceof Verdict.Unsafe unsafe) {
            return new Failure(unsafe.property(), unsafe.headline());
        }
        return verdict instanceof Verdict.Undecided undecided ? new Failure("undecided", undecided.limit()) : null;
    }
}
