package dev.checkedraft.conform;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Post-processes a test's findings: searches for a more severe one, and shrinks their schedules. */
final class Investigation {
    /**
     * Converts {@link ConformOptions#shrinking} from seconds to server inputs. Budgets count inputs rather than time,
     * so that a seed gives the same report on every machine.
     */
    private static final int INPUTS_PER_SECOND = 10_000;

    /** The search budget is at most this many inputs per step of the whole test, so that a small test stays quick. */
    private static final int INPUTS_PER_STEP = 20;

    /** A data loss with a longer schedule starts a search for a {@code Scenario}, which usually needs fewer steps. */
    private static final int MAX_SCENARIO_STEPS = 40;

    /** After a search without data loss, runs that isolate a minority get this fraction of its budget. */
    private static final int ISOLATION_DIVISOR = 20;

    private static final String SEARCH_MESSAGE = "searching for a schedule in which this loses data";

    private final List<FailedRun> finished = new CopyOnWriteArrayList<>();
    private final List<FailedRun> searchResults = new CopyOnWriteArrayList<>();

    private final TestCluster cluster;
    private final ConformOptions options;
    private final Consumer<String> listener;
    private final long budget;
    private boolean maySearch;

    Investigation(TestCluster cluster, Consumer<String> listener) {
        this.cluster = cluster;
        this.options = cluster.options;
        this.listener = listener;
        this.budget = options.shrinking().toMillis() * INPUTS_PER_SECOND / 1000;
        this.maySearch = budget > 0;
    }

    /**
     * Returns the findings to report, the worst first, each with a short schedule.
     *
     * @param unshrunk the findings of the runs, worst first; must not be empty
     * @param searches whether to search for worse findings and shorter scenarios, or only to shrink
     * @param headline describes a finding in one line, for progress messages
     */
    List<FailedRun> investigate(List<FailedRun> unshrunk, boolean searches, Function<FailedRun, String> headline)
            throws InterruptedException {
        // Process launches are charged to the budget. Kill all processes, so that the number of launches does not
        // depend on thread timing.
        cluster.kill();
        maySearch &= searches;
        if (options.known() != null) {
            return investigateAll(unshrunk, headline);
        }
        FailedRun worst = unshrunk.get(0);
        List<FailedRun> selected = new ArrayList<>(unshrunk);
        boolean showsAllFindings = options.failOn() != Grade.DEVIATES;
        if (!showsAllFindings) {
            // All findings are from one run. The earliest has the shortest schedule, and best locates the bug.
            // If the smoke test has failed, the worst may be its finding, whose steps are those of another run.
            FailedRun earliest = unshrunk.stream()
                    .skip(searches ? 0 : 1)
                    .min(Comparator.comparingInt(FailedRun::run)
                            .thenComparingInt(failed -> failed.failure().step())
                            .thenComparing(FailedRun::failure, Failure.WORST_FIRST.reversed()))
                    .orElse(worst);
            selected.removeIf(failed -> !failed.equals(worst) && !failed.equals(earliest));
        }
        // Search before shrinking, so that an interrupted test can still report the worst finding.
        List<FailedRun> all = withSearch(selected, unshrunk);
        // By default, the report has at most two findings: the worst and the earliest.
        List<FailedRun> kept = showsAllFindings || all.size() <= 2 ? all : List.of(all.getFirst(), all.getLast());
        // A finding that the search added is first in the list, and has already been shrunk.
        boolean searchSucceeded = all.size() > selected.size();
        finished.add(
                searchSucceeded ? kept.get(0) : preferShorterScenario(shrink(kept.get(0), budget), showsAllFindings));
        FailedRun reported = finished.get(0);
        for (FailedRun failed : kept.subList(1, kept.size())) {
            // Milder findings share one budget. By default, one is omitted if its schedule exceeds the data loss's.
            FailedRun milder = shrink(failed, budget / kept.size());
            boolean isLonger =
                    milder.result().steps().size() > reported.result().steps().size();
            if (showsAllFindings || !isLonger || reported.failure().grade() != Grade.LOSES_DATA) {
                finished.add(milder);
            }
        }
        return finished();
    }

    /** Investigates for {@code --go-on}: searches from every finding, and keeps one data loss per root cause. */
    private List<FailedRun> investigateAll(List<FailedRun> unshrunk, Function<FailedRun, String> headline)
            throws InterruptedException {
        List<FailedRun> all = new ArrayList<>(unshrunk);
        if (canSearch(unshrunk.get(0))) {
            listener.accept("searching for schedules in which these findings lose data");
            TargetedSearch search = new TargetedSearch(cluster, unshrunk, searchBudget(), listener);
            for (FailedRun failed : search.searchAll(result -> announce(result, headline))) {
                all.add(failed.withNote(foundBySearchNote(search.runs())));
            }
            all.sort(FailedRun.WORST_FIRST);
            all.set(0, withSearchCaveat(all.get(0), search.runs()));
        }
        // The data losses share one budget, and the milder findings share another.
        long lossCount = all.stream()
                .filter(failed -> failed.failure().isAtLeast(Grade.LOSES_DATA))
                .count();
        long severeCount = Math.max(1, lossCount); // without a loss, the worst finding gets that budget
        Set<String> bugKeys = new HashSet<>();
        for (int k = 0; k < all.size(); k++) {
            FailedRun shortest = shrink(all.get(k), budget / (k < severeCount ? severeCount : all.size()));
            shortest = lossCount == 1 && searchResults.isEmpty() ? preferShorterScenario(shortest, true) : shortest;
            // After shrinking, two data losses may turn out to have the same cause.
            if (k >= lossCount || bugKeys.add(new Diagnosis(shortest).bugKey())) {
                finished.add(shortest);
            }
        }
        return finished();
    }

    private void announce(FailedRun result, Function<FailedRun, String> headline) {
        searchResults.add(0, result);
        listener.accept("the search found: " + headline.apply(result));
    }

    /** The worse findings that the {@code --go-on} search has found so far, not yet shrunk. Thread-safe. */
    List<FailedRun> searchResults() {
        return List.copyOf(searchResults);
    }

    /** The findings that are already shrunk, worst first. Thread-safe. */
    List<FailedRun> finished() {
        return List.copyOf(finished);
    }

    /**
     * Replaces a long data-loss schedule with a shorter scenario, if the search finds one.
     *
     * @param keepsName whether the scenario must end in a finding of the same name
     */
    private FailedRun preferShorterScenario(FailedRun loss, boolean keepsName) throws InterruptedException {
        int steps = loss.result().steps().size();
        if (loss.failure().grade() != Grade.LOSES_DATA || steps <= MAX_SCENARIO_STEPS || !maySearch) {
            return loss;
        }
        listener.accept("searching for a scenario that loses data in fewer than " + steps + " steps");
        RunResult scenario =
                new ViolationSearch(cluster, listener).search(Grade.UNSAFE, Grade.LOSES_DATA, searchBudget());
        Failure failure = scenario == null ? null : scenario.failure();
        if (scenario == null || failure == null || (keepsName && !failure.isSameFinding(loss.failure()))) {
            return loss;
        }
        FailedRun shrunk = shrink(new FailedRun(loss.run(), failure, scenario), budget);
        return shrunk.result().steps().size() < steps
                ? shrunk.withNote("Found by searching for a shorter failure; the original took " + steps + " steps.")
                : loss;
    }

    private long searchBudget() {
        return Math.min(budget, (long) options.runs() * options.steps() * INPUTS_PER_STEP);
    }

    /** Returns {@code findings}, preceded by a worse one if a search that extends the runs of both lists finds it. */
    private List<FailedRun> withSearch(List<FailedRun> findings, List<FailedRun> unshrunk) throws InterruptedException {
        FailedRun worst = findings.get(0);
        Grade grade = worst.failure().grade();
        // A wrong timer loses no data. Only a test that accepts it needs to know what else is wrong.
        boolean failsByTimer = worst.failure().kind() == Failure.Kind.CLOCK && options.failOn() == Grade.DEVIATES;
        if (grade == null || grade == Grade.LOSES_DATA || failsByTimer || !canSearch(worst)) {
            return findings;
        }
        listener.accept(SEARCH_MESSAGE);
        ViolationSearch search = new ViolationSearch(cluster, listener);
        findings.forEach(failed -> search.addPrefix(failed.result(), failed.failure()));
        unshrunk.forEach(failed -> search.addPrefix(failed.result(), failed.failure()));
        search.search(grade, Grade.LOSES_DATA, searchBudget());
        RunResult result = search.searchIsolations(searchBudget() / ISOLATION_DIVISOR);
        Failure worse = result == null ? null : result.failure();
        return withSearchResult(
                findings,
                result == null || worse == null ? null : shrink(new FailedRun(worst.run(), worse, result), budget),
                search.runs());
    }

    /** Returns one schedule's findings, preceded by a safety violation that they cause, if the search finds any. */
    List<FailedRun> searchFrom(List<FailedRun> findings) throws InterruptedException {
        if (findings.get(0).failure().isAtLeast(Grade.LOSES_DATA) || !canSearch(findings.get(0))) {
            return findings;
        }
        listener.accept(SEARCH_MESSAGE);
        TargetedSearch search = new TargetedSearch(cluster, findings, searchBudget(), listener);
        FailedRun worse = search.searchFromSchedule(failed -> shrink(failed, budget));
        List<FailedRun> all = withSearchResult(findings, worse, search.runs());
        if (!search.unrelated().isEmpty()) {
            String note = "The search also found safety violations that seem unrelated to this schedule's findings ("
                    + String.join("; ", search.unrelated()) + "). Run with --go-on to investigate them.";
            all.set(0, all.get(0).withNote(note));
        }
        return all;
    }

    /** If all findings are accepted, prepends the worst unaccepted one that the cluster saw in any other run. */
    List<FailedRun> withUnacceptedViolation(List<FailedRun> findings) {
        List<FailedRun> all = new ArrayList<>(findings);
        if (findings.stream().map(FailedRun::failure).noneMatch(options.acceptance()::fails)) {
            cluster.violations().stream()
                    .flatMap(result -> result.findings().unknown().stream()
                            .filter(options.acceptance()::fails)
                            .map(failure -> new FailedRun(findings.get(0).run(), failure, result.upTo(failure))))
                    .min(FailedRun.WORST_FIRST)
                    .ifPresent(worst -> all.add(0, worst));
        }
        return all;
    }

    /** Whether a search is possible. A port that hangs is too slow, and a nondeterministic one cannot be replayed. */
    private boolean canSearch(FailedRun worst) {
        Failure failure = worst.failure();
        return maySearch
                && (failure.grade() != null || failure.mayLeadToViolation())
                && failure.kind() != Failure.Kind.LATE
                && failure.kind() != Failure.Kind.NOT_DETERMINISTIC;
    }

    /** Prepends {@code worse} unless it is null, and notes the search of this many runs on the first finding. */
    private static List<FailedRun> withSearchResult(List<FailedRun> findings, @Nullable FailedRun worse, int runs) {
        List<FailedRun> all = new ArrayList<>(findings);
        if (worse != null) {
            all.add(0, worse.withNote(foundBySearchNote(runs)));
        }
        all.set(0, withSearchCaveat(all.get(0), runs));
        return all;
    }

    private static String foundBySearchNote(int runs) {
        return "Found by a search of " + Plurals.of(runs, "runs") + ", after a less severe finding.";
    }

    /** Unless the worst finding is data loss, notes that the search found nothing worse but is not exhaustive. */
    private static FailedRun withSearchCaveat(FailedRun worst, int runs) {
        if (worst.failure().isAtLeast(Grade.LOSES_DATA)) {
            return worst;
        }
        boolean isCertainlyBug =
                worst.failure().isAtLeast(Grade.UNSAFE) || worst.failure().kind() == Failure.Kind.DIED;
        String outcome = isCertainlyBug ? "found no data loss" : "found no safety violation or data loss";
        return worst.withNote("A search of " + Plurals.of(runs, "runs") + " " + outcome
                + ". The search is not exhaustive, so this may still be a serious bug.");
    }

    /** Shrinks the schedule of one finding, without a search for a worse one. */
    FailedRun shrink(FailedRun failed) throws InterruptedException {
        return shrink(failed, budget);
    }

    /** @param inputBudget in units of {@link TestCluster#cost} */
    FailedRun shrink(FailedRun failed, long inputBudget) throws InterruptedException {
        Failure failure = failed.failure();
        if (failure.kind().isUndecided()) {
            return failed;
        } else if (failure.step() > 0) {
            listener.accept("run " + failed.run() + " failed at step " + failure.step() + "; shrinking its schedule");
        }
        Shrinker shrinker = new Shrinker(cluster, failed, inputBudget, listener);
        RunResult shortest = shrinker.shrink();
        Failure shown = shortest.failure();
        List<String> notes = new ArrayList<>(shrinker.notes);
        notes.addAll(failed.notes());
        return new FailedRun(failed.run(), shown == null ? failure : withStack(shown, failure), shortest, notes);
    }

    /** Restores the original exception if shrinking threw it so often that the JVM now omits its stack trace. */
    private static Failure withStack(Failure shrunk, Failure original) {
        Throwable last = shrunk.thrown();
        boolean lostStack = last != null
                && last.getStackTrace().length == 0
                && last.getClass().isInstance(original.thrown());
        return lostStack ? shrunk.causedBy(original.thrown()) : shrunk;
    }
}
