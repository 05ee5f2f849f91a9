package dev.checkedraft.conform;

import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.search.Minimizer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Shortens the schedule of a failed run, while the failure stays the same. */
final class Shrinker {
    /** Carries out a schedule. */
    interface Runner {
        RunResult run(LinkedSchedule schedule) throws InterruptedException;
    }

    /** Idle ticks are removed in at most this many parts. */
    private static final int MOST_PARTS = 16;

    private final Runner runner;
    private final Failure failure;
    private final long end;
    private RunResult best;

    /**
     * Prepares the search.
     *
     * @param failing a run that failed with {@code failure}
     * @param budget the time after which the best result so far is returned
     */
    Shrinker(Runner runner, RunResult failing, Failure failure, Duration budget) {
        this.runner = runner;
        this.best = failing;
        this.failure = failure;
        this.end = System.nanoTime() + budget.toNanos();
    }

    /** Returns the shortest failing run found. */
    RunResult shrink() throws InterruptedException {
        if (best.counts().protocol == PortCapabilities.PROTOCOL) {
            removeIdleTicks();
        }
        Minimizer.minimize(
                best.schedule(),
                this::failing,
                () -> isOver() || Thread.currentThread().isInterrupted());
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return best;
    }

    /**
     * Removes ticks in which nothing happened, as many at a time as possible. Some must stay, since an existing
     * implementation may depend on them: its followers may refuse to vote until they have not heard from a leader for
     * a while.
     */
    private void removeIdleTicks() {
        for (int parts = 1; parts <= MOST_PARTS && !isOver(); parts *= 2) {
            List<Integer> idle = best.steps().stream()
                    .filter(item -> item.timeless() == null)
                    .map(Item::id)
                    .toList();
            int size = idle.size() / parts + 1;
            for (int end = idle.size(); end > 0 && !isOver(); end -= size) {
                Set<Integer> gone = Set.copyOf(idle.subList(Math.max(0, end - size), end));
                failing(best.schedule()
                        .with(best.steps().stream()
                                .filter(item -> !gone.contains(item.id()))
                                .toList()));
            }
        }
    }

    /** Whether the time limit was reached, so that there may be a shorter schedule. */
    boolean isOver() {
        return System.nanoTime() > end;
    }

    private @Nullable LinkedSchedule failing(LinkedSchedule candidate) {
        try {
            RunResult result = runner.run(candidate);
            Failure found = result.failure();
            if (found == null || !found.isLike(failure)) {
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
