package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.schedule.Decision.CheckProgress;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Derives one run's cluster setup and step generator from the seed and the run number.
 *
 * @param number the run number, starting at 1
 * @param isForScenario whether this run only supplies the setup for a {@link Scenario}
 */
public record RandomRun(GeneratorOptions options, int number, boolean isForScenario) {
    /** The number of the first run that tests a port's timers. About one later run in 20 does too. */
    private static final int FIRST_TIMER_RUN = 2;
    /**
     * The number of initial runs that cycle through the values of each choice, so that even a small test has all cluster sizes.
     */
    private static final int ROUND_ROBIN_RUNS = 20;

    /** One run in this many ends with a {@link CheckProgress}. Ports get fewer, since their timers are checked exactly. */
    private static final int PROGRESS_INTERVAL = 7;

    private static final int PORT_PROGRESS_INTERVAL = 23;

    /** One run in this many is followed by {@link IsolationSteps}. Ports get fewer, since each tick is a line to a process. */
    private static final int ISOLATION_INTERVAL = 23;

    private static final int PORT_ISOLATION_INTERVAL = 47;

    /** The sources of a run's random choices. Seeds depend on the order and number of these constants. */
    private enum Aspect {
        SIZE,
        MESSAGE_LIMIT,
        KIND,
        SCENARIO,
        SHORT_SCENARIOS,
        TERM,
        NAMES,
        OPTIONS,
        MEMBERS,
        LEARNERS,
        VOTERS
    }

    private static final long HIGH_TERM = (1L << 32) - 2;
    private static final int HIGH_TERM_LOG_LENGTH = 5;

    private static final List<List<String>> UNUSUAL_NAMES = List.of(
            // The alphabetical order of these names differs from the order of the nodes.
            List.of("n9", "n2", "n1", "n5", "n4", "n3", "n8", "n6", "n7"),
            List.of("1", "0", "10", "01", "-1", "2", "1.0", "1e1", "007"),
            List.of("N1", "db-1:2380", "x".repeat(64), "10.0.0.1:2380", "node.example.org", "_", ".", ":", "-"),
            List.of("__proto__", "null", "constructor", "true", "None", "undefined", "length", "NaN", "toString"));

    public RandomRun(GeneratorOptions options, int number) {
        this(options, number, false);
    }

    public long seed() {
        return options.seed() * 1_000_003 + number;
    }

    /**
     * Draws a number below the bound, independently for each aspect. The first runs cycle through the values, so a test
     * such as {@code draw(aspect, 20) == 16} holds in run 16, and later in one run in 20.
     */
    @SuppressWarnings("EnumOrdinal") // any distinct numbers will do
    private int draw(Aspect aspect, int bound) {
        return number <= ROUND_ROBIN_RUNS
                ? number % bound
                : new Rng(seed() * Aspect.values().length + aspect.ordinal()).below(bound);
    }

    /** Whether the run avoids shared processes. For a port, it is also repeated, and each crash kills a process. */
    public boolean needsOwnProcesses() {
        return number % 50 == 1 || number == FIRST_TIMER_RUN;
    }

    /** Whether a port starts with a non-empty log, in a term that overflows a 32-bit integer. */
    private boolean startsInHighTerm() {
        return draw(Aspect.TERM, 20) == 16;
    }

    /**
     * Whether the run consists of several short scenarios. Ports get fewer, because strict trace validation exposes
     * their bugs long before any safety violation.
     */
    public boolean hasShortScenarios(boolean isPort) {
        return number > ROUND_ROBIN_RUNS
                && options.level() != Level.ELECTION
                && draw(Aspect.SHORT_SCENARIOS, 100) < (isPort ? 16 : 55);
    }

    /** Whether {@link IsolationSteps} follow this run. */
    public boolean isolatesMinority(boolean isPort) {
        return number % (isPort ? PORT_ISOLATION_INTERVAL : ISOLATION_INTERVAL) == 3 && options.nodes() != 1;
    }

    /** The base setup: default names, empty logs, and the requested size or mostly three nodes. */
    public Setup setup() {
        int mixedSize = new int[] {4, 3, 3, 2, 3, 5, 3, 4, 3, 1}[draw(Aspect.SIZE, 10)];
        int maxEntries = new int[] {16, 1, 2, 16}[draw(Aspect.MESSAGE_LIMIT, 4)];
        // Election timeouts are 10 to 20 ticks, and the heartbeat interval is 3.
        return new Setup(options.nodes() > 0 ? options.nodes() : mixedSize, 10, 20, 3, maxEntries, seed() & 0x7fffffff);
    }

    /** A run with a random number, beyond the first {@link #ROUND_ROBIN_RUNS}. */
    public static RandomRun any(GeneratorOptions options, Rng rng, boolean isForScenario) {
        return new RandomRun(options, ROUND_ROBIN_RUNS + 1 + rng.below(1_000_000), isForScenario);
    }

    /** Resizes a setup for a scenario, so that successive leaders can use different quorums. */
    public Setup forScenario(Setup setup) {
        Rng rng = new Rng(~seed() + 1);
        boolean changesMembership = setup.voters() > 0;
        int mixedSize = changesMembership ? rng.oneOf(3, 4, 4, 5, 5, 5, 5, 5, 5) : rng.oneOf(3, 3, 3, 3, 3, 3, 4, 5, 5);
        int size = options.nodes() > 0 ? options.nodes() : mixedSize;
        int minVoters = Math.min(setup.voters(), Math.min(size, 2));
        Setup sized = setup.with(size, rng.oneOf(1, 1, 2, 16, 16, 16, 16));
        return changesMembership ? sized.voting(Math.max(minVoters, size - rng.oneOf(0, 0, 1, 1, 2, 2, 2))) : sized;
    }

    /** The cluster for a port, sometimes with unusual names or high terms. */
    public Setup portSetup() {
        Setup setup = setup();
        if (draw(Aspect.NAMES, 7) == 4) {
            setup = setup.named(
                    UNUSUAL_NAMES.get(number / 7 % UNUSUAL_NAMES.size()).subList(0, setup.nodes()));
        }
        setup = startsInHighTerm() ? setup.from(HIGH_TERM, HIGH_TERM_LOG_LENGTH) : setup;
        return options.extras().contains(Extra.MEMBERS) ? setup.voting(setup.nodes() / 2 + 1) : setup;
    }

    /** An adapter's setup, with the requested features or a random subset. A third of the runs change membership. */
    public Setup adapterSetup(PortCapabilities capabilities) {
        Setup setup = setup();
        List<String> supported = new ArrayList<>(capabilities.with());
        boolean allowsSingleNode = !supported.remove(PortCapabilities.NOT_ALONE);
        if (!allowsSingleNode && options.nodes() == 0 && setup.nodes() == 1) {
            setup = setup.with(3, setup.maxEntries());
        }
        if (options.strict() && !capabilities.onAppend()) {
            // --strict forbids changes that take effect on commit. If --members asks for them, the run is undecided.
            supported.remove(PortCapabilities.MEMBERS);
        }
        // These three only modify another feature, so they are not drawn by themselves.
        boolean mayShrinkToOne = supported.remove(PortCapabilities.ONE_VOTER);
        boolean hasLearners = supported.remove(PortCapabilities.LEARNERS);
        boolean followersRead = supported.remove(PortCapabilities.FOLLOWER_READS);
        List<String> enabled =
                options.extras().isEmpty() ? drawFeatures(supported) : new ArrayList<>(Extra.names(options.extras()));
        enabled.remove(PortCapabilities.SLICES);
        if (followersRead && enabled.contains(Extra.READS.label())) {
            enabled.add(PortCapabilities.FOLLOWER_READS);
        }
        if (enabled.remove(PortCapabilities.MEMBERS)) {
            if (mayShrinkToOne) {
                enabled.add(PortCapabilities.ONE_VOTER);
            }
            if (hasLearners && draw(Aspect.LEARNERS, 2) == 0) {
                enabled.add(PortCapabilities.LEARNERS);
            }
            // Membership runs get no synthetic AppendEntries: an adapter cannot build a native configuration entry.
            int size = options.nodes() > 0 ? setup.nodes() : Math.max(4, setup.nodes());
            // Real clusters often grow from one server. Start from one voter only if the user gave neither --nodes nor
            // --with.
            boolean growsFromOne = allowsSingleNode
                    && draw(Aspect.VOTERS, 12) == 11
                    && options.nodes() == 0
                    && options.extras().isEmpty();
            return setup.doing(enabled).with(size, setup.maxEntries()).voting(growsFromOne ? 1 : Math.min(3, size));
        } else if (supported.contains(PortCapabilities.SLICES)) {
            enabled.add(PortCapabilities.SLICES);
        }
        return setup.doing(enabled);
    }

    private List<String> drawFeatures(List<String> supported) {
        List<String> others = new ArrayList<>(supported);
        boolean changesMembership =
                others.remove(PortCapabilities.MEMBERS) && draw(Aspect.MEMBERS, isForScenario ? 2 : 3) == 0;
        // Few runs change membership, so two thirds of those enable all other features too.
        boolean enablesAll = changesMembership && !isForScenario && draw(Aspect.OPTIONS, 6) % 3 != 2;
        List<String> enabled = enablesAll ? others : randomSubset(others);
        enabled.addAll(changesMembership ? List.of(PortCapabilities.MEMBERS) : List.of());
        return enabled;
    }

    /** Swarm testing: enables all features, none, some or just one, since one feature can hide another's bugs. */
    private List<String> randomSubset(List<String> offered) {
        Rng rng = new Rng(~seed());
        List<String> enabled = new ArrayList<>(offered);
        if (isForScenario) {
            // Scenarios use features as needed, but PreVote and CheckQuorum make every election longer.
            Set<String> slow = Set.of(Extra.PRE_VOTE.label(), Extra.CHECK_QUORUM.label());
            enabled.removeIf(option -> !rng.chance(slow.contains(option) ? 0.2 : 0.8));
            return enabled;
        }
        String single = enabled.isEmpty() ? "" : enabled.get(number / 6 % enabled.size());
        switch (draw(Aspect.OPTIONS, 6)) {
            case 1, 4 -> enabled.clear();
            case 2 -> enabled.removeIf(option -> !option.equals(single));
            case 5 -> enabled.removeIf(option -> rng.chance(0.5));
            default -> {}
        }
        return enabled;
    }

    public Scheduler steps(Setup setup, boolean isPort) {
        return run -> {
            // Without trace validation, a bug shows only as a safety violation, which scenarios reach much sooner.
            if (hasShortScenarios(isPort) || (!run.hasStates() && setup.nodes() > 2 && draw(Aspect.SCENARIO, 5) != 1)) {
                new Scenario(run, seed(), /* sendsSlices= */ false).play();
                if (draw(Aspect.KIND, 5) == 2) {
                    run.recover();
                }
            } else {
                randomSteps(setup, isPort).decide(run);
            }
            // The interval is coprime with those of the first runs' other choices, so that it meets all of them.
            if (setup.nodes() > 1 && number % (isPort ? PORT_PROGRESS_INTERVAL : PROGRESS_INTERVAL) == 1) {
                run.step(new CheckProgress(run.ticksToRecover()));
            }
        };
    }

    /**
     * Chooses the workload. A port gets timer tests in 5% of the runs, partitions in 25% if it has optional features,
     * and overlapping membership changes in 12.5%, or 25% with other features. An existing implementation gets
     * partitions in 10% of the runs with fixed voters, and overlapping changes in 12.5% of the others.
     */
    Scheduler randomSteps(Setup setup, boolean isPort) {
        boolean changesMembership = setup.voters() > 0;
        boolean hasOtherFeatures = !Set.of(Extra.MEMBERS).containsAll(options.extras());
        int kind = draw(Aspect.KIND, 40);
        // A single-node cluster of an existing implementation may report a commit before its fsync, so it gets no
        // crashes.
        boolean isSingleNode = setup.nodes() == 1 && options.nodes() == 0;
        boolean testsPartitions =
                isPort ? hasOtherFeatures && kind % 4 == 3 : !changesMembership && (kind % 10 == 4 || isSingleNode);
        int portOverlapInterval = hasOtherFeatures ? 4 : 8;
        boolean overlapsChanges = changesMembership && (isPort ? kind % portOverlapInterval == 1 : kind >= 35);
        if (isPort && kind % 20 == FIRST_TIMER_RUN) {
            return new ClockSteps();
        } else if (testsPartitions) {
            boolean losesMessages = !isPort && setup.options().contains(Extra.SNAPSHOTS.label());
            return new PartitionSteps(seed(), isPort ? 4 : 2, losesMessages);
        } else if (overlapsChanges) {
            return new OverlappingChangeSteps(seed());
        }
        return isPort
                ? new PortSteps(seed(), setup, options.steps())
                : new ExistingSteps(seed(), setup, options.steps(), options.level() == Level.ALL);
    }
}
