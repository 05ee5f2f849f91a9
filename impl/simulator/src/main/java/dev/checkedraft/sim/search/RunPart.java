package dev.checkedraft.sim.search;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Milestone;
import dev.checkedraft.sim.Milestones;
import dev.checkedraft.sim.ServerProvider;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The simulation workloads of {@code raft verify}. Each is a group of random runs that covers different situations, and
 * names milestones that its runs must reach in total, so that it cannot pass vacuously.
 */
public enum RunPart {
    /** Every kind of fault, in short runs of small clusters. */
    FAULTS(2000),
    /** Runs driven by timers alone; then faults end, and the cluster must settle. */
    TICKS(200),
    /** Isolated nodes, whose timeouts are measured term after term. */
    ALONE(3),
    /** Long runs, with long logs and high terms. */
    LONG(20),
    /** Clusters of 8 and 9 nodes. */
    LARGE(80),
    /** Leaders that send arbitrary ranges of their logs, and old messages that arrive late. */
    PEERS(300),
    /** Terms and logs that start just below the limits of 16-bit and 32-bit integers, signed and unsigned. */
    LIMITS(100),
    /** Clusters whose voters change. */
    MEMBERS(200),
    /** PreVote, CheckQuorum, transfer and reads, driven by timers; then faults end, and each option must work. */
    OPTIONS(200),
    /** Log compaction and snapshot transfer, with membership changes in half of the runs. */
    SNAPSHOTS(300),
    /** Nodes of the {@code cluster} module, with their stores, state machines and clients. */
    NODES(200);

    /** The maximum time to settle, in ticks of every clock. An election takes at most 20. */
    private static final int TICKS_TO_SETTLE = 400;

    /** The option for runs in which n1's state machine loses its persisted keys. */
    static final String LOST_KEYS = "lost-keys";

    /** The option with which a node's disk is replaced at some restarts. */
    static final String NEW_DISKS = "new-disks";

    private final int runs;

    RunPart(int runs) {
        this.runs = runs;
    }

    /** Whether the class path contains the servers that this part runs. */
    public boolean isHere() {
        return this != NODES || ServerProvider.has(Setup.NODE);
    }

    /** The default number of runs. */
    public int runs() {
        return runs;
    }

    /** The part's name in reports. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The plan of this workload's random run for a seed. */
    public Plan plan(long seed) {
        Rng rng = new Rng(seed);
        rng.next();
        return switch (this) {
            case FAULTS -> Plan.of(seed, 300);
            case TICKS -> ticks(rng);
            case ALONE -> alone(rng);
            case LONG -> longRun(rng);
            case LARGE -> large(rng);
            case PEERS -> peers(rng);
            case LIMITS -> limits(rng);
            case MEMBERS -> Plan.ofMembers(seed, 300);
            case OPTIONS -> options(rng);
            case SNAPSHOTS -> snapshots(rng);
            case NODES -> nodes(rng);
        };
    }

    private static Plan options(Rng rng) {
        int nodes = rng.oneOf(2, 3, 3, 3, 4, 5, 5);
        Setup setup = setup(rng, nodes).voting(rng.oneOf(0, 0, nodes / 2 + 1)).doing(ServerProvider.OF_CORE);
        return new Plan(setup, FaultProfile.ticking(rng, nodes), rng.next(), 400).recovering(TICKS_TO_SETTLE);
    }

    private static Plan snapshots(Rng rng) {
        int nodes = rng.oneOf(2, 3, 3, 3, 4, 5);
        Setup setup = setup(rng, nodes).voting(rng.oneOf(0, nodes / 2 + 1)).doing(ServerProvider.OF_CORE);
        FaultProfile profile = rng.chance(0.7) ? FaultProfile.seekingBugs(rng) : FaultProfile.manyFaults(rng, nodes);
        return new Plan(setup, profile, rng.next(), 400).recovering(TICKS_TO_SETTLE);
    }

    private static Plan nodes(Rng rng) {
        int nodes = rng.oneOf(1, 2, 3, 3, 3, 4, 5);
        List<String> options = new ArrayList<>(List.of(Setup.NODE));
        boolean hasFiles = rng.chance(0.1);
        if (hasFiles) {
            options.add("files");
        }
        int voters = rng.oneOf(0, 0, 1, nodes / 2 + 1, nodes / 2 + 1);
        boolean hasDiskFaults = voters == 0 && nodes > 2;
        boolean losesKeys = hasDiskFaults && !hasFiles && rng.chance(0.5);
        if (hasDiskFaults) {
            options.add(losesKeys ? LOST_KEYS : NEW_DISKS);
        }
        if (rng.chance(0.25)) {
            options.add("empty");
        }
        Setup setup = setup(rng, nodes).voting(voters).doing(options);
        if (losesKeys) {
            // No recovery check: a leader that has lost its keys steps down, which would fail that check.
            return new Plan(setup, FaultProfile.steady(0, 0, 0.002, 0), rng.next(), 3_000);
        }
        FaultProfile profile = rng.chance(0.5) ? FaultProfile.seekingBugs(rng) : FaultProfile.ticking(rng, nodes);
        return new Plan(setup, profile, rng.next(), 800).recovering(TICKS_TO_SETTLE);
    }

    private static Plan ticks(Rng rng) {
        int nodes = rng.oneOf(2, 3, 3, 3, 4, 5, 5, 7);
        FaultProfile profile = FaultProfile.ticking(rng, nodes);
        return new Plan(setup(rng, nodes), profile, rng.next(), 400).recovering(TICKS_TO_SETTLE);
    }

    private static Plan alone(Rng rng) {
        int nodes = rng.oneOf(3, 4, 5);
        List<Decision> cuts = new ArrayList<>();
        for (int node = 1; node < nodes; node++) {
            cuts.add(new Partition(List.of(node)));
        }
        return new Plan(setup(rng, nodes), FaultProfile.isolated(), rng.next(), 2_500 * nodes, cuts, List.of());
    }

    private static Plan longRun(Rng rng) {
        int nodes = rng.oneOf(3, 3, 4, 5);
        return new Plan(setup(rng, nodes), FaultProfile.longRunning(rng), rng.next(), 5_000);
    }

    private static Plan large(Rng rng) {
        int nodes = rng.oneOf(8, 9);
        FaultProfile profile = rng.chance(0.5) ? FaultProfile.seekingBugs(rng) : FaultProfile.manyFaults(rng, nodes);
        return new Plan(setup(rng, nodes), profile, rng.next(), 400).recovering(TICKS_TO_SETTLE);
    }

    private static Plan peers(Rng rng) {
        int nodes = rng.oneOf(2, 3, 3, 3, 4, 5);
        return new Plan(setup(rng, nodes), FaultProfile.sendingSlices(rng), rng.next(), 300);
    }

    private static Plan limits(Rng rng) {
        int nodes = rng.oneOf(2, 3, 3, 3, 4);
        long term = rng.oneOf(1L << 15, 1L << 16, 1L << 30, 1L << 31, 1L << 32) - 1 - rng.below(8);
        int log = rng.chance(0.2) ? rng.oneOf(1 << 15, 1 << 16) - 1 - rng.below(8) : rng.oneOf(0, 0, 0, 2_000);
        Setup setup = setup(rng, nodes).from(term, log);
        if (log > 0 || !rng.chance(0.3)) {
            return new Plan(setup, FaultProfile.sendingSlices(rng), rng.next(), 300);
        }
        boolean is16Bits = rng.chance(0.1);
        List<Decision> beginning = oneLongLog(nodes, is16Bits ? (1 << 16) + 100 : rng.oneOf(1_010, 1_030));
        Plan plan =
                new Plan(setup.with(nodes, 16), FaultProfile.sendingSlices(rng), rng.next(), 300, beginning, List.of());
        // Allows for a leader that backs up one entry per round trip and then sends one per round trip, at two ticks
        // each.
        return is16Bits ? plan : plan.recovering(TICKS_TO_SETTLE + 5 * 1_030);
    }

    /**
     * All nodes elect node 1, which then has thousands of entries that the others lack. This exposes a core that packs the term
     * and the index of the last entry into one number: such a core considers the long log the most up to date, whatever the other
     * logs' terms.
     */
    private static List<Decision> oneLongLog(int nodes, int entries) {
        List<Decision> decisions = new ArrayList<>(List.of(new Timeout(1)));
        for (int voter = 2; voter <= nodes; voter++) {
            decisions.add(new Deliver(new MessageRef(1, voter, MessageKind.REQUEST_VOTE, -1)));
            decisions.add(new Deliver(new MessageRef(voter, 1, MessageKind.REQUEST_VOTE_RESPONSE, -1)));
        }
        decisions.add(new Append(1, "v", entries));
        if (nodes > 2) {
            // Node 3 elects node 2. Node 1 learns of the new term, and requests the vote of node 2.
            decisions.add(new Timeout(2));
            decisions.add(new Deliver(new MessageRef(2, 3, MessageKind.REQUEST_VOTE, -1)));
            decisions.add(new Deliver(new MessageRef(3, 2, MessageKind.REQUEST_VOTE_RESPONSE, -1)));
            decisions.add(new Deliver(new MessageRef(2, 1, MessageKind.REQUEST_VOTE, -1)));
            decisions.add(new Timeout(1));
            decisions.add(new Deliver(new MessageRef(1, 2, MessageKind.REQUEST_VOTE, -1)));
        }
        return decisions;
    }

    private static Setup setup(Rng rng, int nodes) {
        return Setup.of(nodes, rng.below(Integer.MAX_VALUE)).with(nodes, rng.oneOf(1, 1, 2, 16));
    }

    /** The minimum number of times that all runs together must reach each milestone. */
    private Map<Milestone, Integer> minimumCounts() {
        return switch (this) {
            case FAULTS ->
                Map.of(
                        Milestone.LEADER, 10_000,
                        Milestone.COMMIT, 10_000,
                        Milestone.TRUNCATION, 1_000,
                        Milestone.OLD_TERM_COMMIT, 2_000,
                        Milestone.MAJORITY_REFUSED, 1_000,
                        Milestone.ELECTION_LOST, 40,
                        Milestone.CRASH_BEFORE_PERSISTING, 200,
                        Milestone.CRASH_BEFORE_SENDING, 200);
            case TICKS ->
                Map.of(
                        Milestone.RECOVERY, 200,
                        Milestone.ELECTION, 400,
                        Milestone.VOTE_REFUSED, 250,
                        Milestone.STALE_MESSAGE, 500,
                        Milestone.RESTART, 100);
            case ALONE -> Map.of(Milestone.ELECTION, 300);
            case LONG ->
                Map.of(
                        Milestone.LONG_LOG, 10,
                        Milestone.HIGH_TERM, 8,
                        Milestone.MANY_VOTE_REQUESTS, 4,
                        Milestone.LATE_MESSAGE, 500,
                        Milestone.TRUNCATION, 50);
            case LARGE ->
                Map.of(
                        Milestone.LEADER, 200,
                        Milestone.RECOVERY, 80,
                        Milestone.COMMIT, 100,
                        Milestone.LEADER_DEPOSED, 100,
                        Milestone.MAJORITY_REFUSED, 15);
            case PEERS ->
                Map.of(
                        Milestone.SLICE, 2_000,
                        Milestone.REPEATED_MESSAGE, 3_000,
                        Milestone.TRUNCATION, 100,
                        Milestone.COMMIT, 1_000);
            case LIMITS ->
                Map.of(
                        Milestone.TERM_LIMIT, 150,
                        Milestone.LOG_LIMIT, 15,
                        Milestone.SLICE, 500,
                        Milestone.TRUNCATION, 30);
            case MEMBERS -> Map.of(Milestone.VOTERS_CHANGED, 100, Milestone.LEADER, 600, Milestone.TRUNCATION, 50);
            case OPTIONS ->
                Map.of(
                        Milestone.READ, 200,
                        Milestone.TRANSFER, 100,
                        Milestone.QUORUM_LOST, 50,
                        Milestone.RECOVERY, 200);
            case SNAPSHOTS ->
                Map.of(
                        Milestone.COMPACTED, 200,
                        Milestone.INSTALLED, 100,
                        Milestone.READ, 200,
                        Milestone.VOTERS_CHANGED, 50);
            case NODES ->
                Map.ofEntries(
                        Map.entry(Milestone.READ, 100),
                        Map.entry(Milestone.INSTALLED, 50),
                        Map.entry(Milestone.VOTERS_CHANGED, 50),
                        Map.entry(Milestone.QUORUM_LOST, 10),
                        Map.entry(Milestone.DISK_REPLACED, 6),
                        Map.entry(Milestone.RESTORED, 50),
                        Map.entry(Milestone.MACHINE_REPAIRED, 20),
                        Map.entry(Milestone.TERM_WENT_BACK, 2),
                        Map.entry(Milestone.NEW_CLUSTER, 50),
                        Map.entry(Milestone.WRITE_FORWARDED, 300),
                        Map.entry(Milestone.READ_FORWARDED, 100),
                        Map.entry(Milestone.WRITE_FORWARDED_AGAIN, 30),
                        Map.entry(Milestone.WRITE_REFUSED, 300),
                        Map.entry(Milestone.WRITE_UNDONE, 200),
                        Map.entry(Milestone.PARTIAL_TURN, 1_000));
        };
    }

    /**
     * Lists the milestones that the runs did not reach often enough, one line each. Fewer runs depend more on chance,
     * so less is required of them.
     *
     * @param made the number of runs
     */
    public List<String> missing(Milestones reached, int made) {
        Map<Milestone, Integer> minimumCounts = minimumCounts();
        List<String> missing = new ArrayList<>();
        for (Milestone milestone : Milestone.values()) {
            long required = (long) minimumCounts.getOrDefault(milestone, 0) * made / runs / (made < runs ? 4 : 1);
            if (reached.count(milestone) < required) {
                missing.add(reached.count(milestone) + " " + milestone.label() + ", fewer than " + required);
            }
        }
        return missing;
    }
}
