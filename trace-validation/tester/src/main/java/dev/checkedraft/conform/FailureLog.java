package dev.checkedraft.conform;

import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.port.TimeoutStatistics;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects the findings of all runs of a test, and decides when the test has found enough. Thread-safe. */
final class FailureLog {
    private final ConformOptions options;
    private final Acceptance acceptance;

    /** For each name and grade, the first run that has such a finding, and the number of runs. */
    private final Map<String, Occurrences> found = new TreeMap<>();
    /** With {@code --go-on}, the first data loss for each {@linkplain Diagnosis#bugKey bug}. */
    private final Map<String, FailedRun> losses = new TreeMap<>();
    /** The test ends after this run. */
    private int lastRun = Integer.MAX_VALUE;

    private final TimeoutStatistics timeouts = new TimeoutStatistics();
    /** A finding in the statistics of all runs, which has no run or schedule; null if there is none. */
    private @Nullable Failure statistical = null;

    /**
     * A finding together with the run that shows it.
     *
     * @param run the run number; 0 for a replay
     * @param result that run, possibly shrunk
     * @param notes remarks for the report on how it was found
     */
    record FailedRun(int run, Failure failure, RunResult result, List<String> notes) {
        static final Comparator<FailedRun> WORST_FIRST = Comparator.comparing(FailedRun::failure, Failure.WORST_FIRST)
                .thenComparingInt(FailedRun::run)
                .thenComparingInt(failed -> failed.failure().step());

        FailedRun(int run, Failure failure, RunResult result) {
            this(run, failure, result, List.of());
        }

        /** Whether another finding has the same name and grade and, for data loss, the same kind of root cause. */
        boolean isSameBug(FailedRun other) {
            return failure.isSameFinding(other.failure)
                    && (!failure.isAtLeast(Grade.LOSES_DATA)
                            || new Diagnosis(this).bugKey().equals(new Diagnosis(other).bugKey()));
        }

        FailedRun withNote(String note) {
            List<String> all = new ArrayList<>(notes);
            all.add(note);
            return new FailedRun(run, failure, result, all);
        }
    }

    private record Occurrences(FailedRun first, int count) {
        Occurrences plus(Occurrences other) {
            return new Occurrences(other.first.run < first.run ? other.first : first, count + other.count);
        }
    }

    FailureLog(ConformOptions options) {
        this.options = options;
        acceptance = options.acceptance();
    }

    synchronized void add(int run, RunResult result) {
        List<Failure> failures = new ArrayList<>(result.findings().all());
        Failure overall = result.failure();
        if (overall != null && !failures.contains(overall)) {
            failures.add(overall);
        }
        for (Failure failure : failures) {
            FailedRun failed = new FailedRun(run, failure, result.upTo(failure));
            String key = failure.name() + (isUndecidedRun(failure) ? " run" : " " + failure.grade());
            found.merge(key, new Occurrences(failed, 1), Occurrences::plus);
            if (options.known() != null && failure.isAtLeast(Grade.LOSES_DATA)) {
                losses.merge(new Diagnosis(failed).bugKey(), failed, (old, now) -> now.run < old.run ? now : old);
            }
            if (endsTest(failure)) {
                lastRun = Math.min(lastRun, run);
            }
        }
    }

    synchronized void addTimeouts(RunResult result) {
        timeouts.add(result.counts().timeouts);
        String problem = timeouts.problem();
        if (problem != null && statistical == null) {
            statistical =
                    new Failure(Failure.Kind.CLOCK, 0, problem, List.of()).named(TimeoutStatistics.FIXED_TIMEOUTS);
        }
    }

    /** Null if there is no such finding, or it is known. */
    synchronized @Nullable Failure statisticalFinding() {
        return statistical == null || isKnown(statistical) ? null : statistical;
    }

    /** The worst graded finding of the earliest failing run before this one; null if there is none. */
    synchronized @Nullable FailedRun firstBefore(int run) {
        return findings().stream()
                .filter(failed -> failed.run < run && failed.failure.grade() != null)
                .min(Comparator.comparingInt(FailedRun::run).thenComparing(FailedRun.WORST_FIRST))
                .orElse(null);
    }

    /** Whether no finding so far fails the test. */
    synchronized boolean passes() {
        return findings().stream().noneMatch(failed -> acceptance.fails(failed.failure));
    }

    private boolean endsTest(Failure failure) {

        boolean isFatal = failure.kind().isOfTheProcess() && failure.kind() != Failure.Kind.DIED;
        // An accepted finding never ends the test, which would then pass without its other runs.
        return acceptance.fails(failure) && !isUndecidedRun(failure) && (isFatal || options.known() == null);
    }

    private boolean isKnown(Failure failure) {
        return failure.isAmong(acceptance.known());
    }

    /** Whether the failure leaves only its own run undecided. */
    private static boolean isUndecidedRun(Failure failure) {
        return failure.kind() == Failure.Kind.UNDECIDED && failure.step() > 0;
    }

    /** Whether this run can be skipped. */
    synchronized boolean endsBefore(int run) {
        return run > lastRun || (statistical != null && endsTest(statistical));
    }

    /** Whether the test has ended before its last run. */
    synchronized boolean hasEnded() {
        return lastRun < Integer.MAX_VALUE;
    }

    /** The unknown findings, worst first: the earliest per name and grade, and the earliest data loss per bug. */
    synchronized List<FailedRun> findings() {
        List<FailedRun> firsts = found.values().stream().map(Occurrences::first).toList();
        Stream<FailedRun> furtherLosses = losses.values().stream()
                .filter(loss -> firsts.stream()
                        .noneMatch(first -> first.run == loss.run && first.failure.equals(loss.failure)));
        // Runs after the last one are ignored, since thread timing decides which of them started.
        return Stream.concat(firsts.stream(), furtherLosses)
                .filter(failed -> failed.run <= lastRun && !isKnown(failed.failure))
                .sorted(FailedRun.WORST_FIRST)
                .toList();
    }

    /** The findings, preceded by any worse safety violations in these additional runs. */
    synchronized List<FailedRun> findingsWithWorst(List<RunResult> further) {
        List<FailedRun> all = new ArrayList<>(findings());
        int run = all.isEmpty() ? 0 : all.get(0).run;
        for (RunResult result : further) {
            for (Failure failure : result.findings().all()) {
                Grade worst = all.isEmpty() ? null : all.get(0).failure.grade();
                boolean isWorse = worst == null || (failure.isAtLeast(worst) && failure.grade() != worst);
                if (isWorse && failure.isAtLeast(Grade.UNSAFE) && !isKnown(failure)) {
                    all.add(0, new FailedRun(run, failure, result.upTo(failure)));
                }
            }
        }
        return all;
    }

    /** The report lines for a single run's known findings. */
    synchronized List<String> knownLines() {
        return found.values().stream()
                .map(runs -> runs.first.failure)
                .filter(this::isKnown)
                .map(failure -> "found: " + failure.name() + " (known)")
                .toList();
    }

    /** The report lines that count undecided runs and, if the test continues after findings, each finding's runs. */
    synchronized List<String> lines() {
        List<String> lines = new ArrayList<>();
        boolean listsFindings = options.known() != null || options.failOn() != Grade.DEVIATES;
        List<String> undecided = new ArrayList<>();
        for (Occurrences runs : found.values()) {
            Failure failure = runs.first.failure;
            if (isUndecidedRun(failure)) {
                undecided.add(runs.count + (runs.count == 1 ? " run was" : " runs were")
                        + " undecided, and not fully checked; the first was run " + runs.first.run);
            } else if (listsFindings) {
                lines.add("found: " + failure.name() + ": in " + runs.count
                        + (runs.count == 1 ? " run, " : " runs, first in ") + "run " + runs.first.run
                        + (isKnown(failure) ? " (known)" : ""));
            }
        }
        Failure overall = statistical;
        if (overall != null && listsFindings) {
            lines.add("found: " + overall.name() + ": across all runs" + (isKnown(overall) ? " (known)" : ""));
        }
        lines.addAll(undecided);
        return lines;
    }
}
