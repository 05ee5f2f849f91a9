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
 * Searches for the safety violations that specific findings can cause. Unlike {@link ViolationSearch#search}, it
 * continues after a violation from an unrelated bug.
 */
final class TargetedSearch {
    interface ScheduleShrinker {
        FailedRun shrink(FailedRun failed) throws InterruptedException;
    }

    private final TestCluster cluster;
    private final ViolationSearch search;
    private final List<FailedRun> findings;
    private final long costLimit;

    /** The grades and names of the worse findings that do not follow from the given ones. */
    private final Set<String> unrelated = new TreeSet<>();

    /**
     * @param findings non-empty and worst first; the first must have a grade
     * @param budget in units of {@link TestCluster#cost}
     */
    TargetedSearch(TestCluster cluster, ConformOptions options, List<FailedRun> findings, long budget) {
        this.cluster = cluster;
        this.search = new ViolationSearch(cluster, options);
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
     * Searches until every finding has led to data loss. Returns one loss per new root cause, or else the worst new
     * finding.
     *
     * @param listener receives each result as it is found
     */
    List<FailedRun> searchAll(Consumer<FailedRun> listener) throws InterruptedException {
        Set<String> unresolved = new HashSet<>(names(Grade.DEVIATES));
        unresolved.addAll(names(Grade.UNSAFE));
        Set<String> bugKeys = new HashSet<>();
        for (FailedRun failed : findings) {
            if (isLoss(failed)) {
                bugKeys.add(new Diagnosis(failed).bugKey());
                markResolved(failed, unresolved);
            }
        }
        List<FailedRun> found = new ArrayList<>();
        FailedRun worst = findings.get(0);
        while (cluster.cost() < costLimit && !(isLoss(worst) && unresolved.isEmpty())) {
            FailedRun next = next();
            if (next != null && (isLoss(next) ? bugKeys.add(new Diagnosis(next).bugKey()) : isWorse(next, worst))) {
                listener.accept(next);
                found.removeIf(milder -> !isLoss(milder));
                found.add(next);
                worst = isLoss(worst) ? worst : next;
                markResolved(next, unresolved);
            }
        }
        return found;
    }

    /** Stops targeting the findings that have led to this data loss. */
    private void markResolved(FailedRun failed, Set<String> unresolved) throws InterruptedException {
        if (isLoss(failed)) {
            List<String> shown = new Diagnosis(withSpecCheck(failed)).relatedNames();
            unresolved.removeAll(shown);
            search.restrictTo(name -> !shown.contains(name));
        }
    }

    /** Returns the worst violation caused by one schedule's findings, shrunk; null if none is worse than they are. */
    @Nullable
    FailedRun searchFromSchedule(ScheduleShrinker shrinker) throws InterruptedException {
        // Many bugs break the same rule, so a deviation identifies the bug best.
        Set<String> names = names(Grade.DEVIATES).isEmpty() ? names(Grade.UNSAFE) : names(Grade.DEVIATES);
        search.restrictTo(names::contains);
        Set<String> refuted = new HashSet<>();
        FailedRun best = null;
        while (cluster.cost() < costLimit && (best == null || !isLoss(best))) {
            FailedRun next = next();
            if (next == null || !isWorse(next, best == null ? findings.get(0) : best)) {
                continue;
            }
            // A long run may contain the finding by coincidence. After shrinking, only relevant steps remain.
            String bugKey = new Diagnosis(next).bugKey();
            FailedRun shortest =
                    !refuted.contains(bugKey) && follows(withSpecCheck(next), names) ? shrinker.shrink(next) : null;
            if (shortest != null && follows(shortest, names)) {
                best = shortest;
            } else {
                refuted.addAll(shortest == null ? Set.of() : Set.of(bugKey));
                unrelated.add(gradeOf(next).label() + ": " + next.failure().name());
            }
        }
        return best;
    }

    /** A stall or a process death gives no finding name to match, so any violation counts. */
    private static boolean follows(FailedRun violation, Set<String> names) {
        return names.isEmpty() || new Diagnosis(violation).followsFrom(names);
    }

    /** Executes one run and returns its worst graded finding; null if it has none. */
    private @Nullable FailedRun next() throws InterruptedException {
        RunResult result = search.balancedRun();
        Failure failure = result.failure();
        return failure == null || failure.grade() == null
                ? null
                : new FailedRun(findings.get(0).run(), failure, result.upTo(failure));
    }

    /** Replays a run with trace validation to find its deviations. Returns the original if it does not reproduce. */
    private FailedRun withSpecCheck(FailedRun failed) throws InterruptedException {
        Failure failure = failed.failure();
        RunResult again =
                cluster.replayUntil(failure::isSameFinding, failed.result().schedule(), false, true);
        return again.findings().all().stream()
                .filter(failure::isSameFinding)
                .findFirst()
                .map(same -> new FailedRun(failed.run(), same, again.upTo(same)))
                .orElse(failed);
    }

    private Set<String> names(Grade grade) {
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
