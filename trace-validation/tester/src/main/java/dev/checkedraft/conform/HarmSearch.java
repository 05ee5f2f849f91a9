package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Looks for worse findings than those of a test, up to a loss of data. It plays new {@linkplain Story stories}, and
 * continues the runs that have had a finding. Each name of a finding gets the same share of these, so that a harmless
 * deviation that occurs in every run does not capture the search.
 */
final class HarmSearch {
    /** The number of beginnings that are kept for each name of a finding. */
    private static final int MOST_BEGINNINGS = 30;

    /** The first runs have no slices, and only three servers if possible, so that their schedules are easy to read. */
    private static final int SIMPLE_RUNS = 150;

    /** One run in this many plays a {@link Situation}, unless the runs are shared among findings. */
    private static final int SITUATION_EVERY = 8;

    private final TestCluster cluster;
    private final ConformOptions options;
    private final Rng rng;
    /** Draws the situations, so that the other runs do not depend on which of them fit the Raft. */
    private final Rng ofSituations;
    /** By the name of a finding, schedules that end in it: those that break a rule, and the others. */
    private final Map<String, List<LinkedSchedule>> unsafe = new TreeMap<>();

    private final Map<String, List<LinkedSchedule>> deviating = new TreeMap<>();

    /** Whether runs that end in a finding of this name are continued. */
    private Predicate<String> isOpen = name -> true;

    /** The grade of the worst finding so far. */
    private Grade worst = Grade.DEVIATES;

    /** The runs so far, apart from the situations. */
    private int runs = 0;

    private int situations = 0;

    HarmSearch(TestCluster cluster, ConformOptions options) {
        this.cluster = cluster;
        this.options = options;
        this.rng = new Rng(options.seed());
        this.ofSituations = new Rng(~options.seed());
    }

    /** Keeps the beginning of a run, up to one of its findings. */
    void mayContinue(RunResult result, Failure finding) {
        LinkedSchedule schedule = result.upTo(finding).schedule();
        // What follows from a slice has a limited grade: at most "unsafe" for a port, and "deviates" for an existing
        // Raft.
        List<Item> items = schedule.items().stream()
                .filter(item -> !(ClusterRun.input(item.decision()) instanceof Send))
                .toList();
        boolean isUnsafe = finding.grade() == Grade.UNSAFE && items.equals(schedule.items());
        if (items.isEmpty() || !isOpen.test(finding.name()) || !(isUnsafe || finding.grade() == Grade.DEVIATES)) {
            return;
        }
        List<LinkedSchedule> alike =
                (isUnsafe ? unsafe : deviating).computeIfAbsent(finding.name(), name -> new ArrayList<>());
        if (alike.size() == MOST_BEGINNINGS) {
            List<LinkedSchedule> two = List.of(Scene.any(rng, alike), Scene.any(rng, alike));
            alike.remove(two.get(two.get(0).items().size() > two.get(1).items().size() ? 0 : 1));
        }
        alike.add(schedule.with(items));
    }

    /** From now on, continues only the runs that end in some findings. */
    void continueOnly(Predicate<String> names) {
        isOpen = isOpen.and(names);
        unsafe.keySet().removeIf(names.negate());
        deviating.keySet().removeIf(names.negate());
    }

    /** The number of runs so far. */
    int runs() {
        return runs + situations;
    }

    /**
     * Returns the run that ends in the worst finding, if that is worse than a grade; otherwise null.
     *
     * @param enough the search ends at a finding of this grade
     * @param budget in the units of {@link TestCluster#cost}, for the runs other than situations
     */
    @Nullable
    RunResult search(Grade toBeat, Grade enough, long budget) throws InterruptedException {
        long end = cluster.cost() + budget;
        worst = toBeat;
        RunResult best = null;
        while (cluster.cost() < end && !worst.isAtLeast(enough)) {
            long before = cluster.cost();
            RunResult situation = (runs + situations) % SITUATION_EVERY == SITUATION_EVERY - 1 ? situation() : null;
            end += cluster.cost() - before; // situations are for rare bugs, and must not take the runs that others need
            RunResult result = situation == null ? nextRun() : situation;
            Failure failure = result.failure();
            Grade grade = failure == null ? null : failure.grade();
            if (failure == null || grade == null) {
                continue;
            }
            boolean isShorter = grade == worst
                    && best != null
                    && failure.step() < best.steps().size();
            if (!worst.isAtLeast(grade) || isShorter) {
                worst = grade;
                best = result.upTo(failure);
            }
        }
        return best;
    }

    /**
     * Makes one run of a search that goes on after a loss. A third each are situations, new stories, and continuations. All
     * names get the same share of these, whatever their grades, so that one bug does not capture the search.
     */
    RunResult sharedRun() throws InterruptedException {
        int part = rng.below(3);
        RunResult situation = part == 0 ? situation() : null;
        if (situation != null) {
            return situation;
        }
        runs++;
        List<List<LinkedSchedule>> beginnings = new ArrayList<>(deviating.values());
        beginnings.addAll(unsafe.values());
        return part == 1 || beginnings.isEmpty() ? newStory() : continued(Scene.any(rng, Scene.any(rng, beginnings)));
    }

    private @Nullable RunResult situation() throws InterruptedException {
        TestCluster.SituationStory drawn = cluster.drawSituation(ofSituations);
        if (drawn == null) {
            return null;
        }
        situations++;
        RunResult result = cluster.executeWithoutSteps(drawn.setup(), drawn.story());
        Failure failure = result.failure();
        return failure != null && failure.isAtLeast(Grade.UNSAFE) ? kept(result, 0) : result;
    }

    private RunResult nextRun() throws InterruptedException {
        runs++;
        boolean ofUnsafe = !unsafe.isEmpty() && rng.chance(0.5);
        if (ofUnsafe || (!deviating.isEmpty() && rng.chance(0.4))) {
            Map<String, List<LinkedSchedule>> beginnings = ofUnsafe ? unsafe : deviating;
            LinkedSchedule beginning = Scene.any(rng, Scene.any(rng, List.copyOf(beginnings.values())));
            if (!isTooLarge(beginning.setup())) {
                return continued(beginning);
            }
        } else if (runs > SIMPLE_RUNS && rng.chance(0.02)) {
            // These stand in for the runs that the test has not made.
            RandomRun plan = RandomRun.any(options, rng, false);
            Setup setup = cluster.setup(plan);
            return kept(cluster.executeWithoutSteps(setup, plan.steps(setup, cluster.isExact())), 0);
        }
        return newStory();
    }

    private RunResult newStory() throws InterruptedException {
        Setup drawn = cluster.setupOfStory(rng);
        Setup setup = isTooLarge(drawn) ? drawn.with(3, drawn.maxEntries()) : drawn;
        Scheduler story = run -> story(run).play();
        // Only the check of steps finds new deviations, but it takes several times as long as the story itself.
        return kept(
                rng.chance(0.25)
                        ? cluster.execute(setup, story, () -> false, false)
                        : cluster.executeWithoutSteps(setup, story),
                0);
    }

    private boolean isTooLarge(Setup setup) {
        return runs <= SIMPLE_RUNS && setup.nodes() > 3 && setup.voters() == 0 && options.nodes() == 0;
    }

    private RunResult continued(LinkedSchedule beginning) throws InterruptedException {
        RunResult result = cluster.executeWithoutSteps(beginning.setup(), run -> {
            beginning.items().forEach(run::carryOut);
            story(run).play(rng.below(4));
        });
        return kept(result, beginning.items().size());
    }

    private Story story(ClusterRun run) {
        boolean slicesMayHelp = cluster.isExact() && worst != Grade.UNSAFE && runs > SIMPLE_RUNS;
        return new Story(run, rng.below(Integer.MAX_VALUE), slicesMayHelp && rng.chance(0.3));
    }

    /** Keeps the beginnings of a run that end in a finding after this step. */
    private RunResult kept(RunResult result, int step) {
        result.findings().unknown().stream()
                .filter(finding -> finding.step() > step)
                .forEach(finding -> mayContinue(result, finding));
        return result;
    }
}
