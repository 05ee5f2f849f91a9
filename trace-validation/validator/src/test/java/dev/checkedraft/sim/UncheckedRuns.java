package dev.checkedraft.sim;

import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.TraceSink;

/** Runs schedules without safety checks, so that only the validation of their traces can find a bug. */
public final class UncheckedRuns {
    private UncheckedRuns() {}

    /** Runs a plan to its end, or until the core throws an exception. */
    public static RunOutcome run(Plan plan, TraceSink sink) {
        return plan.run(new Simulation(plan.setup(), sink, StepChecker.NONE));
    }

    /** Runs a schedule to its end, or until the core throws an exception. */
    public static RunOutcome run(Schedule schedule, TraceSink sink) {
        return run(schedule, new Simulation(schedule.setup(), sink, StepChecker.NONE));
    }

    /** Runs a schedule on a cluster that has never run. */
    public static RunOutcome run(Schedule schedule, Simulation cluster) {
        return RunOutcome.run(schedule, cluster);
    }
}
