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

/** What a test does with its findings: searches for a worse one, and shortens their schedules. */
final class Investigation {
    /**
     * The inputs that count as one second of {@link ConformOptions#shrinking}. Limits are in inputs, so that a seed gives
     * the same report on every machine.
     */
    private static final int INPUTS_PER_SECOND = 10_000;

    /** A search makes at most this many inputs for each step that the test was asked for, so a small test stays quick. */
    private static final int INPUTS_PER_STEP = 20;

    /** Stories lose data in fewer steps than this, so they may replace a longer schedule. */
    private static final int MOST_STEPS_OF_STORY = 40;

    private static final String SEARCHING = "searching for a schedule in which this loses data";

    /** The findings whose schedules are final. */
    private final List<FailedRun> finished = new CopyOnWriteArrayList<>();

    private final List<FailedRun> searched = new CopyOnWriteArrayList<>();

    private final TestCluster cluster;
    private final ConformOptions options;
    private final Consumer<String> listener;
    private final long budget;

    Investigation(TestCluster cluster, ConformOptions options, Consumer<String> listener) {
        this.cluster = cluster;
        this.options = options;
        this.listener = listener;
        this.budget = options.shrinking().toMillis() * INPUTS_PER_SECOND / 1000;
    }

    /**
     * Returns the findings to report, the worst first, each with a short schedule.
     *
     * @param unshortened not empty, and the worst first
     * @param words describes a finding in one line, for progress messages
     */
    List<FailedRun> of(List<FailedRun> unshortened, Function<FailedRun, String> words) throws InterruptedException {
        // Starting a process costs budget, and which of them still run depends on how the threads have shared the runs.
        cluster.kill();
        if (options.known() != null) {
            return ofAll(unshortened, words);
        }
        FailedRun worst = unshortened.get(0);
        List<FailedRun> shown = new ArrayList<>(unshortened);
        boolean showsAll = options.failOn() != Grade.DEVIATES;
        if (!showsAll) {
            // The others are of the same run. The first has the shortest schedule, which shows best where to look.
            FailedRun first = unshortened.stream()
                    .min(Comparator.comparingInt(FailedRun::run)
                            .thenComparingInt(failed -> failed.failure().step())
                            .thenComparing(FailedRun::failure, Failure.WORST_FIRST.reversed()))
                    .orElse(worst);
            shown.removeIf(failed -> !failed.equals(worst) && !failed.equals(first));
        }
        // The search comes first, since a test that is stopped while it shortens should already know the worst.
        List<FailedRun> all = withSearch(shown, unshortened);
        List<FailedRun> kept = showsAll || all.size() <= 2 ? all : List.of(all.get(0), all.get(all.size() - 1));
        // A finding of the search is short already.
        finished.add(all.size() > shown.size() ? kept.get(0) : byStory(shorten(kept.get(0), budget), showsAll));
        FailedRun first = finished.get(0);
        for (FailedRun failed : kept.subList(1, kept.size())) {
            // These share one budget. Unless all are asked for, they only serve to show a loss in fewer steps.
            FailedRun milder = shorten(failed, budget / kept.size());
            boolean isLonger =
                    milder.result().steps().size() > first.result().steps().size();
            if (showsAll || !isLonger || first.failure().grade() != Grade.LOSES_DATA) {
                finished.add(milder);
            }
        }
        return finished();
    }

    /** For a test that has gone on after its first finding: looks for the harm of each, and keeps a loss for each cause. */
    private List<FailedRun> ofAll(List<FailedRun> unshortened, Function<FailedRun, String> words)
            throws InterruptedException {
        List<FailedRun> all = new ArrayList<>(unshortened);
        if (canSearch(unshortened.get(0))) {
            listener.accept("searching for schedules in which these findings lose data");
            Pursuit pursuit = new Pursuit(cluster, options, unshortened, budgetOfSearch());
            for (FailedRun failed : pursuit.all(found -> show(found, words))) {
                all.add(failed.withNote(foundBy(pursuit.runs())));
            }
            all.sort(FailedRun.WORST_FIRST);
            all.set(0, withLimitOfSearch(all.get(0), pursuit.runs()));
        }
        // The losses share one budget, and so do the milder findings.
        long losses = all.stream()
                .filter(failed -> failed.failure().isAtLeast(Grade.LOSES_DATA))
                .count();
        long worst = Math.max(1, losses);
        Set<String> kinds = new HashSet<>();
        for (int k = 0; k < all.size(); k++) {
            FailedRun shortest = shorten(all.get(k), budget / (k < worst ? worst : all.size()));
            shortest = losses == 1 && searched.isEmpty() ? byStory(shortest, true) : shortest;
            // Without its needless steps, a loss may turn out to have the cause of another.
            if (k >= losses || kinds.add(new Account(shortest).kind())) {
                finished.add(shortest);
            }
        }
        return finished();
    }

    private void show(FailedRun found, Function<FailedRun, String> words) {
        searched.add(0, found);
        listener.accept("the search found: " + words.apply(found));
    }

    /** What the search of a test that goes on has found so far. Another thread may call this. */
    List<FailedRun> searched() {
        return List.copyOf(searched);
    }

    /** The findings whose schedules are final so far, the worst first. Another thread may call this. */
    List<FailedRun> finished() {
        return List.copyOf(finished);
    }

    /**
     * Replaces a long schedule that loses data by that of a story, if one does so in fewer steps.
     *
     * @param keepsName whether the story must end in a finding of the same name
     */
    private FailedRun byStory(FailedRun loss, boolean keepsName) throws InterruptedException {
        int steps = loss.result().steps().size();
        if (loss.failure().grade() != Grade.LOSES_DATA || steps <= MOST_STEPS_OF_STORY || budget == 0) {
            return loss;
        }
        listener.accept("searching for a scenario that loses data in fewer than " + steps + " steps");
        RunResult story = new HarmSearch(cluster, options).search(Grade.UNSAFE, Grade.LOSES_DATA, budgetOfSearch());
        Failure found = story == null ? null : story.failure();
        if (story == null || found == null || (keepsName && !found.isSameFinding(loss.failure()))) {
            return loss;
        }
        FailedRun other = shorten(new FailedRun(loss.run(), found, story), budget);
        return other.result().steps().size() < steps
                ? other.withNote("Found by searching for a shorter failure; the original took " + steps + " steps.")
                : loss;
    }

    private long budgetOfSearch() {
        return Math.min(budget, (long) options.runs() * options.steps() * INPUTS_PER_STEP);
    }

    /**
     * Searches for a finding that is worse than the first of some, and returns these with the result.
     *
     * @param unshortened further findings, whose schedules the search may continue
     */
    private List<FailedRun> withSearch(List<FailedRun> findings, List<FailedRun> unshortened)
            throws InterruptedException {
        FailedRun worst = findings.get(0);
        Grade grade = worst.failure().grade();
        if (grade == null || grade == Grade.LOSES_DATA || !canSearch(worst)) {
            return findings;
        }
        listener.accept(SEARCHING);
        HarmSearch search = new HarmSearch(cluster, options);
        findings.forEach(failed -> search.mayContinue(failed.result(), failed.failure()));
        unshortened.forEach(failed -> search.mayContinue(failed.result(), failed.failure()));
        RunResult result = search.search(grade, Grade.LOSES_DATA, budgetOfSearch());
        Failure worse = result == null ? null : result.failure();
        return withResult(
                findings,
                result == null || worse == null ? null : shorten(new FailedRun(worst.run(), worse, result), budget),
                search.runs());
    }

    /** Searches for harm that follows from the findings of one schedule, and returns these with the result. */
    List<FailedRun> pursued(List<FailedRun> findings) throws InterruptedException {
        if (findings.get(0).failure().isAtLeast(Grade.LOSES_DATA) || !canSearch(findings.get(0))) {
            return findings;
        }
        listener.accept(SEARCHING);
        Pursuit pursuit = new Pursuit(cluster, options, findings, budgetOfSearch());
        FailedRun worse = pursuit.ofSchedule(failed -> shorten(failed, budget));
        List<FailedRun> all = withResult(findings, worse, pursuit.runs());
        if (!pursuit.unrelated().isEmpty()) {
            String note = "The search also found safety violations that seem unrelated to this schedule's findings ("
                    + String.join("; ", pursuit.unrelated()) + "). Run with --go-on to investigate them.";
            all.set(0, all.get(0).withNote(note));
        }
        return all;
    }

    /** Runs with a port that hangs take too long, and those with one that is not deterministic cannot be repeated. */
    private boolean canSearch(FailedRun worst) {
        Failure failure = worst.failure();
        return budget > 0
                && failure.grade() != null
                && failure.kind() != Failure.Kind.LATE
                && failure.kind() != Failure.Kind.NOT_DETERMINISTIC;
    }

    /** @param worse what a search of so many runs has found; null for nothing */
    private static List<FailedRun> withResult(List<FailedRun> findings, @Nullable FailedRun worse, int runs) {
        List<FailedRun> all = new ArrayList<>(findings);
        if (worse != null) {
            all.add(0, worse.withNote(foundBy(runs)));
        }
        all.set(0, withLimitOfSearch(all.get(0), runs));
        return all;
    }

    private static String foundBy(int runs) {
        return "Found by a search of " + Plurals.of(runs, "runs") + ", after a less severe finding.";
    }

    /** Adds to the worst finding what the search has not found. */
    private static FailedRun withLimitOfSearch(FailedRun worst, int runs) {
        if (worst.failure().isAtLeast(Grade.LOSES_DATA)) {
            return worst;
        }
        boolean isKnownBug =
                worst.failure().isAtLeast(Grade.UNSAFE) || worst.failure().kind() == Failure.Kind.DIED;
        String missing = isKnownBug ? "found no data loss" : "found no safety violation or data loss";
        return worst.withNote("A search of " + Plurals.of(runs, "runs") + " " + missing
                + ". The search is not exhaustive, so this may still be a serious bug.");
    }

    /** Shrinks the schedule of one finding, without a search for a worse one. */
    FailedRun shorten(FailedRun failed) throws InterruptedException {
        return shorten(failed, budget);
    }

    private FailedRun shorten(FailedRun failed, long inputs) throws InterruptedException {
        Failure failure = failed.failure();
        if (failure.kind().isUndecided()) {
            return failed;
        } else if (failure.step() > 0) {
            listener.accept("run " + failed.run() + " failed at step " + failure.step() + "; shrinking its schedule");
        }
        Shrinker shrinker = new Shrinker(cluster, failed, inputs);
        RunResult shortest = shrinker.shrink();
        Failure shown = shortest.failure();
        List<String> notes = new ArrayList<>(shrinker.notes);
        notes.addAll(failed.notes());
        return new FailedRun(failed.run(), shown == null ? failure : shown, shortest, notes);
    }
}
