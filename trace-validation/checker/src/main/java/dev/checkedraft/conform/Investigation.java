package dev.checkedraft.conform;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;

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

    /** The findings whose schedules are final. */
    private final List<FailedRun> finished = new CopyOnWriteArrayList<>();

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
     * @param words describes the worst, which is shown before others are shortened
     */
    List<FailedRun> of(List<FailedRun> unshortened, Function<FailedRun, String> words) throws InterruptedException {
        // Starting a process costs budget, and which of them still run depends on how the threads have shared the runs.
        cluster.kill();
        FailedRun worst = unshortened.get(0);
        List<FailedRun> shown = new ArrayList<>(unshortened);
        boolean showsAll = options.known() != null || options.failOn() != Grade.DEVIATES;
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
        if (kept.size() > 1 && first.failure().isAtLeast(Grade.UNSAFE)) {
            listener.accept(words.apply(first));
        }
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
        listener.accept("looking for a story that loses data in fewer than " + steps + " steps");
        RunResult story = new HarmSearch(cluster, options).search(Grade.UNSAFE, Grade.LOSES_DATA, budgetOfSearch());
        Failure found = story == null ? null : story.failure();
        if (story == null || found == null || (keepsName && !found.isSameFinding(loss.failure()))) {
            return loss;
        }
        FailedRun other = shorten(new FailedRun(loss.run(), found, story), budget);
        return other.result().steps().size() < steps
                ? other.withNote("A search found this, after a loss that took " + steps + " steps.")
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
    List<FailedRun> withSearch(List<FailedRun> findings, List<FailedRun> unshortened) throws InterruptedException {
        FailedRun worst = findings.get(0);
        Grade grade = worst.failure().grade();
        // Runs with a port that hangs take too long, and those with one that is not deterministic cannot be repeated.
        boolean canSearch =
                worst.failure().kind() != Failure.Kind.LATE && worst.failure().kind() != Failure.Kind.NOT_DETERMINISTIC;
        if (grade == null || grade == Grade.LOSES_DATA || !canSearch || budget == 0) {
            return findings;
        }
        listener.accept("looking for a schedule in which this loses data");
        HarmSearch search = new HarmSearch(cluster, options);
        findings.forEach(failed -> search.mayContinue(failed.result(), failed.failure()));
        unshortened.forEach(failed -> search.mayContinue(failed.result(), failed.failure()));
        RunResult result = search.search(grade, Grade.LOSES_DATA, budgetOfSearch());
        Failure worse = result == null ? null : result.failure();

        List<FailedRun> all = new ArrayList<>(findings);
        String runs = Plurals.of(search.runs(), "runs");
        if (result != null && worse != null) {
            all.add(
                    0,
                    shorten(new FailedRun(worst.run(), worse, result), budget)
                            .withNote("A search of " + runs + " found this, after a milder finding."));
        }
        Failure first = all.get(0).failure();
        if (!first.isAtLeast(Grade.LOSES_DATA)) {
            String missing = first.isAtLeast(Grade.UNSAFE) ? "lost no data. " : "broke no rule and lost no data. ";
            all.set(
                    0,
                    all.get(0)
                            .withNote("A search of " + runs + " " + missing
                                    + "It does not find all harm, so this may still be a serious bug."));
        }
        return all;
    }

    private FailedRun shorten(FailedRun failed, long inputs) throws InterruptedException {
        Failure failure = failed.failure();
        if (failure.kind().isUndecided()) {
            return failed;
        } else if (failure.step() > 0) {
            listener.accept("run " + failed.run() + " failed at step " + failure.step() + ": " + failure.text()
                    + "; looking for a shorter schedule");
        }
        Shrinker shrinker = new Shrinker(cluster, failed, inputs);
        RunResult shortest = shrinker.shrink();
        Failure shown = shortest.failure();
        List<String> notes = new ArrayList<>(shrinker.notes);
        notes.addAll(failed.notes());
        return new FailedRun(failed.run(), shown == null ? failure : shown, shortest, notes);
    }
}
