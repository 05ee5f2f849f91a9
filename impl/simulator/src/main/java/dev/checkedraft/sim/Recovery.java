package dev.checkedraft.sim;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Append;
import dev.checkedraft.schedule.Decision.Crash;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Ends all faults ({@link Decision.Recover}), and checks that the cluster then makes progress, keeps its leader, and
 * sends no more messages than necessary.
 */
final class Recovery {
    /** The number of entries appended while a node is down. */
    private static final int MISSED = 60;

    private final Simulation cluster;
    private final Setup setup;
    private final int others;
    private final ProgressCheck progress;
    private final Consumer<Decision> steps;

    /** Like {@link #steps}, but also counts the {@link #traffic}. */
    private final Consumer<Decision> counting;

    private final Traffic traffic = new Traffic();

    /** Counts the AppendEntries that arrive, and the entries in them. */
    private static final class Traffic {
        int appends = 0;
        int entries = 0;

        void count(@Nullable Envelope<?> arriving) {
            if (arriving != null && arriving.message() instanceof AppendEntries append) {
                appends++;
                entries += append.entries().size();
            }
        }
    }

    /** @param steps carries out a decision */
    Recovery(Simulation cluster, Consumer<Decision> steps) {
        this.cluster = cluster;
        this.setup = cluster.setup();
        this.others = setup.nodes() - 1;
        this.steps = steps;
        this.counting = decision -> {
            if (decision instanceof Deliver deliver) {
                traffic.count(cluster.links().find(deliver.message()));
            }
            steps.accept(decision);
        };
        this.progress = new ProgressCheck(cluster, counting);
    }

    /**
     * Ends all faults, and checks that the cluster settles, commits a new proposal and keeps its leader.
     *
     * @param maxTicks the maximum number of ticks to settle
     * @throws SafetyViolation if the cluster does not make progress, or violates any other property
     */
    void run(int maxTicks) {
        endFaults(maxTicks);
        if (others > 1 && setup.seed() % 8 == 0) {
            checkCatchUp();
        }
        int leader = progress.leader();
        String name = NodeIds.name(leader);
        // Waits for messages that were sent before the last responses arrived.
        progress.rounds(2);

        traffic.entries = 0;
        long term = cluster.currentTerm(leader);
        steps.accept(new Propose(leader, "recovered"));
        // Allows one heartbeat to carry the entry, one round for the response, and another heartbeat to carry the
        // commit index.
        settle(2 * setup.heartbeatInterval() + 3, "after a proposal");
        progress.rounds(2);
        // Each follower gets the entry at once, and again if a heartbeat is due before its response arrives.
        if (traffic.entries > 2 * others) {
            throw excessTraffic(name + " sent " + traffic.entries + " entries to " + others
                    + " followers after one proposal, although they had all others and no message was lost");
        }

        traffic.appends = 0;
        traffic.entries = 0;
        int quietTicks = 2 * setup.maxElectionTimeout();
        String election = new SimulatedAvailability(cluster, counting).keepsLeader();
        if (election != null || cluster.currentTerm(leader) != term) {
            throw failed(
                    name + " was seen to lead term " + term + ", but " + (election == null ? "was deposed" : election));
        }
        int heartbeats = quietTicks / setup.heartbeatInterval() + 1;
        if (traffic.entries > 0 || traffic.appends > 2 * heartbeats * others) {
            throw excessTraffic("in " + quietTicks + " ticks without proposals or lost messages, " + name + " sent "
                    + traffic.appends + " AppendEntries with " + traffic.entries
                    + " entries, although all followers had acknowledged its log");
        }
    }

    private void endFaults(int maxTicks) {
        progress.endFaults();
        settle(maxTicks, "after the last fault");
        // A node that has not heard from this leader may still start an election, so let a heartbeat reach all nodes
        // first.
        progress.rounds(setup.heartbeatInterval());
        settle(maxTicks, "after the last fault");
    }

    /**
     * Ends all faults, and checks that each optional feature works: a read is answered, leadership is transferred, a
     * partitioned node does not depose the leader when it returns, and a partitioned leader is replaced.
     */
    void runWithOptions(int maxTicks, SimulationContext context) {
        endFaults(maxTicks);
        int leader = progress.leader();
        steps.accept(new Read(leader));
        progress.rounds(2 * setup.heartbeatInterval() + 3);
        if (context.isReadPending(cluster.steps()) && progress.leader() == leader) {
            throw failed(NodeIds.name(leader) + " is leader, but does not answer a read, although no message is lost");
        }
        if (setup.voters() > 0 || others == 0) {
            // A pending membership change may remove the leader.
            return;
        }
        int next = leader % setup.nodes() + 1;
        steps.accept(new Transfer(leader, next));
        progress.rounds(2 * setup.heartbeatInterval() + 3);
        if (!cluster.leads(next)) {
            throw failed(NodeIds.name(leader) + " was asked to transfer leadership to " + NodeIds.name(next)
                    + ", which did not become leader");
        }
        settle(maxTicks, "after a transfer");
        if (others == 1) {
            return;
        }
        long term = cluster.currentTerm(next);
        steps.accept(new Partition(List.of(leader)));
        progress.rounds(2 * setup.maxElectionTimeout());
        steps.accept(new HealAll());
        progress.rounds(setup.maxElectionTimeout());
        if (!cluster.leads(next) || cluster.currentTerm(next) != term) {
            throw failed(NodeIds.name(leader) + " was partitioned, and deposed the leader " + NodeIds.name(next)
                    + " when it returned");
        }
        steps.accept(new Partition(List.of(next)));
        progress.rounds(4 * setup.maxElectionTimeout());
        if (progress.leader() == 0 || cluster.leads(next)) {
            throw failed("the leader " + NodeIds.name(next) + " was partitioned, but no other node replaced it");
        }
        steps.accept(new HealAll());
        settle(maxTicks, "after a partition");
    }

    /**
     * Checks that a new leader catches up a lagging follower in time. The time limit allows for the slowest correct
     * leader, which backs up one entry per response, or backs up too far and sends its whole log. It does not allow for
     * waiting for heartbeats.
     */
    private void checkCatchUp() {
        int first = progress.leader();
        int behind = first % setup.nodes() + 1;
        // Worst case: the leader backs up one entry per round trip, then sends one entry per round trip. A round trip
        // is two ticks.
        int enough = 2 * (MISSED + cluster.lastIndex(first) + MISSED + setup.heartbeatInterval());
        steps.accept(new Crash(behind));
        steps.accept(new Append(first, "missed", MISSED));
        for (int ticks = 0; ticks < enough && cluster.commitIndex(first) < cluster.lastIndex(first); ticks++) {
            progress.round();
        }
        steps.accept(new Crash(first));
        steps.accept(new Restart(first));
        steps.accept(new Restart(behind));
        int longest = enough + 20 * setup.maxElectionTimeout();
        long term = 0;
        int since = 0;
        for (int ticks = 0; !progress.isSettled(); ticks++) {
            if (ticks > longest) {
                throw failed(progress.missing() + ", " + longest + " ticks after two restarts");
            }
            progress.round();
            int leader = progress.leader();
            since = leader == 0 || cluster.currentTerm(leader) != term ? 0 : since + 1;
            term = leader == 0 ? 0 : cluster.currentTerm(leader);
            if (leader != 0 && since > enough) {
                throw excessTraffic(NodeIds.name(behind) + " still lacks some of " + MISSED + " entries after "
                        + NodeIds.name(leader) + " has led for " + since + " ticks, although no message is lost");
            }
        }
    }

    private void settle(int maxTicks, String since) {
        String missing = progress.settle(maxTicks, since);
        if (missing != null) {
            throw failed(missing);
        }
    }

    private SafetyViolation excessTraffic(String what) {
        return new SafetyViolation(Property.TRAFFIC, cluster.steps(), what, null);
    }

    private SafetyViolation failed(String what) {
        return new SafetyViolation(Property.PROGRESS, cluster.steps(), what, null);
    }
}
