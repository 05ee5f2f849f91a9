package dev.checkedraft.conform;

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
 * A run driven by ticks alone, with prompt messages and partitions. A partition isolates a node, cuts only the links to
 * the leader while the others still hear from it, or leaves only these links. After a while, all links work again, and
 * the leader transfers its leadership.
 */
final class PartitionSteps implements Scheduler {
    private final Rng rng;
    private final int rounds;

    private final boolean losesMessages;

    /** @param losesMessages whether messages may be lost that wait at a cut link, so that a follower needs a snapshot */
    PartitionSteps(long seed, int rounds, boolean losesMessages) {
        this.rounds = rounds;
        this.losesMessages = losesMessages;
        this.rng = new Rng(seed);
    }

    @Override
    public void decide(ClusterRun run) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        // Enough time to elect a leader, or to notice that there is none.
        int phase = 2 * run.setup().maxElectionTimeout() + 5;
        for (int k = 1; k <= rounds; k++) {
            progress.rounds(phase);
            if (run.hasOption(Extra.PRE_VOTE) && progress.leader() > 0) {
                runAhead(run, progress.leader());
            }
            int before = progress.leader();
            cut(run, before);
            if (before > 0) {
                // If this fails, the leader must continue to accept proposals.
                run.step(transfer(before, run));
            }
            progress.rounds(phase + rng.below(run.setup().minElectionTimeout()));
            useOptions(run, progress, k);
            if (losesMessages && k % 2 == 0) {
                List.copyOf(run.links().inFlight()).forEach(message -> run.step(new Drop(message.ref())));
            }
            run.step(new HealAll());
            int leader = progress.leader();
            if (leader > 0) {
                run.step(new Propose(leader, "v" + k));
                run.step(transfer(leader, run));
            }
        }
        run.recover();
    }

    /**
     * Lets the clock of a follower run ahead, so that it asks for PreVotes with the whole log of a leader that is alive.
     * The leader and the other followers must refuse them.
     */
    private void runAhead(ClusterRun run, int leader) {
        int nodes = run.setup().nodes();
        int follower = 1 + (leader + rng.below(Math.max(1, nodes - 1))) % nodes;
        if (follower != leader) {
            for (int tick = 0; tick < run.setup().maxElectionTimeout(); tick++) {
                run.step(new Tick(follower));
            }
        }
    }

    /**
     * Sends a proposal, a read and a compaction to every leader. One of them may have been deposed without noticing,
     * and must not answer the read.
     */
    private static void useOptions(ClusterRun run, ProgressCheck progress, int value) {
        List<Integer> leaders = run.leaders();
        leaders.forEach(leader -> run.step(new Propose(leader, "w" + value)));
        progress.rounds(run.setup().heartbeatInterval());
        leaders.forEach(leader -> run.step(new Read(leader)));
        leaders.forEach(leader -> run.step(new Compact(leader)));
    }

    /** A transfer to any node. This may be the leader itself, which must refuse it. */
    private Transfer transfer(int leader, ClusterRun run) {
        return new Transfer(leader, 1 + rng.below(run.setup().nodes()));
    }

    private void cut(ClusterRun run, int leader) {
        int nodes = run.setup().nodes();
        if (leader == 0 || rng.chance(0.5)) {
            run.step(new Partition(List.of(1 + rng.below(nodes))));
            return;
        }
        boolean isCutOff = rng.chance(0.5);
        for (int from = 1; from <= nodes; from++) {
            for (int to = 1; to <= nodes; to++) {
                if (from != to && isCutOff == (to == leader)) {
                    run.step(new Cut(from, to));
                }
            }
        }
    }
}
