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
 * @param isForStory whether it only chooses the cluster of a short {@link Story}
 */
record RandomRun(ConformOptions options, int number, boolean isForStory) {
    RandomRun(ConformOptions options, int number) {
        this(options, number, false);
    }

    /** The first run that is driven by ticks alone. */
    private static final int FIRST_BY_CLOCK = 2;

    /** So many runs go through the sizes and kinds in turn, so that even a small test has all of them. */
    private static final int RUNS_IN_TURN = 20;

    /** What is drawn for a run. */
    private enum Aspect {
        SIZE,
        MESSAGE_LIMIT,
        KIND,
        STORY,
        SHORT_STORIES,
        TERM,
        NAMES,
        OPTIONS,
        MEMBERS,
        LEARNERS,
        VOTERS
    }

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

    /** Draws a number below a bound, independently for each aspect. The first runs take the numbers in turn. */
    @SuppressWarnings("EnumOrdinal") // any distinct numbers will do
    private int draw(Aspect aspect, int bound) {
        return number <= RUNS_IN_TURN
                ? number % bound
                : new Rng(seed() * Aspect.values().length + aspect.ordinal()).below(bound);
    }

    /** Whether the run has processes of its own. That of a port is also repeated, and every crash kills the process. */
    boolean isSpecial() {
        return number % 50 == 1 || number == FIRST_BY_CLOCK;
    }

    /** Whether the run of a port starts with a log, in a term that does not fit into 32 bits. */
    boolean isHigh() {
        return draw(Aspect.TERM, 20) == 16;
    }

    /**
     * Whether the run consists of several short stories. Ports get fewer, since the exact check of their steps shows a bug
     * long before its harm.
     */
    boolean hasShortStories(boolean isPort) {
        return number > RUNS_IN_TURN
                && options.level() != Level.ELECTION
                && draw(Aspect.SHORT_STORIES, 100) < (isPort ? 16 : 55);
    }

    /** A cluster with the usual names, empty logs, and the requested size or mostly three nodes. */
    Setup setup() {
        int mixed = new int[] {4, 3, 3, 2, 3, 5, 3, 4, 3, 1}[draw(Aspect.SIZE, 10)];
        int maxEntries = new int[] {16, 1, 2, 16}[draw(Aspect.MESSAGE_LIMIT, 4)];
        return new Setup(options.nodes() > 0 ? options.nodes() : mixed, 10, 20, 3, maxEntries, seed() & 0x7fffffff);
    }

    /** A run that is not one of the first. */
    static RandomRun any(ConformOptions options, Rng rng, boolean isForStory) {
        return new RandomRun(options, RUNS_IN_TURN + 1 + rng.below(1_000_000), isForStory);
    }

    /** The cluster of this run, changed to a size in which leaders can have different followers. */
    Setup forStory(Setup setup) {
        Rng rng = new Rng(~seed() + 1);
        boolean hasMembers = setup.voters() > 0;
        int mixed = hasMembers ? rng.oneOf(3, 4, 4, 5, 5, 5, 5, 5, 5) : rng.oneOf(3, 3, 3, 3, 3, 3, 4, 5, 5);
        int size = options.nodes() > 0 ? options.nodes() : mixed;
        int fewest = Math.min(setup.voters(), Math.min(size, 2));
        Setup sized = setup.with(size, rng.oneOf(1, 1, 2, 16, 16, 16, 16));
        return hasMembers ? sized.voting(Math.max(fewest, size - rng.oneOf(0, 0, 1, 1, 2, 2, 2))) : sized;
    }

    /** The cluster for a port, sometimes with unusual names or high terms, as far as its protocol allows. */
    Setup setup(int protocol) {
        Setup setup = setup();
        if (draw(Aspect.NAMES, 7) == 4) {
            setup = setup.named(
                    UNUSUAL_NAMES.get(number / 7 % UNUSUAL_NAMES.size()).subList(0, setup.nodes()));
        }
        setup = isHigh() ? setup.from(protocol < 2 ? HIGH_TERM_IN_1 : HIGH_TERM, HIGH_LOG) : setup;
        return options.extras().contains(Extra.MEMBERS) ? setup.voting(setup.nodes() / 2 + 1) : setup;
    }

    /**
     * The cluster for an existing Raft, with the requested options, or by default a selection. A third of those have
     * changes of members.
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
        if (options.extras().isEmpty()) {
            boolean hasMembers = with.remove(PortCapabilities.MEMBERS) && draw(Aspect.MEMBERS, isForStory ? 2 : 3) == 0;
            // Few runs change members, so most of these have all other options, too.
            with = hasMembers && !isForStory && draw(Aspect.OPTIONS, 6) % 3 != 2 ? with : select(with);
            with.addAll(hasMembers ? List.of(PortCapabilities.MEMBERS) : List.of());
        }
        with.remove(PortCapabilities.SLICES);
        if (followersRead && with.contains(Extra.READS.label())) {
            with.add(PortCapabilities.FOLLOWER_READS);
        }
        if (with.remove(PortCapabilities.MEMBERS)) {
            if (mayShrinkToOne) {
                with.add(PortCapabilities.ONE_VOTER);
            }
            if (hasLearners && draw(Aspect.LEARNERS, 2) == 0) {
                with.add(PortCapabilities.LEARNERS);
            }
            // Without slices, since a server cannot create its own entry from a description of voters.
            int size = options.nodes() > 0 ? setup.nodes() : Math.max(4, setup.nodes());
            // Most clusters grow from one server. Without --nodes and --with, other runs have a single voter anyway.
            boolean growsFromOne = mayBeAlone
                    && draw(Aspect.VOTERS, 12) == 11
                    && options.nodes() == 0
                    && options.extras().isEmpty();
            return setup.doing(with).with(size, setup.maxEntries()).voting(growsFromOne ? 1 : Math.min(3, size));
        } else if (can.contains(PortCapabilities.SLICES)) {
            with.add(PortCapabilities.SLICES);
        }
        return setup.doing(with);
    }

    /** Selects all options, none, some, or a single one, since others can hide its bugs. */
    private List<String> select(List<String> offered) {
        Rng rng = new Rng(~seed());
        List<String> with = new ArrayList<>(offered);
        if (isForStory) {
            // A story decides itself whether it uses these, but PreVote and CheckQuorum make every election longer.
            Set<String> slow = Set.of(Extra.PRE_VOTE.label(), Extra.CHECK_QUORUM.label());
            with.removeIf(option -> !rng.chance(slow.contains(option) ? 0.2 : 0.8));
            return with;
        }
        String alone = with.isEmpty() ? "" : with.get(number / 6 % with.size());
        switch (draw(Aspect.OPTIONS, 6)) {
            case 1, 4 -> with.clear();
            case 2 -> with.removeIf(option -> !option.equals(alone));
            case 5 -> with.removeIf(option -> rng.chance(0.5));
            default -> {}
        }
        return with;
    }

    /** @param isPort whether the nodes speak version 1 or 2 of the protocol */
    Scheduler steps(Setup setup, boolean isPort) {
        return run -> {
            // Without the check of steps, a bug only shows by its harm, which a story brings about much sooner.
            if (hasShortStories(isPort)
                    || (!run.checker.hasStates() && setup.nodes() > 2 && draw(Aspect.STORY, 5) != 1)) {
                new Story(run, seed(), false).play();
                if (draw(Aspect.KIND, 5) == 2) {
                    run.recover();
                }
            } else {
                withoutStory(setup, isPort).decide(run);
            }
        };
    }

    Scheduler withoutStory(Setup setup, boolean isPort) {
        boolean hasMembers = setup.voters() > 0;
        boolean hasOptions = !Set.of(Extra.MEMBERS).containsAll(options.extras());
        int kind = draw(Aspect.KIND, 40);
        // A server that is alone may report a commit before its disk is ready, which only a crash would make a finding.
        boolean isAlone = setup.nodes() == 1 && options.nodes() == 0;
        if (isPort && kind % 20 == FIRST_BY_CLOCK) {
            return new ClockSteps();
        } else if (isPort ? hasOptions && kind % 4 == 3 : !hasMembers && (kind % 10 == 4 || isAlone)) {
            return new PartitionSteps(
                    seed(), isPort ? 4 : 2, !isPort && setup.options().contains(Extra.SNAPSHOTS.label()));
        } else if (hasMembers && (isPort ? kind % (hasOptions ? 4 : 8) == 1 : kind >= 35)) {
            return new OverlappingChangeSteps(seed());
        }
        return isPort
                ? new PortSteps(seed(), setup, options.steps())
                : new ExistingSteps(seed(), setup, options.steps(), options.level() == Level.ALL);
    }
}
