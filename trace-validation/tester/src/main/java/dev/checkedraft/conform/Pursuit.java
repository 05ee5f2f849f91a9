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

/** Searches for the harm of certain findings. Unlike {@link HarmSearch#search}, it goes on after the harm of another bug. */
final class Pursuit {
    /** Makes the schedule of a finding short. */
    interface Shortening {
        FailedRun of(FailedRun failed) throws InterruptedException;
    }

    private final TestCluster cluster;
    private final HarmSearch search;
    private final List<FailedRun> findings;
    private final long end;

    /** The grades and names of the worse findings that do not follow from the given ones. */
    private final Set<String> unrelated = new TreeSet<>();

    /**
     * @param findings not empty, and the worst first, which has a grade
     * @param budget in the units of {@link TestCluster#cost}
     */
    Pursuit(TestCluster cluster, ConformOptions options, List<FailedRun> findings, long budget) {
        this.cluster = cluster;
        this.search = new HarmSearch(cluster, options);
        this.findings = findings;
        this.end = cluster.cost() + budget;
        for (FailedRun failed : findings) {
            search.mayContinue(failed.result(), failed.failure());
        }
    }

    int runs() {
        return search.runs();
    }

    Set<String> unrelated() {
        return unrelated;
    }

    /**
     * Searches until each finding has led to a loss. Returns a loss for each new cause, and any other finding that is
     * worse than all before it.
     *
     * @param listener receives each of them at once
     */
    List<FailedRun> all(Consumer<FailedRun> listener) throws InterruptedException {
        Set<String> open = new HashSet<>(names(Grade.DEVIATES));
        open.addAll(names(Grade.UNSAFE));
        Set<String> kinds = new HashSet<>();
        for (FailedRun failed : findings) {
            if (isLoss(failed)) {
                kinds.add(new Account(failed).kind());
                close(failed, open);
            }
        }
        List<FailedRun> found = new ArrayList<>();
        FailedRun worst = findings.get(0);
        while (cluster.cost() < end && !(isLoss(worst) && open.isEmpty())) {
            FailedRun next = next();
            if (next != null && (isLoss(next) ? kinds.add(new Account(next).kind()) : isWorse(next, worst))) {
                listener.accept(next);
                found.removeIf(milder -> !isLoss(milder));
                found.add(next);
                worst = isLoss(worst) ? worst : next;
                close(next, open);
            }
        }
        return found;
    }

    /** The findings that have led to a loss get no further runs of their own. */
    private void close(FailedRun failed, Set<String> open) throws InterruptedException {
        if (isLoss(failed)) {
            List<String> shown = new Account(withSteps(failed)).namesOfMilder();
            open.removeAll(shown);
            search.continueOnly(name -> !shown.contains(name));
        }
    }

    /**
     * Searches for the worst harm that follows from the findings, which are those of one schedule. Returns it with a short
     * schedule; null if nothing is worse than they are.
     */
    @Nullable
    FailedRun ofSchedule(Shortening shortening) throws InterruptedException {
        // Many bugs break the same rule, so a deviation tells best which bug a run has.
        Set<String> names = names(Grade.DEVIATES).isEmpty() ? names(Grade.UNSAFE) : names(Grade.DEVIATES);
        search.continueOnly(names::contains);
        Set<String> refuted = new HashSet<>();
        FailedRun best = null;
        while (cluster.cost() < end && (best == null || !isLoss(best))) {
            FailedRun next = next();
            if (next == null || !isWorse(next, best == null ? findings.get(0) : best)) {
                continue;
            }
            // A long run may only have the finding by chance. A short schedule has nothing that its harm does not need.
            String kind = new Account(next).kind();
            FailedRun shortest =
                    !refuted.contains(kind) && follows(withSteps(next), names) ? shortening.of(next) : null;
            if (shortest != null && follows(shortest, names)) {
                best = shortest;
            } else {
                refuted.addAll(shortest == null ? Set.of() : Set.of(kind));
                unrelated.add(gradeOf(next).label() + ": " + next.failure().name());
            }
        }
        return best;
    }

    /** A schedule that only stalls, or in which a server dies, has no finding from which harm could follow. */
    private static boolean follows(FailedRun harm, Set<String> names) {
        return names.isEmpty() || new Account(harm).followsFrom(names);
    }

    /** Makes a run, and returns its worst finding; null if it has none with a grade. */
    private @Nullable FailedRun next() throws InterruptedException {
        RunResult result = search.sharedRun();
        Failure failure = result.failure();
        return failure == null || failure.grade() == null
                ? null
                : new FailedRun(findings.get(0).run(), failure, result.upTo(failure));
    }

    /** Repeats a run with the check of steps, which shows its deviations. Returns it unchanged if it ends otherwise. */
    private FailedRun withSteps(FailedRun failed) throws InterruptedException {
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
