package dev.checkedraft.drive;

import dev.checkedraft.schedule.LinkedSchedule.Item;
import java.util.List;

/** Chooses the steps of a run. */
@FunctionalInterface
public interface Scheduler {
    /** Carries out all steps of the run. */
    void decide(ClusterRun run);

    /** Follows a list of steps. */
    static Scheduler of(List<Item> steps) {
        return run -> steps.forEach(run::carryOut);
    }
}
