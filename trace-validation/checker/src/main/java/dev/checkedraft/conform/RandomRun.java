package dev.checkedraft.conform;

import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Chooses the cluster and the kind of steps for a run of a test.
 *
 * @param number the number of the run, from 1
 */
record RandomRun(ConformOptions options, int number) {
    /** The first run that is driven by ticks alone. */
    private static final int FIRST_BY_CLOCK = 2;

    /** A scene has about so many steps. */
    private static final int STEPS_OF_SCENE = 30;

    private static final long HIGH_TERM = (1L << 32) - 2;
    private static final int HIGH_LOG = 5;
    /** The first term for ports that speak version 1. No run has enough elections to reach the limit from here. */
    private static final long HIGH_TERM_IN_1 = Answer.GREATEST_IN_1 - 1_000_000;

    private static final List<List<String>> UNUSUAL_NAMES = List.of(
            // The alphabetical order differs from that of the nodes.
            List.of("n9", "n2", "n1", "n5", "n4", "n3", "n8", "n6", "n7"),
            List.of("1", "0", "10", "01", "-1", "2", "1.0", "1e1", "007"),
            List.of("N1", "db-1:2380", "x".repeat(64), "10.0.0.1:2380", "node.example.org", "_", ".", ":", "-"),
            List.of("__proto__", "null", "constructor", "true", "None", "undefined", "length", "NaN", "toString"));

    long seed() {
        return options.seed() * 1_000_003 + number;
    }

    /** Whether this is one of the runs {@code first}, {@code first + every}, and so on. */
    private boolean is(int first, int every) {
        return number % every == first;
    }

    /** Whether the run has processes of its own. That of a port is also repeated, and every crash kills the process. */
    boolean isSpecial() {
        return is(1, 50) || number == FIRST_BY_CLOCK;
    }

    /** Whether the run of a port starts with a log, in a term that does not fit into 32 bits. */
    boolean isHigh() {
        return is(16, 20);
    }

    /** Whether the run consists of scenes. Those with lower numbers find more deviations. */
    private boolean hasScenes() {
        return number > 20 && is(7, 10);
    }

    /** A cluster with the usual names, empty logs, and the requested size or mostly three nodes. */
    Setup setup() {
        int mixed = hasScenes() ? (is(7, 20) ? 5 : 3) : new int[] {4, 3, 3, 2, 3, 5, 3, 4, 3, 1}[number % 10];
        int maxEntries = new int[] {16, 1, 2, 16}[number % 4];
        return new Setup(options.nodes() > 0 ? options.nodes() : mixed, 10, 20, 3, maxEntries, seed() & 0x7fffffff);
    }

    /** The cluster for a port, sometimes with unusual names or high terms, as far as its protocol allows. */
    Setup setup(int protocol) {
        Setup setup = setup();
        if (is(4, 7)) {
            setup = setup.named(
                    UNUSUAL_NAMES.get(number / 7 % UNUSUAL_NAMES.size()).subList(0, setup.nodes()));
        }
        setup = isHigh() ? setup.from(protocol < 2 ? HIGH_TERM_IN_1 : HIGH_TERM, HIGH_LOG) : setup;
        return options.extras().contains(Extra.MEMBERS) ? setup.voting(setup.nodes() / 2 + 1) : setup;
    }

    /**
     * The cluster for an existing Raft, with the requested options or, by default, in turn: all options, none, and some
     * without changes of members. Every second selection is a single option, since others can hide its bugs.
     */
    Setup setup(PortCapabilities capabilities) {
        Setup setup = setup();
        List<String> can = new ArrayList<>(capabilities.with());
        boolean mayBeAlone = !can.remove(PortCapabilities.NOT_ALONE);
        if (!mayBeAlone && options.nodes() == 0 && setup.nodes() == 1) {
            setup = setup.with(3, setup.maxEntries());
        }
        if (options.strict() && !capabilities.onAppend()) {
            // Raft.tla does not allow these changes. If --members asks for them, the run reports that.
            can.remove(PortCapabilities.MEMBERS);
        }
        boolean mayShrinkToOne = can.remove(PortCapabilities.ONE_VOTER);
        boolean hasLearners = can.remove(PortCapabilities.LEARNERS);
        boolean followersRead = can.remove(PortCapabilities.FOLLOWER_READS);
        List<String> with = new ArrayList<>(options.extras().isEmpty() ? can : Extra.names(options.extras()));
        if (options.extras().isEmpty() && !is(0, 3)) {
            with.remove(PortCapabilities.MEMBERS);
            Rng rng = new Rng(~seed());
            String alone = is(2, 6) && !with.isEmpty() ? with.get(number / 6 % with.size()) : "";
            with.removeIf(option -> is(1, 3) || (alone.isEmpty() ? rng.chance(0.5) : !option.equals(alone)));
        }
        with.remove(PortCapabilities.SLICES);
        if (followersRead && with.contains(Extra.READS.label())) {
            with.add(PortCapabilities.FOLLOWER_READS);
        }
        if (with.remove(PortCapabilities.MEMBERS)) {
            if (mayShrinkToOne) {
                with.add(PortCapabilities.ONE_VOTER);
            }
            if (hasLearners && is(0, 2)) {
                with.add(PortCapabilities.LEARNERS);
            }
            // Without slices, since a server cannot create its own entry from a description of voters.
            int size = options.nodes() > 0 ? setup.nodes() : Math.max(4, setup.nodes());
            // Most clusters grow from one server. Without --nodes and --with, other runs have a single voter anyway.
            boolean growsFromOne = mayBeAlone
                    && is(0, 30)
                    && options.nodes() == 0
                    && options.extras().isEmpty();
            return setup.doing(with).with(size, setup.maxEntries()).voting(growsFromOne ? 1 : Math.min(3, size));
        } else if (can.contains(PortCapabilities.SLICES)) {
            with.add(PortCapabilities.SLICES);
        }
        return setup.doing(with);
    }

    /** @param isPort whether the nodes speak version 1 or 2 of the protocol */
    Scheduler steps(Setup setup, boolean isPort) {
        // Without the check of steps, a bug only shows by its harm, which scenes bring about much sooner.
        return run -> (hasScenes() || (!run.checker.hasStates() && setup.nodes() > 2 && !is(1, 5))
                        ? scenes()
                        : withoutScenes(setup, isPort))
                .decide(run);
    }

    private Scheduler scenes() {
        return run -> {
            new SceneSteps(run, seed()).playRandom(Math.max(1, options.steps() / STEPS_OF_SCENE));
            run.recover();
        };
    }

    private Scheduler withoutScenes(Setup setup, boolean isPort) {
        boolean hasMembers = setup.voters() > 0;
        boolean hasOptions = !Set.of(Extra.MEMBERS).containsAll(options.extras());
        if (isPort && is(FIRST_BY_CLOCK, 20)) {
            return new ClockSteps();
        } else if (isPort ? hasOptions && is(3, 4) : !hasMembers && is(4, 5)) {
            return new PartitionSteps(seed(), !isPort && setup.options().contains(Extra.SNAPSHOTS.label()));
        } else if (hasMembers && (isPort ? is(1, hasOptions ? 4 : 8) : is(21, 24))) {
            return new OverlappingChangeSteps(seed());
        }
        return isPort
                ? new PortSteps(seed(), setup, options.steps())
                : new ExistingSteps(seed(), setup, options.steps(), options.level() == Level.ALL);
    }
}
