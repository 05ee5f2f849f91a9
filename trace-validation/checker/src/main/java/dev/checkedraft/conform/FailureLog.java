package dev.checkedraft.conform;

import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects the failed runs of a test. Thread-safe. */
final class FailureLog {
    private static final String FOLLOWS = ", perhaps because of a known failure";

    /** The names of failures that do not count; null if the test ends at the first failure. */
    private final @Nullable Set<String> known;

    /** For each name, its first run and the number of runs that have it. */
    private final Map<String, Found> found = new TreeMap<>();

    /** The first run that failed in another way; null if there is none. */
    private @Nullable FailedRun first = null;

    /** The first run without a verdict; null if there is none. */
    private @Nullable FailedRun undecided = null;

    private int undecidedRuns = 0;

    /** A run that failed. */
    record FailedRun(int run, Failure failure, RunResult result) {}

    private record Found(int run, int count) {
        Found plus(Found other) {
            return new Found(Math.min(run, other.run), count + other.count);
        }
    }

    FailureLog(@Nullable Set<String> known) {
        this.known = known;
    }

    synchronized void add(int run, RunResult result) {
        Set<String> knownDivergences = result.checker().knownDivergences();
        knownDivergences.forEach(name -> found.merge(name, new Found(run, 1), Found::plus));
        Failure failure = result.failure();
        if (failure == null) {
            return;
        } else if (!knownDivergences.isEmpty() && mayFollow(failure.kind())) {
            found.merge(failure.name() + FOLLOWS, new Found(run, 1), Found::plus);
            return;
        }
        FailedRun failed = new FailedRun(run, failure, result);
        if (isUndecidedRun(failure)) {
            undecidedRuns++;
            undecided = earlier(undecided, failed);
            return;
        }
        found.merge(failure.name(), new Found(run, 1), Found::plus);
        if (known == null || !known.contains(failure.name())) {
            first = earlier(first, failed);
        }
    }

    /** Whether a failure of this kind may follow from a divergence before it. */
    private static boolean mayFollow(Failure.Kind kind) {
        return switch (kind) {
            case APPLIED, DIED, MISBEHAVED, STUCK, UNDECIDED -> true;
            default -> false;
        };
    }

    /** Whether only this run is undecided, so that others may still decide. */
    private static boolean isUndecidedRun(Failure failure) {
        return failure.kind() == Failure.Kind.UNDECIDED && failure.step() > 0;
    }

    private static FailedRun earlier(@Nullable FailedRun one, FailedRun other) {
        return one == null || other.run < one.run ? other : one;
    }

    /** Whether the test need not carry out this run. */
    synchronized boolean endsBefore(int run) {
        FailedRun failed = first;
        boolean goesOn =
                known != null && (failed == null || !failed.failure.kind().isOfTheProcess());
        return failed != null && failed.run < run && !goesOn;
    }

    /** The failed run on which the verdict depends; null if there is none. */
    synchronized @Nullable FailedRun decisive() {
        return first == null ? undecided : first;
    }

    /** Names the failures of a single run that do not count. */
    synchronized List<String> knownLines() {
        Set<String> names = known == null ? Set.of() : known;
        return found.keySet().stream()
                .filter(name -> names.contains(name) || name.endsWith(FOLLOWS))
                .map(name -> "found: " + name + (names.contains(name) ? " (known)" : ""))
                .toList();
    }

    /** Describes all failures, if the test goes on after the first, and undecided runs. */
    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>();
        Set<String> names = known;
        if (names != null) {
            found.forEach((name, runs) -> lines.add("found: " + name + ": in " + runs.count
                    + (runs.count == 1 ? " run, " : " runs, first in ") + "run " + runs.run
                    + (names.contains(name) ? " (known)" : "")));
        }
        if (undecidedRuns > 0) {
            lines.add(undecidedRuns + (undecidedRuns == 1 ? " run was" : " runs were")
                    + " undecided, and ended early; the first was run " + (undecided == null ? 0 : undecided.run));
        }
        return lines;
    }
}
