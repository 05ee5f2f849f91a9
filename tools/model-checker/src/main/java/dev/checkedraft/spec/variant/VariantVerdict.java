package dev.checkedraft.spec.variant;

import dev.checkedraft.spec.evaluation.FailingPart;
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
 * @param failure the details of a violated property; null if there is none
 */
public record VariantVerdict(
        Kind kind,
        String property,
        @Nullable Counterexample run,
        List<String> summary,
        int steps,
        @Nullable Failure failure) {

    /**
     * How a property fails at the end of a run.
     *
     * @param constants the run's constants, as in {@code Server = {s1, s2}}
     * @param part the subformula that is false or undefined; null if it is unknown
     */
    public record Failure(String constants, @Nullable FailingPart part) {}

    public VariantVerdict(Kind kind, String property, @Nullable Counterexample run, List<String> summary, int steps) {
        this(kind, property, run, summary, steps, null);
    }

    public enum Kind {
        /** A safety property of the paper, or a property that the user added, is violated. */
        VIOLATED,
        /** No safety property is violated, but an action cannot be evaluated in a reachable state. */
        INVALID,
        /** No safety property is violated, but a lemma fails, or a property or new action was not checked. */
        UNDECIDED,
        NO_VIOLATION
    }

    /** The first line of a summary that goes on with the reasons why safety is undecided. */
    public static final String UNDECIDED = "Safety is undecided. No run broke a safety property, but:";

    /** This verdict without a violation, made undecided for a reason. */
    public VariantVerdict withDoubt(String reason) {
        Stream<String> lines = Stream.concat(
                Stream.of(UNDECIDED, "  " + reason), summary.stream().skip(1));
        return new VariantVerdict(Kind.UNDECIDED, property, run, lines.toList(), steps);
    }

    /** This verdict with one more line at the end of its summary. */
    public VariantVerdict withLine(String line) {
        return new VariantVerdict(
                kind,
                property,
                run,
                Stream.concat(summary.stream(), Stream.of(line)).toList(),
                steps,
                failure);
    }

    /** The run, if there is one, and then the summary. */
    public List<String> lines() {
        return run == null
                ? summary
                : Stream.concat(run.format().lines(), summary.stream()).toList();
    }
}
