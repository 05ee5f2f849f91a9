package dev.checkedraft.invariant;

import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.sim.Transcript;
import dev.checkedraft.sim.search.Minimizer;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.Failure;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.trace.TraceHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Runs the core in the simulator, and evaluates formulas after every step. Thread-safe. */
public final class RunSearch {
    /** The number of decisions in a random run. */
    public static final int STEPS = 300;

    /** How many shorter schedules are tried. */
    private static final int TRIES = 2_000;

    /** A run at whose end a formula is false, or has no value. */
    public record FailingRun(String formula, Schedule schedule, Failure failure) {
        /** The steps, and what is false after the last. */
        public List<String> lines() {
            List<String> lines = new ArrayList<>();
            if (schedule.size() > 0) {
                lines.addAll(Transcript.of(schedule).lines().toList());
            }
            lines.addAll(failure.lines());
            return lines;
        }
    }

    /**
     * What a run has shown, by formula.
     *
     * @param failing shortened
     * @param omitted why a formula could not be evaluated in some state
     */
    public record Outcome(Map<String, FailingRun> failing, Map<String, String> omitted) {}

    private final Formulas formulas;
    private final Evaluator evaluator;

    public RunSearch(Formulas formulas) throws IOException {
        this.formulas = formulas;
        this.evaluator = formulas.evaluator();
    }

    /** A monitor for a trace. */
    public FormulaMonitor monitor(List<String> names, TraceHeader header) {
        return new FormulaMonitor(formulas, evaluator, names, header);
    }

    /** Makes the random run with this seed, of 1 to 7 servers. */
    public Outcome randomRun(long seed, List<String> names) {
        return randomRun(formulas.isOfMembers() ? Plan.ofMembers(seed, STEPS) : Plan.of(seed, STEPS), names);
    }

    Outcome randomRun(Plan plan, List<String> names) {
        FormulaMonitor monitor = monitor(names, plan.setup());
        Schedule schedule;
        try (Simulation simulation = new Simulation(plan.setup(), monitor, StepChecker.NONE)) {
            // Not plan.run(simulation), which would end the run in silence if the core or the monitor throws.
            plan.run(simulation, UnaryOperator.identity());
            schedule = simulation.outcome(null).schedule();
        }
        return outcome(monitor, schedule);
    }

    /** Runs a schedule to its end. */
    Outcome wholeRun(Schedule schedule, List<String> names) {
        FormulaMonitor monitor = monitor(names, schedule.setup());
        try (Simulation simulation = new Simulation(schedule.setup(), monitor, StepChecker.NONE)) {
            schedule.decisions().forEach(simulation::step);
        }
        return outcome(monitor, schedule);
    }

    private Outcome outcome(FormulaMonitor monitor, Schedule schedule) {
        Map<String, FailingRun> failing = new LinkedHashMap<>();
        Map<String, String> omitted = new LinkedHashMap<>();
        for (FormulaMonitor.Watch watch : monitor.watches()) {
            FailingRun run = watch.failure() == null ? null : shortest(schedule, watch.name());
            String why = watch.omitted();
            if (run != null) {
                failing.put(watch.name(), run);
            } else if (why != null) {
                omitted.put(watch.name(), why);
            }
        }
        return new Outcome(failing, omitted);
    }

    /** Runs a schedule; if the formula fails, returns the shortest schedule that is found to fail alike. Else null. */
    public @Nullable FailingRun shortest(Schedule schedule, String name) {
        FailingRun first = run(schedule, name);
        if (first == null || first.schedule.size() == 0) {
            return first;
        }
        Schedule shorter = Minimizer.minimize(
                        first.schedule, other -> isAlike(run(other, name), first), TRIES, () -> false)
                .schedule();
        return run(shorter, name);
    }

    private static boolean isAlike(@Nullable FailingRun run, FailingRun first) {
        return run != null && run.failure.isFalse() == first.failure.isFalse();
    }

    /** Runs a schedule until the formula fails; null if it does not. */
    private @Nullable FailingRun run(Schedule schedule, String name) {
        FormulaMonitor monitor = monitor(List.of(name), schedule.setup());
        FormulaMonitor.Watch watch = monitor.watches().get(0);
        List<Decision> made = new ArrayList<>();
        try (Simulation simulation = new Simulation(schedule.setup(), monitor, StepChecker.NONE)) {
            while (watch.failure() == null && made.size() < schedule.size()) {
                made.add(schedule.decisions().get(made.size()));
                simulation.step(made.get(made.size() - 1));
            }
        }
        Failure failure = watch.failure();
        return failure == null ? null : new FailingRun(name, new Schedule(schedule.setup(), made), failure);
    }

    private FormulaMonitor monitor(List<String> names, Setup setup) {
        return monitor(names, setup.traceHeader(Map.of()));
    }
}
