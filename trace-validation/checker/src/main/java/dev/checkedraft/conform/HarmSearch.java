package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Send;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Looks for worse findings than those of a test, up to a loss of data. Its runs check no steps, so that they are fast,
 * and no deviation gets in their way. It continues the schedules of the findings with {@linkplain Scene scenes}, inserts
 * scenes into them, and makes new runs.
 */
final class HarmSearch {
    private static final int MOST_STARTS = 50;
    private static final int RUNS_WITHOUT_SLICES = 100;

    /** Random scenes rarely bring about two elections in one term, so one run in this many does just that. */
    private static final int ELECT_TWICE_EVERY = 100;

    private final TestCluster cluster;
    private final ConformOptions options;
    private final Rng rng;
    /** The schedules that end in the findings of the test. */
    private final List<LinkedSchedule> found = new ArrayList<>();
    /** The schedules that this search has found to end in a broken rule. */
    private final List<LinkedSchedule> unsafe = new ArrayList<>();
    /** For the steps of a schedule in which a server is elected, by id: that server and its voters. */
    private final Map<LinkedSchedule, Map<Integer, SortedSet<Integer>>> elections = new HashMap<>();

    /** The grade of the worst finding so far. */
    private Grade worst = Grade.DEVIATES;

    private int runs = 0;

    HarmSearch(TestCluster cluster, ConformOptions options, List<LinkedSchedule> findings) {
        this.cluster = cluster;
        this.options = options;
        this.rng = new Rng(options.seed());
        for (LinkedSchedule schedule : findings) {
            List<Item> items =
                    schedule.items().stream().filter(item -> !isSlice(item)).toList();
            if (!items.isEmpty()) {
                found.add(schedule.with(items));
            }
        }
    }

    /** What follows from a slice has a limited grade: at most "unsafe" for a port, and "deviates" for an existing Raft. */
    private static boolean isSlice(Item item) {
        return ClusterRun.input(item.decision()) instanceof Send;
    }

    /** The number of runs so far. */
    int runs() {
        return runs;
    }

    /**
     * Returns the run that ends in the worst finding, if that is worse than a grade; otherwise null.
     *
     * @param budget in the units of {@link TestCluster#cost}
     */
    @Nullable
    RunResult search(Grade toBeat, long budget) throws InterruptedException {
        long end = cluster.cost() + budget;
        worst = toBeat;
        RunResult best = null;
        while (cluster.cost() < end && worst != Grade.LOSES_DATA) {
            runs++;
            RunResult result = nextRun();
            Failure failure = result.failure();
            Grade grade = failure == null ? null : failure.grade();
            if (failure == null || grade == null) {
                continue;
            }
            RunResult upToFailure = result.upTo(failure);
            if (grade == Grade.UNSAFE
                    && unsafe.size() < MOST_STARTS
                    && upToFailure.steps().stream().noneMatch(HarmSearch::isSlice)) {
                unsafe.add(upToFailure.schedule());
            }
            boolean isShorter = grade == worst
                    && best != null
                    && failure.step() < best.steps().size();
            if (!worst.isAtLeast(grade) || isShorter) {
                worst = grade;
                best = upToFailure;
            }
        }
        return best;
    }

    private RunResult nextRun() throws InterruptedException {
        if (runs % ELECT_TWICE_EVERY == 0) {
            Setup three = resized(cluster.setup(new RandomRun(options, 1)), 3);
            return cluster.executeWithoutSteps(
                    three, run -> new SceneSteps(run, options.seed() + runs).playTwoElections());
        } else if (!unsafe.isEmpty() && rng.chance(0.5)) {
            return continued(Scene.any(rng, unsafe));
        } else if (!found.isEmpty() && rng.chance(0.4)) {
            LinkedSchedule start = Scene.any(rng, found);
            return rng.chance(0.25) ? continued(start) : stretched(start);
        }
        RandomRun plan = new RandomRun(options.withSeed(rng.below(Integer.MAX_VALUE)), 1 + rng.below(1000));
        Setup setup = cluster.setup(plan);
        if (setup.nodes() > 1 && rng.chance(0.1)) {
            return cluster.executeWithoutSteps(setup, plan.steps(setup, cluster.isExact()));
        }
        // A finding may need the options of its run, and harm may need others.
        Setup like = found.isEmpty() || rng.chance(0.4)
                ? setup
                : Scene.any(rng, found).setup();
        Setup sized = resized(like.with(like.nodes(), rng.oneOf(1, 2, 16)), rng.oneOf(3, 3, 4, 5, 5, 5));
        return withScenes(
                like.voters() > 0 ? sized.voting(Math.max(1, sized.nodes() - rng.below(3))) : sized,
                run -> {},
                3 + rng.below(7));
    }

    /** A cluster of at least this size, unless the test is for one size. */
    private Setup resized(Setup setup, int nodes) {
        return setup.with(Math.max(setup.nodes(), options.nodes() > 0 ? options.nodes() : nodes), setup.maxEntries());
    }

    private RunResult withScenes(Setup setup, Scheduler beginning, int scenes) throws InterruptedException {
        return cluster.executeWithoutSteps(setup, run -> {
            beginning.decide(run);
            boolean slicesMayHelp = cluster.isExact() && worst != Grade.UNSAFE && runs > RUNS_WITHOUT_SLICES;
            SceneSteps steps =
                    new SceneSteps(run, rng.below(Integer.MAX_VALUE)).withSlices(slicesMayHelp && rng.chance(0.3));
            steps.followUp(rng.oneOf(0, 0, 1, 2, 3));
            if (!unsafe.isEmpty() && rng.chance(0.3)) {
                steps.playRivals();
            } else if (run.hasOption(Extra.MEMBERS) && rng.chance(0.3)) {
                steps.playChangeOnOneSide();
            }
            steps.playRandom(scenes);
            steps.playLast();
        });
    }

    private RunResult continued(LinkedSchedule start) throws InterruptedException {
        return withScenes(start.setup(), run -> start.items().forEach(run::carryOut), rng.below(5));
    }

    /**
     * Follows a schedule with more servers, more proposals, and scenes of rival leaders in between. Shortening has removed
     * these, but harm needs them. An election that now fails is repeated.
     */
    private RunResult stretched(LinkedSchedule start) throws InterruptedException {
        Map<Integer, SortedSet<Integer>> voters = elections(start);
        List<Integer> ids = start.items().stream().map(Item::id).toList();
        List<Integer> rivalsBefore = new ArrayList<>();
        for (int k = rng.oneOf(0, 1, 1, 1, 2); k > 0; k--) {
            rivalsBefore.add(
                    Scene.any(rng, !voters.isEmpty() && rng.chance(0.6) ? new TreeSet<>(voters.keySet()) : ids));
        }
        Setup setup = resized(start.setup(), rng.oneOf(3, 3, 3, 5, 5));
        int nodes = setup.nodes();
        double proposes = rng.oneOf(0.0, 0.15, 0.4);
        Scheduler beginning = run -> {
            SceneSteps steps = new SceneSteps(run, rng.below(Integer.MAX_VALUE));
            // Inserted steps get ids above those of the schedule.
            run.carryOut(new Item(Collections.max(ids) + 1, new HealAll()));
            Map<Integer, Integer> repeated = new HashMap<>();
            for (Item item : start.items()) {
                int node = item.decision().node();
                for (int k = Collections.frequency(rivalsBefore, item.id()); k > 0; k--) {
                    steps.play(steps.randomScene(1 + (node + rng.below(Math.max(1, nodes - 1))) % nodes));
                }
                steps.holdBack();
                int sentBy = repeated.getOrDefault(item.sentBy(), item.sentBy());
                run.carryOut(new Item(item.id(), item.decision(), sentBy, item.ordinal(), item.timeless()));
                SortedSet<Integer> its = voters.get(item.id());
                if (its != null && !run.leads(node)) {
                    steps.elect(node, Scene.group(rng, nodes, rng.chance(0.7) ? its : Set.of(node), nodes / 2 + 1));
                    repeated.put(item.id(), run.record().id);
                }
                if (node > 0 && rng.chance(proposes)) {
                    steps.propose(node, 1 + rng.below(3));
                }
            }
        };
        return withScenes(setup, beginning, rng.below(4));
    }

    private Map<Integer, SortedSet<Integer>> elections(LinkedSchedule schedule) throws InterruptedException {
        Map<Integer, SortedSet<Integer>> known = elections.get(schedule);
        if (known != null) {
            return known;
        }
        Map<Integer, SortedSet<Integer>> voters = new HashMap<>();
        Map<Integer, SortedSet<Integer>> heard = new HashMap<>();
        cluster.executeWithoutSteps(schedule.setup(), run -> {
            for (Item item : schedule.items()) {
                int node = item.decision().node();
                MessageRef message = item.decision().message();
                boolean led = node == 0 || run.leads(node);
                run.carryOut(item);
                SortedSet<Integer> senders = heard.computeIfAbsent(node, first -> new TreeSet<>());
                if (message == null) {
                    senders.clear();
                } else {
                    senders.add(message.from());
                }
                senders.add(node);
                if (!led && run.leads(node)) {
                    voters.put(item.id(), new TreeSet<>(senders));
                }
            }
        });
        elections.put(schedule, voters);
        return voters;
    }
}
