package dev.checkedraft.drive;

/** Generates the workload and faults of a run, one decision at a time. */
@FunctionalInterface
public interface Scheduler {
    /** Chooses and executes all steps of the run. */
    void decide(ClusterRun run);
}
