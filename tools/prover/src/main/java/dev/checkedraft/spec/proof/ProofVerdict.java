package dev.checkedraft.spec.proof;

/**
 * The solver's verdict on an obligation.
 *
 * @param seconds the time taken
 * @param effort the effort in the solver's resource units, which varies slightly between runs
 * @param reason why it is not proved, in the solver's words; empty if it is
 */
public record ProofVerdict(Obligation obligation, Result result, double seconds, long effort, String reason) {
    public enum Result {
        /** The claim is proved. */
        PROVED,
        /** An earlier run proved the same query; see {@link ProofCache}. */
        REUSED,
        /** The solver exhausted its triggers without a proof. The claim may be false. */
        OPEN,
        /** The solver reached its limit. */
        LIMIT,
        /** A path's assumptions are contradictory, so any claim about the path would be vacuously provable. */
        CONTRADICTION
    }

    public boolean isProved() {
        return result == Result.PROVED || isReused();
    }

    public boolean isReused() {
        return result == Result.REUSED;
    }
}
