package dev.checkedraft.safety;

/** Checks the state of a cluster after every step. */
public interface StepChecker {
    /** Checks nothing. */
    StepChecker NONE = (step, seen) -> {};

    /**
     * Checks a node's new state.
     *
     * @param step the number of the schedule's decision that led to this state
     * @throws SafetyViolation if a property no longer holds; the checker must not be used after that
     */
    void check(long step, Observation seen);

    /** Records that a node has restarted on a new, empty disk. Called instead of {@link #check} for that restart. */
    default void loseDisk(int node) {}
}
