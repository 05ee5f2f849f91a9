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
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Collects the findings of all runs of a test, and decides when the test can stop. Thread-safe.
 *
 * <p>A finding is <i>known</i> if the user has listed its name with {@code --known}. It is <i>accepted</i> if it is
 * known or milder than {@code --fail-on}. By default, the first finding that is not accepted ends the test. With {@code
 * --go-on}, {@link ConformOptions#known} is not null and the test continues.
 */
final class FailureLog {
    private final ConformOptions options;
    private final Acceptance acceptance;

    /** The findings so far, keyed by name and grade. */
    private final Map<String, Occurrences> occurrences = new TreeMap<>();
    /** With {@code --go-on}, the first data loss for each {@link Diagnosis#bugKey}. */
    private final Map<String, FailedRun> firstLossByBug = new TreeMap<>();
    /** The earliest run with a finding that ends the test; {@code MAX_VALUE} until there is one. */
    private int finalRun = Integer.MAX_VALUE;

    private final TimeoutStatistics timeouts = new TimeoutStatistics();
    /** The finding that election timeouts are not randomized, which only the statistics of all runs can show; null if none. */
    private @Nullable Failure statisticalFinding = null;

    /**
     * A finding together with the run that shows it.
     *
     * @param run the run number, or {@link #UNNUMBERED}
     * @param result the run itself, possibly shrunk
     * @param notes remarks for the report on how the finding was found
     */
    record FailedRun(int run, Failure failure, RunResult result, List<String> notes) {
        /** The number of a run outside the numbered random runs, such as a replay. */
        static final int UNNUMBERED = 0;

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

    /** The earliest run that has a particular finding, and the number of runs that have it. */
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
        Failure worst = result.failure();
        if (worst != null && !failures.contains(worst)) {
            failures.add(worst);
        }
        for (Failure failure : failures) {
            FailedRun failed = new FailedRun(run, failure, result.upTo(failure));
            String key = failure.name() + (isUndecidedRun(failure) ? " run" : " " + failure.grade());
            occurrences.merge(key, new Occurrences(failed, 1), Occurrences::plus);
            if (options.known() != null && failure.isAtLeast(Grade.LOSES_DATA)) {
                firstLossByBug.merge(
                        new Diagnosis(failed).bugKey(), failed, (old, added) -> added.run < old.run ? added : old);
            }
            if (endsTest(failure)) {
                finalRun = Math.min(finalRun, run);
            }
        }
    }

    synchronized void addTimeouts(RunResult result) {
        timeouts.add(result.counts().timeouts());
        String problem = timeouts.problem();
        if (problem != null && statisticalFinding == null) {
            statisticalFinding =
                    new Failure(Failure.Kind.CLOCK, 0, problem, List.of()).named(TimeoutStatistics.FIXED_TIMEOUTS);
        }
    }

    /** The finding about election timeouts across all runs; null if there is none, or it is known. */
    synchronized @Nullable Failure statisticalFinding() {
        return statisticalFinding == null || isKnown(statisticalFinding) ? null : statisticalFinding;
    }

    /** The worst matching graded finding of the earliest run that has one, among runs below this number; null if none. */
    synchronized @Nullable FailedRun firstFindingBefore(int run, Predicate<Failure> matches) {
        return findings().stream()
                .filter(failed -> failed.run < run && failed.failure.grade() != null && matches.test(failed.failure))
                .min(Comparator.comparingInt(FailedRun::run).thenComparing(FailedRun.WORST_FIRST))
                .orElse(null);
    }

    private boolean endsTest(Failure failure) {
        boolean isProcessUnusable = failure.kind().isOfTheProcess() && failure.kind() != Failure.Kind.DIED;
        // An accepted finding must not end the test, or the test would pass without executing its remaining runs.
        return acceptance.fails(failure) && !isUndecidedRun(failure) && (isProcessUnusable || options.known() == null);
    }

    private boolean isKnown(Failure failure) {
        return failure.isAmong(acceptance.known());
    }

    /** Whether the failure means that one run could not be checked fully, which does not affect other runs. */
    private static boolean isUndecidedRun(Failure failure) {
        return failure.kind() == Failure.Kind.UNDECIDED && failure.step() > 0;
    }

    /** Whether the test ends before this run, so that the run can be skipped. */
    synchronized boolean isAfterEnd(int run) {
        return run > finalRun || (statisticalFinding != null && endsTest(statisticalFinding));
    }

    /** Whether a finding in some run has ended the test. */
    synchronized boolean hasEnded() {
        return finalRun < Integer.MAX_VALUE;
    }

    /** The findings that are not known, worst first: the earliest per name and grade, and per data-loss bug. */
    synchronized List<FailedRun> findings() {
        List<FailedRun> earliest =
                occurrences.values().stream().map(Occurrences::first).toList();
        Stream<FailedRun> otherLosses = firstLossByBug.values().stream()
                .filter(loss -> earliest.stream()
                        .noneMatch(first -> first.run == loss.run && first.failure.equals(loss.failure)));
        // Runs after the final one are ignored, since thread timing decides which of them started.
        return Stream.concat(earliest.stream(), otherLosses)
                .filter(failed -> failed.run <= finalRun && !isKnown(failed.failure))
                .sorted(FailedRun.WORST_FIRST)
                .toList();
    }

    /** The findings, preceded by any worse safety violations in extra runs, such as those of a search. */
    synchronized List<FailedRun> findingsWithWorseViolations(List<RunResult> extraRuns) {
        List<FailedRun> all = new ArrayList<>(findings());
        int run = all.isEmpty() ? 0 : all.get(0).run;
        for (RunResult result : extraRuns) {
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

    /** For the report of a replay, one line per known finding. */
    synchronized List<String> knownFindingLines() {
        return occurrences.values().stream()
                .map(occurrence -> occurrence.first.failure)
                .filter(this::isKnown)
                .map(failure -> "found: " + failure.name() + " (known)")
                .toList();
    }

    /** Report lines that count undecided runs and, with {@code --go-on} or {@code --fail-on}, each finding's runs. */
    synchronized List<String> summaryLines() {
        List<String> lines = new ArrayList<>();
        boolean listsFindings = options.known() != null || options.failOn() != Grade.DEVIATES;
        List<String> undecided = new ArrayList<>();
        for (Occurrences occurrence : occurrences.values()) {
            Failure failure = occurrence.first.failure;
            if (isUndecidedRun(failure)) {
                undecided.add(occurrence.count + (occurrence.count == 1 ? " run was" : " runs were")
                        + " undecided, and not fully checked; the first was run " + occurrence.first.run);
            } else if (listsFindings) {
                lines.add("found: " + failure.name() + ": in " + occurrence.count
                        + (occurrence.count == 1 ? " run, " : " runs, first in ") + "run " + occurrence.first.run
                        + (isKnown(failure) ? " (known)" : ""));
            }
        }
        Failure acrossRuns = statisticalFinding;
        if (acrossRuns != null && listsFindings) {
            lines.add("found: " + acrossRuns.name() + ": across all runs" + (isKnown(acrossRuns) ? " (known)" : ""));
        }
        lines.addAll(undecided);
        return lines;
    }
}
