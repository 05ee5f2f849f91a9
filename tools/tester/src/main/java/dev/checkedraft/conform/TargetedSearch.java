package dev.checkedraft.conform;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Searches for the safety violations that specific findings can cause, for {@code --go-on} and after a replay. Unlike
 * {@link ViolationSearch#search}, it continues when it finds a violation that an unrelated bug causes.
 */
final class TargetedSearch {
    interface ScheduleShrinker {
        FailedRun shrink(FailedRun failed) throws InterruptedException;
    }

    private final TestCluster cluster;
    private final ViolationSearch search;
    private final List<FailedRun> findings;
    private final long budget;
    private final long costLimit;

    /** The grades and names of the worse findings that the search came across, but that have other causes. */
    private final Set<String> unrelated = new TreeSet<>();

    /**
     * @param findings the findings to search from, worst first; there must be one, and the first must have a grade
     * @param budget in units of {@link TestCluster#cost}
     * @param progress receives a line about the progress of a long search
     */
    TargetedSearch(TestCluster cluster, List<FailedRun> findings, long budget, Consumer<String> progress) {
        this.budget = budget;
        this.cluster = cluster;
        this.search = new ViolationSearch(cluster, progress);
        this.findings = findings;
        this.costLimit = cluster.cost() + budget;
        for (FailedRun failed : findings) {
            search.addPrefix(failed.result(), failed.failure());
        }
    }

    int runs() {
        return search.runs();
    }

    Set<String> unrelated() {
        return unrelated;
    }

    /**
     * Searches until every finding has led to data loss, or the budget is spent. Returns one data loss per new root
     * cause, or else the worst new finding.
     *
     * @param listener receives each result as it is found
     */
    List<FailedRun> searchAll(Consumer<FailedRun> listener) throws InterruptedException {
        Set<String> unresolved = new HashSet<>(namesOf(Grade.DEVIATES));
        unresolved.addAll(namesOf(Grade.UNSAFE));
        Set<String> bugKeys = new HashSet<>();
        for (FailedRun failed : findings) {
            if (isLoss(failed)) {
                bugKeys.add(new Diagnosis(failed).bugKey());
                markResolved(failed, unresolved);
            }
        }
        List<FailedRun> results = new ArrayList<>();
        FailedRun worst = findings.get(0);
        while (!(isLoss(worst) && unresolved.isEmpty()) && search.hasBudgetLeft(budget, costLimit)) {
            FailedRun next = runOnce();
            if (next != null && (isLoss(next) ? bugKeys.add(new Diagnosis(next).bugKey()) : isWorse(next, worst))) {
                listener.accept(next);
                results.removeIf(milder -> !isLoss(milder));
                results.add(next);
                worst = isLoss(worst) ? worst : next;
                markResolved(next, unresolved);
            }
        }
        return results;
    }

    /** If {@code failed} is a data loss, stops searching from the findings that led to it. */
    private void markResolved(FailedRun failed, Set<String> unresolved) throws InterruptedException {
        if (isLoss(failed)) {
            List<String> explained = new Diagnosis(withSpecCheck(failed)).relatedNames();
            unresolved.removeAll(explained);
            search.restrictTo(name -> !explained.contains(name));
        }
    }

    /** Returns the worst violation that the given findings cause, shrunk; null if none is worse than they are. */
    @Nullable
    FailedRun searchFromSchedule(ScheduleShrinker shrinker) throws InterruptedException {
        // Target the deviations if there are any: they identify a bug best, since many bugs break the same rule.
        Set<String> names = namesOf(Grade.DEVIATES).isEmpty() ? namesOf(Grade.UNSAFE) : namesOf(Grade.DEVIATES);
        search.restrictTo(names::contains);
        Set<String> unrelatedBugKeys = new HashSet<>();
        FailedRun best = null;
        while ((best == null || !isLoss(best)) && search.hasBudgetLeft(budget, costLimit)) {
            FailedRun next = runOnce();
            if (next == null || !isWorse(next, best == null ? findings.get(0) : best)) {
                continue;
            }
            // A long run may contain a targeted finding by coincidence, so check the link again after shrinking.
            String bugKey = new Diagnosis(next).bugKey();
            FailedRun shortest = !unrelatedBugKeys.contains(bugKey) && followsFrom(withSpecCheck(next), names)
                    ? shrinker.shrink(next)
                    : null;
            if (shortest != null && followsFrom(shortest, names)) {
                best = shortest;
            } else {
                if (shortest != null) {
                    unrelatedBugKeys.add(bugKey); // so that this bug is not shrunk again
                }
                unrelated.add(gradeOf(next).label() + ": " + next.failure().name());
            }
        }
        return best;
    }

    /** Whether a violation follows from a named finding. True without names, as after a stall or a process death. */
    private static boolean followsFrom(FailedRun violation, Set<String> names) {
        return names.isEmpty() || new Diagnosis(violation).followsFrom(names);
    }

    /** Executes one run and returns its worst graded finding; null if it has none. */
    private @Nullable FailedRun runOnce() throws InterruptedException {
        RunResult result = search.balancedRun();
        Failure failure = result.failure();
        return failure == null || failure.grade() == null
                ? null
                : new FailedRun(findings.get(0).run(), failure, result.upTo(failure));
    }

    /** Replays a run with trace validation to find its deviations. Returns the original if it does not reproduce. */
    private FailedRun withSpecCheck(FailedRun failed) throws InterruptedException {
        Failure failure = failed.failure();
        RunResult replayed =
                cluster.replayUntil(failure::isSameFinding, failed.result().schedule(), false, true);
        return replayed.findings().all().stream()
                .filter(failure::isSameFinding)
                .findFirst()
                .map(same -> new FailedRun(failed.run(), same, replayed.upTo(same)))
                .orElse(failed);
    }

    private Set<String> namesOf(Grade grade) {
        Set<String> names = new HashSet<>();
        findings.stream()
                .filter(failed -> failed.failure().grade() == grade)
                .forEach(failed -> names.add(failed.failure().name()));
        return names;
    }

    private static Grade gradeOf(FailedRun failed) {
        return Objects.requireNonNullElse(failed.failure().grade(), Grade.DEVIATES);
    }

    private static boolean isWorse(FailedRun one, FailedRun other) {
        return !gradeOf(other).isAtLeast(gradeOf(one));
    }

    private static boolean isLoss(FailedRun failed) {
        return failed.failure().isAtLeast(Grade.LOSES_DATA);
    }
}
