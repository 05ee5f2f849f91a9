package dev.checkedraft.drive;

/** Chooses the steps of a run. */
@FunctionalInterface
public interface Scheduler {
    /** Carries out all steps of the run. */
    void decide(ClusterRun run);
}
