package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.result.Counterexample;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of {@code check hunt} or {@code check bounded} for an edited spec.
 *
 * @param property the property or lemma that {@code run} violates; empty if there is none
 * @param run a shrunk run that shows the first finding
 * @param summary the verdict and its reasons in words
 * @param steps the number of random steps, or of states for {@code bounded}
 */
public record VariantVerdict(
        Kind kind, String property, @Nullable Counterexample run, List<String> summary, int steps) {
    public enum Kind {
        /** A safety property of the paper, or a property that the user added, is violated. */
        VIOLATED,
        /** No safety property is violated, but an action cannot be evaluated in a reachable state. */
        INVALID,
        /** No safety property is violated, but a lemma fails, or a property or new action was not checked. */
        UNDECIDED,
        NO_VIOLATION
    }

    /** The run, if there is one, and then the summary. */
    public List<String> lines() {
        return run == null
                ? summary
                : Stream.concat(run.format().lines(), summary.stream()).toList();
    }
}
