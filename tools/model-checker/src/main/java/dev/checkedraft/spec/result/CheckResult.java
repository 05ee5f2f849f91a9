package dev.checkedraft.spec.result;

import java.nio.file.Path;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of a run of TLC. The counts are the last ones that TLC reported; they are final if the run completed.
 *
 * @param outcome the outcome
 * @param generated the number of states generated, including duplicates; 0 if there were none
 * @param distinct the number of distinct states; -1 in a simulation
 * @param queue the number of states not yet expanded; 0 after an exhaustive search
 * @param depth the number of states in the longest of all shortest behaviors; -1 in a simulation
 * @param seconds the time from the start of the JVM to its end
 * @param counterexample the behavior that violates the property, or that leads to a distributed worker's error; null if
 *     TLC printed none, or only a part
 * @param runToError the behavior up to the state in which TLC could not evaluate an expression; null unless the outcome
 *     is such a failure
 * @param checkpoint the directory from which a later run can continue; null if TLC finished or wrote no checkpoint
 * @param warnings TLC's warnings, one line each
 */
public record CheckResult(
        CheckOutcome outcome,
        long generated,
        long distinct,
        long queue,
        int depth,
        double seconds,
        @Nullable Counterexample counterexample,
        @Nullable Counterexample runToError,
        @Nullable Path checkpoint,
        List<String> warnings) {

    public CheckResult withoutCheckpoint() {
        return new CheckResult(
                outcome, generated, distinct, queue, depth, seconds, counterexample, runToError, null, warnings);
    }

    public CheckResult with(CheckOutcome newOutcome, @Nullable Counterexample newCounterexample) {
        return new CheckResult(
                newOutcome,
                generated,
                distinct,
                queue,
                depth,
                seconds,
                newCounterexample,
                runToError,
                checkpoint,
                warnings);
    }
}
