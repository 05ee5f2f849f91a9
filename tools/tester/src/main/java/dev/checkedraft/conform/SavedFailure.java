package dev.checkedraft.conform;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.SavedFinding;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The findings that a schedule was saved for. Decides whether a finding in another run shows the same bug, since an
 * implementation may have several.
 *
 * @param findings the findings that the schedule names
 */
record SavedFailure(List<SavedFinding> findings) {
    /**
     * The {@code finding} lines for a failure. There are none if a single run cannot show it again.
     *
     * @param related the milder findings that led to the failure
     */
    static List<SavedFinding> findingsToSave(Failure failure, List<Failure> related) {
        if (failure.grade() == null || failure.kind() == Failure.Kind.NOT_DETERMINISTIC) {
            return List.of();
        }
        return Stream.concat(Stream.of(failure), related.stream())
                .flatMap(each -> Stream.ofNullable(each.grade()).map(grade -> line(grade, each.name())))
                .toList();
    }

    static SavedFinding line(Grade grade, String name) {
        return new SavedFinding(grade.label().replace(' ', '-'), name);
    }

    /** Whether any of the saved findings would fail a test. */
    boolean wouldFail(Acceptance acceptance) {
        return findings.stream()
                .anyMatch(saved -> !acceptance.known().contains(saved.name()) && acceptance.failsAt(gradeOf(saved)));
    }

    /**
     * Whether a finding has a saved name, and nothing shows that another bug causes it. Many bugs end in the same data
     * loss, so the milder findings that lead there must not differ. For example:
     *
     * <ol>
     *   <li>A schedule is saved for {@code DifferentValues} after {@code VoteRule}, and the double vote is fixed.
     *   <li>Another run has {@code DifferentValues} after {@code CommitRule}, which is another bug.
     * </ol>
     */
    boolean isShownBy(FailedRun failed) {
        Set<String> names = findings.stream().map(SavedFinding::name).collect(Collectors.toSet());
        if (!failed.failure().isAmong(names)) {
            return false;
        }
        List<Failure> related = new Diagnosis(failed).unknownRelated();
        return Stream.of(Grade.UNSAFE, Grade.DEVIATES)
                .filter(grade -> grade != failed.failure().grade())
                .filter(grade -> findings.stream().anyMatch(saved -> gradeOf(saved) == grade))
                .map(grade ->
                        related.stream().filter(other -> other.grade() == grade).toList())
                .allMatch(causes -> causes.isEmpty() || causes.stream().anyMatch(cause -> cause.isAmong(names)));
    }

    /**
     * Whether a finding that {@linkplain #isShownBy shows the bug} is a deviation, although the saved run went on to break
     * a safety rule. Such a name says little: a double vote and a vote for an outdated log both deviate in {@code votedFor}.
     */
    boolean isAmbiguous(Failure failure) {
        return failure.grade() == Grade.DEVIATES && findings.stream().anyMatch(saved -> gradeOf(saved) == Grade.UNSAFE);
    }

    private static Grade gradeOf(SavedFinding saved) {
        return Grade.named(saved.grade());
    }
}
