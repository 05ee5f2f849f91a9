package dev.checkedraft.conform;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.port.Extra;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.sim.search.Rng;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A run driven by ticks alone, with prompt messages, in which an unfinished change of members overlaps with another
 * event: a read, a partition that lasts longer than an election timeout, or a new leader that replaces the change by
 * other entries or a snapshot.
 */
final class OverlappingChangeSteps implements Scheduler {
    private static final int ROUNDS = 3;

    private final Rng rng;

    OverlappingChangeSteps(long seed) {
        this.rng = new Rng(seed);
    }

    @Override
    public void decide(ClusterRun run) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        // Reads and CheckQuorum need the other overlaps.
        boolean replaces =
                run.hasOption(Extra.SNAPSHOTS) || !(run.hasOption(Extra.READS) || run.hasOption(Extra.CHECK_QUORUM));
        for (int k = 0; k < ROUNDS; k++) {
            pass(run, progress, 2);
            // Make all nodes voters, so that many changes are possible.
            makeAllVoters(run, progress);
            makeAllVoters(run, progress);
            int leader = progress.leader();
            if (leader > 0 && replaces && run.setup().nodes() > 1 && rng.chance(0.5)) {
                replaceChange(run, progress, leader);
            } else if (leader > 0) {
                change(run, leader);
                overlap(run, progress, leader);
            }
            run.recover();
        }
    }

    /** Asks for all nodes as voters. With joint consensus, this takes two calls. */
    private static void makeAllVoters(ClusterRun run, ProgressCheck progress) {
        int all = (1 << run.setup().nodes()) - 1;
        if (progress.leader() > 0) {
            run.step(new ChangeVoters(progress.leader(), NodeIds.members(all << 1)));
        }
        progress.rounds(3 * run.setup().heartbeatInterval());
    }

    /** During the change, sends a read or partitions the leader for longer than an election timeout. */
    private void overlap(ClusterRun run, ProgressCheck progress, int leader) {
        if (run.hasOption(Extra.READS) && rng.chance(0.7)) {
            progress.rounds(rng.below(2 * run.setup().heartbeatInterval()));
            run.step(new Read(leader));
        } else {
            run.step(new Partition(rng.chance(0.5) ? List.of(leader) : List.of(leader, randomNode(run))));
            pass(run, progress, 2);
        }
    }

    /**
     * A partitioned leader removes a voter, but cannot replicate that entry. The others elect a new leader, which may
     * change its voters, and compacts its log if it can. The old leader then receives the new leader's entries or
     * snapshot, and starts an election, for which it must use the voters in them, not those of its own lost entry.
     */
    private void replaceChange(ClusterRun run, ProgressCheck progress, int leader) {
        int nodes = run.setup().nodes();
        int removed = 1 + (leader + rng.below(nodes - 1)) % nodes;
        List<Integer> voters = IntStream.rangeClosed(1, nodes)
                .filter(node -> node != removed)
                .boxed()
                .toList();
        run.step(new Partition(List.of(leader)));
        boolean hasSnapshots = run.hasOption(Extra.SNAPSHOTS);
        for (int k = hasSnapshots ? 0 : rng.below(3); k > 0; k--) {
            run.step(new Propose(leader, "lost" + k));
        }
        run.step(new ChangeVoters(leader, voters));
        pass(run, progress, 2);
        int next = run.leaders().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElse(0);
        if (next > 0) {
            if (hasSnapshots || rng.chance(0.5)) {
                change(run, next);
                pass(run, progress, 1);
            }
            run.step(new Compact(next));
        }
        // Otherwise the old leader could receive the entries, and would need no snapshot.
        List.copyOf(run.links().inFlight()).forEach(packet -> run.step(new Drop(packet.ref())));
        run.step(new HealAll());
        pass(run, progress, 1);
        if (hasSnapshots || rng.chance(0.5)) {
            run.step(new Partition(List.of(leader, voters.get(rng.below(voters.size())))));
        }
        run.step(new Timeout(leader));
        progress.rounds(2);
    }

    /** Asks for random voters, often only one or two. Quorums of the old and the new voters then differ most. */
    private void change(ClusterRun run, int leader) {
        int all = (1 << run.setup().nodes()) - 1;
        int few = 1 << (leader - 1) | 1 << (randomNode(run) - 1);
        int voters = rng.chance(0.5) ? few : 1 + rng.below(all);
        run.step(new ChangeVoters(leader, NodeIds.members(voters << 1)));
    }

    private int randomNode(ClusterRun run) {
        return 1 + rng.below(run.setup().nodes());
    }

    /** Runs for this many times the longest election timeout. */
    private static void pass(ClusterRun run, ProgressCheck progress, int times) {
        progress.rounds(times * run.setup().maxElectionTimeout() + 5);
    }
}
