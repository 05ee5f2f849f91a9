package dev.checkedraft.safety.rules;

import java.util.Collection;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides which findings fail a run, by applying {@code --known} and {@code --fail-on}. Used for traces, message logs and
 * tests.
 *
 * @param known the names of the findings that the user accepts
 * @param failOn findings with a milder grade are accepted, too
 */
public record Acceptance(Set<String> known, Grade failOn) {
    /** Accepts no finding. */
    public static final Acceptance NOTHING = new Acceptance(Set.of(), Grade.DEVIATES);

    /** A finding of any check. */
    public interface Graded {
        String name();

        /** The finding's grade. Null if the implementation could not be judged, which fails whatever {@code --fail-on} says. */
        @Nullable
        Grade grade();

        /** Whether one of these names, such as those given to {@code --known}, refers to this finding. */
        default boolean isAmong(Set<String> names) {
            return names.contains(name());
        }
    }

    public enum Outcome {
        PASSED,
        UNDECIDED,
        FAILED
    }

    public Acceptance {
        known = Set.copyOf(known);
    }

    public boolean fails(Graded finding) {
        return !finding.isAmong(known) && failsAt(finding.grade());
    }

    /** Whether a finding of this grade fails, unless it is known. */
    public boolean failsAt(@Nullable Grade grade) {
        return grade == null || grade.isAtLeast(failOn);
    }

    /**
     * The outcome of a run with these findings.
     *
     * @param isInDoubt whether a skipped check could hide a safety violation. Such a run never passes
     */
    public Outcome outcome(Collection<? extends Graded> findings, boolean isInDoubt) {
        if (findings.stream().anyMatch(this::fails)) {
            return Outcome.FAILED;
        }
        return isInDoubt ? Outcome.UNDECIDED : Outcome.PASSED;
    }
}
