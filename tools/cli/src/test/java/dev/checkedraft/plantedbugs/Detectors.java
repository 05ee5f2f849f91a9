package dev.checkedraft.plantedbugs;

import dev.checkedraft.conform.PortDetectors;
import dev.checkedraft.conform.explore.Bounds;
import dev.checkedraft.conform.explore.Exploration;
import dev.checkedraft.conform.explore.Explorer;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.report.verify.CrossProcessCheck;
import dev.checkedraft.safety.SafetyChecker;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.safety.TimerChecker;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.sim.UncheckedRuns;
import dev.checkedraft.sim.search.Minimizer;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import dev.checkedraft.trace.TraceSink;
import dev.checkedraft.trace.TraceWriter;
import dev.checkedraft.validate.TraceValidator;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The implementations of the detectors. They are loaded together with a planted core, by a class loader of its own, so
 * all parameters and results have types of the JDK. Each method returns a list: whether the bug was found, the number
 * of runs, the seconds, the length of the minimized schedule, and a description of the failure.
 */
public final class Detectors {
    /**
     * The number of ticks after which a cluster without faults must have made progress. An election takes at most 20,
     * and few have to be repeated.
     */
    static final int TICKS = 200;

    /** The same with membership changes, for which a correct cluster has needed more than {@link #TICKS}. */
    private static final int MEMBER_TICKS = 600;

    private static final int STEPS = 300;

    /** The bounds for exploration, smallest first. The last ones are not exhausted. */
    private static final List<Bounds> BOUNDS = List.of(
            new Bounds(2, 2, 2, 1),
            new Bounds(4, 1, 1, 0),
            new Bounds(2, 2, 3, 1),
            new Bounds(2, 3, 2, 1),
            new Bounds(3, 3, 2, 0));

    private Detectors() {}

    /** The trace of a run of the planted core, without any checks. */
    public static byte[] trace(int seed) {
        Plan plan = Plan.of(seed, STEPS);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (TraceWriter writer = new TraceWriter(out, plan.setup().traceHeader(Map.of()))) {
            UncheckedRuns.run(plan, writer);
        }
        return out.toByteArray();
    }

    private static List<Object> result(boolean found, long runs, long start, int decisions, String how) {
        return List.of(found, runs, (System.nanoTime() - start) / 1e9, decisions, how);
    }

    /** A run of one part of {@code raft verify}, and its number among the runs of all parts. */
    record Run(int number, RunPart part, int seed) {
        Plan plan() {
            return part.plan(seed);
        }
    }

    /**
     * The runs of all parts of {@code raft verify}.
     *
     * @param most the maximum number of runs of each part
     * @param first the number of a run to put before all others; 0 for none
     */
    static List<Run> runs(int most, int first) {
        List<Run> runs = new ArrayList<>();
        for (RunPart part : RunPart.values()) {
            for (int seed = 1; seed <= Math.min(most, part.isHere() ? part.runs() : 0); seed++) {
                runs.add(new Run(runs.size() + 1, part, seed));
            }
        }
        if (first > 0) {
            runs.add(0, runs.get(first - 1));
        }
        return runs;
    }

    /** Does the runs of {@code raft verify}, at most {@code most} of each part, and checks the safety properties. */
    public static List<Object> properties(int most, int first, int tries) {
        long start = System.nanoTime();
        List<Run> runs = runs(most, first);
        for (Run run : runs) {
            RunOutcome outcome = runWithSafetyChecks(run.plan());
            SafetyViolation failure = outcome.failure();
            if (failure != null && !failure.property().isAboutTime()) {
                long found = System.nanoTime();
                int length = shortest(outcome.schedule(), tries, schedule -> {
                    SafetyViolation other = runWithSafetyChecks(schedule).failure();
                    return other != null && other.property() == failure.property();
                });
                String how = run.part().label() + ": " + failure.property().label();
                return result(true, run.number(), start + System.nanoTime() - found, length, how);
            }
        }
        return result(false, runs.size(), start, 0, "");
    }

    private static Simulation withSafetyChecks(Setup setup) {
        return new Simulation(setup, TraceSink.NONE, new SafetyChecker(setup));
    }

    private static RunOutcome runWithSafetyChecks(Plan plan) {
        return plan.run(withSafetyChecks(plan.setup()));
    }

    private static RunOutcome runWithSafetyChecks(Schedule schedule) {
        return UncheckedRuns.run(schedule, withSafetyChecks(schedule.setup()));
    }

    /** Does the runs of {@code raft verify}, at most {@code most} of each part, and replays them against the spec. */
    public static List<Object> replay(int most, int first, int tries) {
        long start = System.nanoTime();
        List<Run> runs = runs(most, first);
        for (Run run : runs) {
            Plan plan = run.plan();
            TraceValidator validator = TraceValidator.open(plan.setup().traceHeader(Map.of()));
            RunOutcome outcome = UncheckedRuns.run(plan, validator::feed);
            if (validator.verdict() instanceof Verdict.Diverged diverged) {
                long found = System.nanoTime();
                int length = shortest(outcome.schedule(), tries, Detectors::diverges);
                String how = run.part().label() + ": "
                        + diverged.divergence().event().action().label();
                return result(true, run.number(), start + System.nanoTime() - found, length, how);
            }
        }
        return result(false, runs.size(), start, 0, "");
    }

    private static boolean diverges(Schedule schedule) {
        TraceValidator validator = TraceValidator.open(schedule.setup().traceHeader(Map.of()));
        UncheckedRuns.run(schedule, validator::feed);
        return validator.verdict() instanceof Verdict.Diverged;
    }

    private static int shortest(Schedule failing, int tries, Predicate<Schedule> fails) {
        return tries == 0
                ? 0
                : Minimizer.minimize(failing, fails, tries, () -> false)
                        .schedule()
                        .size();
    }

    /**
     * Does runs with membership changes, with all checks of {@code raft fuzz --members}. After every tenth run, all
     * faults end.
     *
     * @param first the number of a run to do before all others; 0 for none
     */
    public static List<Object> members(int most, int first) {
        long start = System.nanoTime();
        for (int k = first > 0 ? 0 : 1; k <= most; k++) {
            int run = k == 0 ? first : k;
            CheckedRun checked = CheckedRun.of(membersPlan(run));
            if (checked.failure() != null) {
                return result(true, run, start, 0, checked.failure().kind());
            }
        }
        return result(false, most, start, 0, "");
    }

    static Plan membersPlan(int run) {
        Plan plan = Plan.ofMembers(run, STEPS);
        return run % 10 == 0 ? plan.recovering(MEMBER_TICKS) : plan;
    }

    static Run optionsRun(int number) {
        return new Run(number, number % 2 == 1 ? RunPart.OPTIONS : RunPart.SNAPSHOTS, (number + 1) / 2);
    }

    /**
     * Does the runs of {@code raft verify} for options and for snapshots, alternately.
     *
     * @param first the number of a run to do before all others; 0 for none
     */
    public static List<Object> options(int most, int first) {
        long start = System.nanoTime();
        for (int k = first > 0 ? 0 : 1; k <= 2 * most; k++) {
            Run run = optionsRun(k == 0 ? first : k);
            CheckedRun checked = CheckedRun.of(run.plan());
            if (checked.failure() != null) {
                String how = run.part().label() + ": " + checked.failure().kind();
                return result(true, run.number(), start, 0, how);
            }
        }
        return result(false, 2L * most, start, 0, "");
    }

    /** Explores all schedules within each of the bounds, with at most {@code states} states for each. */
    public static List<Object> explore(int states) {
        long start = System.nanoTime();
        long seen = 0;
        for (Bounds bounds : BOUNDS) {
            Exploration found = new Explorer(bounds).run(states, (s, t) -> {});
            seen += found.states();
            String violation = found.violation();
            if (violation != null) {
                return result(true, seen, start, found.schedule().size(), violation);
            }
        }
        return result(false, seen, start, 0, "");
    }

    /**
     * Checks timers and progress, in runs driven only by ticks, runs of isolated nodes, and random runs after which all
     * faults end. Neither safety properties nor the spec are checked.
     */
    public static List<Object> ticks(int runs) {
        long start = System.nanoTime();
        for (int k = 1; k <= runs; k++) {
            String found = k == 1 ? timingFailure(RunPart.ALONE.plan(k)) : "";
            found = found.isEmpty() ? timingFailure(RunPart.TICKS.plan(k)) : found;
            found = found.isEmpty() ? timingFailure(Plan.of(k, STEPS).recovering(TICKS)) : found;
            if (!found.isEmpty()) {
                return result(true, k, start, 0, found);
            }
        }
        return result(false, runs, start, 0, "");
    }

    /** The property about timers or progress that a run breaks; empty if it breaks none. */
    private static String timingFailure(Plan plan) {
        SafetyViolation failure = plan.run(
                        new Simulation(plan.setup(), TraceSink.NONE, StepChecker.NONE, new TimerChecker(plan.setup())))
                .failure();
        return failure != null && failure.property().isAboutTime()
                ? failure.property().label()
                : "";
    }

    /** Does the runs of {@code raft verify} with all its checks, at most {@code most} runs of each part. */
    public static List<Object> verify(int most, int first) {
        long start = System.nanoTime();
        List<Run> runs = runs(most, first);
        for (Run run : runs) {
            CheckedRun checked = CheckedRun.of(run.plan());
            if (checked.failure() != null) {
                String how = run.part().label() + ": " + checked.failure().kind();
                return result(true, run.number(), start, 0, how);
            }
        }
        return result(false, runs.size(), start, 0, "");
    }

    /** Does the same runs in two processes with the planted core, and compares their events. */
    public static List<Object> processes(String classPath) throws IOException, InterruptedException {
        long start = System.nanoTime();
        List<Long> differing = CrossProcessCheck.differing(1, CrossProcessCheck.RUNS, classPath);
        long first = differing.isEmpty() ? CrossProcessCheck.RUNS : differing.get(0);
        return result(!differing.isEmpty(), first, start, 0, "different events in another process");
    }

    /** Checks the core as a port, in process, as {@code raft conform} does. */
    public static List<Object> conform(int runs) throws InterruptedException {
        long start = System.nanoTime();
        int first = PortDetectors.firstFailingRun(runs);
        return result(first > 0, first > 0 ? first : runs, start, 0, "");
    }

    /** Runs the test vectors for ports with the core as a port. */
    public static List<Object> vectors() throws IOException, ProtocolException, InterruptedException {
        long start = System.nanoTime();
        int failing = PortDetectors.failingVectors();
        return result(failing > 0, failing, start, 0, "");
    }
}
