package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Extra;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Cut;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Transfer;
import dev.checkedraft.sim.search.Rng;
import java.util.List;

/**
 * Generates a timer-driven run with partitions. Each partition isolates a random node, cuts the links into the leader,
 * or cuts all links but those. The leader is asked to transfer leadership during and after each partition.
 */
final class PartitionSteps implements Scheduler {
    private final Rng rng;
    private final int rounds;
    private final boolean losesMessages;

    /**
     * @param losesMessages whether to drop the messages that every second partition holds back, so that a follower
     *     needs a snapshot
     */
    PartitionSteps(long seed, int rounds, boolean losesMessages) {
        this.rounds = rounds;
        this.losesMessages = losesMessages;
        this.rng = new Rng(seed);
    }

    @Override
    public void decide(ClusterRun run) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        // Enough time to elect a leader, or to notice that there is none.
        int settleTicks = 2 * run.setup().maxElectionTimeout() + 5;
        for (int k = 1; k <= rounds; k++) {
            progress.rounds(settleTicks);
            if (run.hasOption(Extra.PRE_VOTE) && progress.leader() > 0) {
                advanceFollowerClock(run, progress.leader());
            }
            int oldLeader = progress.leader();
            partition(run, oldLeader);
            if (oldLeader > 0) {
                // If this transfer fails, the leader must continue to accept proposals.
                run.step(randomTransfer(oldLeader, run));
            }
            progress.rounds(settleTicks + rng.below(run.setup().minElectionTimeout()));
            sendRequestsToLeaders(run, progress, k);
            if (losesMessages && k % 2 == 0) {
                List.copyOf(run.links().inFlight()).forEach(message -> run.step(new Drop(message.ref())));
            }
            run.step(new HealAll());
            int leader = progress.leader();
            if (leader > 0) {
                run.step(new Propose(leader, "v" + k));
                run.step(randomTransfer(leader, run));
            }
        }
        run.recover();
    }

    /** Makes an up-to-date follower time out under a live leader. All other nodes must reject its PreVotes. */
    private void advanceFollowerClock(ClusterRun run, int leader) {
        int nodes = run.setup().nodes();
        int follower = 1 + (leader + rng.below(Math.max(1, nodes - 1))) % nodes;
        if (follower != leader) {
            for (int tick = 0; tick < run.setup().maxElectionTimeout(); tick++) {
                run.step(new Tick(follower));
            }
        }
    }

    /**
     * Sends a proposal, a read and a compaction request to every node that considers itself leader. A node that has
     * been deposed without noticing must not answer the read.
     */
    private static void sendRequestsToLeaders(ClusterRun run, ProgressCheck progress, int value) {
        List<Integer> leaders = run.leaders();
        leaders.forEach(leader -> run.step(new Propose(leader, "w" + value)));
        progress.rounds(run.setup().heartbeatInterval());
        leaders.forEach(leader -> run.step(new Read(leader)));
        leaders.forEach(leader -> run.step(new Compact(leader)));
    }

    /** A leadership transfer to a random node. The target may be the leader itself, which must then reject it. */
    private Transfer randomTransfer(int leader, ClusterRun run) {
        return new Transfer(leader, 1 + rng.below(run.setup().nodes()));
    }

    private void partition(ClusterRun run, int leader) {
        int nodes = run.setup().nodes();
        if (leader == 0 || rng.chance(0.5)) {
            run.step(new Partition(List.of(1 + rng.below(nodes))));
            return;
        }
        boolean cutsLinksToLeader = rng.chance(0.5);
        for (int from = 1; from <= nodes; from++) {
            for (int to = 1; to <= nodes; to++) {
                if (from != to && cutsLinksToLeader == (to == leader)) {
                    run.step(new Cut(from, to));
                }
            }
        }
    }
}
