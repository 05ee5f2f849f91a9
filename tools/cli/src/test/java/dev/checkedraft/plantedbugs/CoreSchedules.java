package dev.checkedraft.plantedbugs;

import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.Minimizer;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replays and finds failing schedules. Like {@link Detectors}, it is loaded together with a planted core. */
public final class CoreSchedules {
    /** The most runs for shortening a schedule. */
    private static final int TRIES = 200;

    private CoreSchedules() {}

    /** Whether a schedule violates a property or diverges from the spec. */
    public static boolean fails(String schedule) {
        CheckedRun run = CheckedRun.of(Schedule.parse(schedule));
        return run.failure() != null && !run.failure().kind().equals("undecided");
    }

    /** Finds a failing schedule in the runs for members, options, late messages, or all of verify, and shortens it. */
    public static String search(String kind) {
        CheckedRun failing = runs(kind)
                .filter(run -> run.failure() != null)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no run fails"));
        return Minimizer.minimize(failing.outcome().schedule(), failing::recursIn, TRIES, () -> false)
                .schedule()
                .text();
    }

    private static Stream<CheckedRun> runs(String kind) {
        Stream<Plan> all = Detectors.runs(DetectionRow.RUNS, 0).stream().map(Detectors.Run::plan);
        Stream<Plan> plans = switch (kind) {
            case "members" -> IntStream.rangeClosed(1, DetectionRow.RUNS).mapToObj(Detectors::membersPlan);
            case "options" ->
                IntStream.rangeClosed(1, 2 * DetectionRow.RUNS)
                        .mapToObj(run -> Detectors.optionsRun(run).plan());
            case "late" ->
                Stream.concat(IntStream.rangeClosed(1, DetectionRow.RUNS).mapToObj(RunPart.PEERS::plan), all);
            default -> all;
        };
        return plans.map(CheckedRun::of);
    }
}
