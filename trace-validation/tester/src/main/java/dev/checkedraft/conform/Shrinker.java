package dev.checkedraft.conform;

import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.sim.search.Minimizer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Shrinks the schedule of a failed run while preserving its failure. */
final class Shrinker {
    /** Executes a schedule. */
    private interface Runner {
        RunResult run(LinkedSchedule schedule) throws InterruptedException;
    }

    /** Idle ticks are split into at most this many chunks for removal. */
    private static final int MAX_PARTS = 16;

    /** Report notes on the shrinking. */
    final List<String> notes = new ArrayList<>();

    private final TestCluster cluster;
    private final RunResult original;
    private final Failure failure;
    private final long budget;

    /** The shortest failing run of the current search, and the cost at which that search ends. */
    private RunResult best;

    private long costLimit = 0;

    /** @param budget the {@linkplain TestCluster#cost cost} after which a search returns its best result so far */
    Shrinker(TestCluster cluster, FailureLog.FailedRun failed, long budget) {
        this.cluster = cluster;
        this.original = failed.result();
        this.failure = failed.failure();
        this.budget = budget;
        this.best = original;
    }

    /** Returns the shortest failing run found. */
    RunResult shrink() throws InterruptedException {
        RunResult shortest = original;
        if (failure.kind() == Failure.Kind.NOT_DETERMINISTIC) {
            shortest = search(original, schedule -> {
                RunResult first = cluster.replay(schedule, false);
                return first.failure() == null ? cluster.repeat(first, false) : first;
            });
        } else if (failure.step() > 0) {
            shortest = searchAndConfirm();
        }
        int before = original.steps().size();
        int after = shortest.steps().size();
        if (before > after) {
            notes.add("The run failed at step " + before + "; its schedule was shrunk to " + after
                    + (after == 1 ? " step." : " steps."));
        }
        return shortest;
    }

    /**
     * For speed, the search reuses processes. The result must then also fail in new processes, since replays use those.
     * If the implementation makes random choices, each schedule is tried several times.
     */
    private RunResult searchAndConfirm() throws InterruptedException {
        boolean isFlaky = false;
        for (int k = 1; k < cluster.tries() && !isFlaky; k++) {
            isFlaky = !fails(replay(original.schedule(), false));
        }
        int tries = isFlaky ? cluster.tries() : 1;
        RunResult shortest = search(original, schedule -> replayUntilFailure(schedule, false, tries));
        RunResult confirmed = replayUntilFailure(shortest.schedule(), true, cluster.tries());
        if (fails(confirmed)) {
            if (isFlaky) {
                notes.add("This schedule does not fail every time: the implementation is nondeterministic.");
            }
            return confirmed;
        }
        confirmed = replayUntilFailure(original.schedule(), true, cluster.tries());
        if (fails(confirmed)) {
            notes.clear();
            return search(confirmed, schedule -> replayUntilFailure(schedule, true, tries));
        }
        notes.add("This schedule does not fail in fresh processes: the port carries over state that start must reset"
                + (cluster.tries() == 1 ? "." : ", or the implementation is nondeterministic."));
        return shortest;
    }

    private RunResult replayUntilFailure(LinkedSchedule schedule, boolean fresh, int tries)
            throws InterruptedException {
        RunResult result = replay(schedule, fresh);
        for (int k = 1; k < tries && !fails(result); k++) {
            result = replay(schedule, fresh);
        }
        return result;
    }

    /**
     * Replays a schedule until the same failure occurs. Trace validation runs if the failure depends on it, and in
     * fresh processes, so that the report can show the first deviation.
     */
    private RunResult replay(LinkedSchedule schedule, boolean fresh) throws InterruptedException {
        boolean checksSpec = fresh || !failure.isAtLeast(Grade.UNSAFE);
        RunResult result = cluster.replayUntil(this::isSameFailure, schedule, fresh, checksSpec);
        return result.with(result.findings().all().stream()
                .filter(this::isSameFailure)
                .findFirst()
                .orElse(null));
    }

    private RunResult search(RunResult failing, Runner runner) throws InterruptedException {
        best = failing;
        costLimit = cluster.cost() + budget;
        Minimizer.Trial trial = candidate -> attempt(runner, candidate);
        if (best.counts().isExisting()) {
            removeIdleTicks(trial);
        }
        Minimizer.minimize(
                best.schedule(),
                trial,
                () -> isOverBudget() || Thread.currentThread().isInterrupted());
        if (Thread.interrupted()) {
            throw new InterruptedException();
        } else if (isOverBudget()) {
            notes.add("Shrinking stopped at its limit; raise it with --shorten.");
        }
        return best;
    }

    /**
     * Removes idle ticks in chunks of decreasing size. Some must stay: for example, followers may withhold their votes
     * until they have not heard from a leader for a while.
     */
    private void removeIdleTicks(Minimizer.Trial trial) {
        for (int parts = 1; parts <= MAX_PARTS && !isOverBudget(); parts *= 2) {
            List<Integer> idle = best.steps().stream()
                    .filter(item -> item.timeless() == null)
                    .map(Item::id)
                    .toList();
            int size = idle.size() / parts + 1;
            for (int to = idle.size(); to > 0 && !isOverBudget(); to -= size) {
                Set<Integer> removed = Set.copyOf(idle.subList(Math.max(0, to - size), to));
                List<Item> rest = new ArrayList<>(best.steps());
                rest.removeIf(item -> removed.contains(item.id()));
                trial.failing(best.schedule().with(rest));
            }
        }
    }

    private boolean isOverBudget() {
        return cluster.cost() >= costLimit;
    }

    private boolean fails(RunResult result) {
        Failure found = result.failure();
        return found != null && isSameFailure(found);
    }

    private boolean isSameFailure(Failure found) {
        // One action may have several bugs, which --known distinguishes by name.
        boolean needsName = !cluster.isPort() || failure.isAtLeast(Grade.UNSAFE);
        return found.isSimilarTo(failure) && (!needsName || found.name().equals(failure.name()));
    }

    /** Runs a candidate. If it fails, makes it the best run and returns the steps that applied; otherwise null. */
    private @Nullable LinkedSchedule attempt(Runner runner, LinkedSchedule candidate) {
        if (!cluster.allows(candidate.setup())) {
            return null;
        }
        try {
            RunResult result = runner.run(candidate);
            if (!fails(result)) {
                return null;
            }
            best = result;
            return result.schedule();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }
}
