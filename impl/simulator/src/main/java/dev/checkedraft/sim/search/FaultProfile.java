package dev.checkedraft.sim.search;

import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;

/**
 * The frequency of each kind of fault in a random run. All parameters except {@code fastClock} are probabilities.
 *
 * @param drop that a message is lost when it is due to arrive
 * @param duplicate that a copy of a message remains in flight when it arrives
 * @param crash at each step: that a node crashes, between inputs or at any point while handling one
 * @param restart at each step: that a node that is down restarts
 * @param partition at each step: that links are cut, either between two sides of the cluster or one way between two
 *     nodes
 * @param heal at each step: that all links are restored
 * @param propose at each step: that a client proposes a value to a leader
 * @param reorder that the next message to arrive is any of those in flight, not one of the oldest
 * @param replay at each step: that a message arrives that had already been delivered or lost
 * @param seekBugs at each step: that a {@linkplain BugSeekingMoves move} likely to expose a bug is made
 * @param fastClock the node whose clock runs ten times as fast as the others; 0 if none
 * @param slice at each step: that a leader sends an arbitrary range of its log entries, as a leader with different flow
 *     control might. If this is above 0, servers also receive snapshots that they no longer need
 */
public record FaultProfile(
        double drop,
        double duplicate,
        double crash,
        double restart,
        double partition,
        double heal,
        double propose,
        double reorder,
        double replay,
        double seekBugs,
        int fastClock,
        double slice) {
    public FaultProfile {
        check("drop", drop);
        check("duplicate", duplicate);
        check("crash", crash);
        check("restart", restart);
        check("partition", partition);
        check("heal", heal);
        check("propose", propose);
        check("reorder", reorder);
        check("replay", replay);
        check("seekBugs", seekBugs);
        check("slice", slice);
        if (fastClock < 0 || fastClock > NodeIds.MOST) {
            throw new IllegalArgumentException(
                    "the node with the fast clock must be 1 to " + NodeIds.MOST + ", or 0 for none, not " + fastClock);
        }
    }

    private static void check(String name, double probability) {
        if (!(probability >= 0 && probability <= 1)) {
            throw new IllegalArgumentException(
                    "the probability \"" + name + "\" must be from 0 to 1, not " + probability);
        }
    }

    /**
     * A cluster in normal operation, with the given faults: a proposal about every 40 steps, and messages mostly in
     * order. Crashed nodes stay down, and links stay cut, for about as long as an election takes.
     */
    public static FaultProfile steady(double drop, double duplicate, double crash, double partition) {
        double restart = Math.clamp(2 * crash, 0.002, 1);
        double heal = Math.clamp(2 * partition, 0.002, 1);
        return new FaultProfile(drop, duplicate, crash, restart, partition, heal, 0.025, 0.1, 0, 0, 0, 0);
    }

    /** A cluster with a random mix of faults: some frequent, others absent. */
    static FaultProfile manyFaults(Rng rng, int nodes) {
        return new FaultProfile(
                rng.oneOf(0.0, 0.05, 0.3),
                rng.oneOf(0.0, 0.05, 0.3),
                rng.oneOf(0.0, 0.005, 0.03),
                rng.oneOf(0.01, 0.05, 0.2),
                rng.oneOf(0.0, 0.01, 0.05),
                rng.oneOf(0.01, 0.05),
                rng.oneOf(0.02, 0.1, 0.3),
                rng.oneOf(0.0, 0.3, 1.0),
                rng.oneOf(0.0, 0.01, 0.1),
                0,
                rng.oneOf(0, 0, 1 + rng.below(nodes)),
                0);
    }

    /** A profile that mostly makes {@link BugSeekingMoves}: short scripts that tend to expose known kinds of bug. */
    static FaultProfile seekingBugs(Rng rng) {
        return new FaultProfile(
                rng.oneOf(0.0, 0.1),
                rng.oneOf(0.0, 0.1),
                rng.oneOf(0.0, 0.02),
                0.02,
                rng.oneOf(0.0, 0.01),
                0.05,
                0.03,
                rng.oneOf(0.3, 1.0),
                rng.oneOf(0.0, 0.1),
                rng.oneOf(0.5, 0.9, 1.0),
                0,
                0);
    }

    /** A profile for testing a port, drawn at random from four of the other profiles. */
    static FaultProfile ofPort(Rng rng, int nodes) {
        return switch (rng.below(25)) {
            case 0, 1 -> manyProposals();
            case 2, 3, 4, 5 -> manyFaults(rng, nodes);
            case 6, 7, 8, 9 -> seekingBugs(rng);
            default -> sendingSlices(rng);
        };
    }

    /** Faults for a jqwik property, which must find every kind of bug with one generator: a mix of the other profiles. */
    static FaultProfile ofProperty(Rng rng, Setup setup) {
        boolean runsServers = !setup.options().isEmpty();
        // PreVote, CheckQuorum and leadership transfer depend on timers.
        if (rng.chance(runsServers ? 0.3 : 0.1)) {
            return ticking(rng, setup.nodes());
        }
        FaultProfile profile = switch (rng.below(20)) {
            case 0 -> manyProposals();
            case 1, 2, 3 -> manyFaults(rng, setup.nodes());
            case 4, 5, 6, 7, 8, 9, 10 -> sendingSlices(rng);
            default -> seekingBugs(rng);
        };
        // Only profiles with slice > 0 deliver snapshots that the follower no longer needs, so enable slices.
        return runsServers && profile.slice == 0 ? profile.withSlices(0.02) : profile;
    }

    /** Many proposals and few faults, which makes long logs. */
    private static FaultProfile manyProposals() {
        return new FaultProfile(0.05, 0.05, 0, 0, 0, 0, 0.8, 0.1, 0.05, 0.2, 0, 0);
    }

    private FaultProfile withSlices(double newSlice) {
        return new FaultProfile(
                drop, duplicate, crash, restart, partition, heal, propose, reorder, replay, seekBugs, fastClock,
                newSlice);
    }

    /** Only timers drive the cluster, with occasional message loss, delays, cuts and crashes. */
    static FaultProfile ticking(Rng rng, int nodes) {
        return new FaultProfile(
                rng.oneOf(0.0, 0.05, 0.2),
                rng.oneOf(0.0, 0.05),
                rng.oneOf(0.0, 0.005),
                0.02,
                rng.oneOf(0.0, 0.01, 0.02),
                rng.oneOf(0.02, 0.05),
                rng.oneOf(0.02, 0.1),
                rng.oneOf(0.0, 0.3),
                rng.oneOf(0.02, 0.05),
                0,
                rng.oneOf(0, 0, 1 + rng.below(nodes)),
                0);
    }

    /** No messages arrive; only time passes. */
    static FaultProfile isolated() {
        return new FaultProfile(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
    }

    /** A profile without crashes, so that nodes stay up for long. Half the time, it also makes bug-seeking moves. */
    static FaultProfile longRunning(Rng rng) {
        return rng.chance(0.5)
                ? new FaultProfile(0.05, 0.05, 0, 0, 0.002, 0.05, 0.1, 0.3, 0.02, 0, 0, 0.02)
                : new FaultProfile(0.05, 0.05, 0, 0, 0, 0.05, 0.1, 0.5, 0.05, rng.oneOf(0.5, 0.9), 0, 0.02);
    }

    /** A bug-seeking profile in which leaders also send arbitrary ranges of entries, and old messages arrive again. */
    static FaultProfile sendingSlices(Rng rng) {
        FaultProfile seekingBugs = seekingBugs(rng);
        return new FaultProfile(
                seekingBugs.drop,
                seekingBugs.duplicate,
                seekingBugs.crash,
                seekingBugs.restart,
                seekingBugs.partition,
                seekingBugs.heal,
                0.1,
                seekingBugs.reorder,
                rng.oneOf(0.05, 0.2),
                rng.oneOf(0.3, 0.5),
                0,
                rng.oneOf(0.2, 0.4));
    }
}
