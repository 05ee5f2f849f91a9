package dev.checkedraft.conform.generate;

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

/**
 * Generates a timer-driven run in which a pending membership change overlaps another event: a read, a partition longer
 * than an election timeout, or a new leader that overwrites the change with entries or a snapshot.
 */
public final class OverlappingChangeSteps implements Scheduler {
    private static final int ROUNDS = 3;

    private final Rng rng;

    public OverlappingChangeSteps(long seed) {
        this.rng = new Rng(seed);
    }

    @Override
    public void decide(ClusterRun run) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        // Without snapshots, runs with reads or CheckQuorum skip the overwrite, which exercises neither feature.
        boolean mayOverwrite =
                run.hasOption(Extra.SNAPSHOTS) || !(run.hasOption(Extra.READS) || run.hasOption(Extra.CHECK_QUORUM));
        for (int k = 0; k < ROUNDS; k++) {
            runForTimeouts(run, progress, 2);
            // Make all nodes voters, so that many changes are possible.
            makeAllVoters(run, progress);
            makeAllVoters(run, progress);
            int leader = progress.leader();
            if (leader > 0 && mayOverwrite && run.setup().nodes() > 1 && rng.chance(0.5)) {
                overwriteChange(run, progress, leader);
            } else if (leader > 0) {
                changeMembership(run, leader);
                readOrPartition(run, progress, leader);
            }
            run.recover();
        }
    }

    /** Requests that all nodes become voters. With joint consensus, this takes two calls. */
    private static void makeAllVoters(ClusterRun run, ProgressCheck progress) {
        if (progress.leader() > 0) {
            run.step(new ChangeVoters(
                    progress.leader(), Phase.allServers(run.setup().nodes())));
        }
        progress.rounds(3 * run.setup().heartbeatInterval());
    }

    /** During the change, sends a read or partitions the leader for longer than an election timeout. */
    private void readOrPartition(ClusterRun run, ProgressCheck progress, int leader) {
        if (run.hasOption(Extra.READS) && rng.chance(0.7)) {
            progress.rounds(rng.below(2 * run.setup().heartbeatInterval()));
            run.step(new Read(leader));
        } else {
            run.step(new Partition(rng.chance(0.5) ? List.of(leader) : List.of(leader, randomNode(run))));
            runForTimeouts(run, progress, 2);
        }
    }

    /**
     * A partitioned leader removes a voter, but cannot replicate that entry. The others elect a new leader, which may
     * change its voters, and compacts its log if it can. The old leader then receives the new leader's entries or
     * snapshot, and starts an election, in which it must use the configuration that it received, not its lost one.
     */
    private void overwriteChange(ClusterRun run, ProgressCheck progress, int leader) {
        int nodes = run.setup().nodes();
        int removed = 1 + (leader + rng.below(nodes - 1)) % nodes;
        List<Integer> voters =
                Phase.allServers(nodes).stream().filter(node -> node != removed).toList();
        run.step(new Partition(List.of(leader)));
        boolean hasSnapshots = run.hasOption(Extra.SNAPSHOTS);
        for (int k = hasSnapshots ? 0 : rng.below(3); k > 0; k--) {
            run.step(new Propose(leader, "w" + k));
        }
        run.step(new ChangeVoters(leader, voters));
        runForTimeouts(run, progress, 2);
        int newLeader = run.leaders().stream()
                .filter(node -> node != leader)
                .findFirst()
                .orElse(0);
        if (newLeader > 0) {
            if (hasSnapshots || rng.chance(0.5)) {
                changeMembership(run, newLeader);
                runForTimeouts(run, progress, 1);
            }
            run.step(new Compact(newLeader));
        }
        // Drop the delayed messages. Otherwise the old leader could receive the entries, and need no snapshot.
        List.copyOf(run.links().inFlight()).forEach(message -> run.step(new Drop(message.ref())));
        run.step(new HealAll());
        runForTimeouts(run, progress, 1);
        if (hasSnapshots || rng.chance(0.5)) {
            run.step(new Partition(List.of(leader, rng.pick(voters))));
        }
        run.step(new Timeout(leader));
        progress.rounds(2);
    }

    /** Requests a random configuration, often of one or two voters, whose quorums differ most from the old ones. */
    private void changeMembership(ClusterRun run, int leader) {
        int allNodesMask = (1 << run.setup().nodes()) - 1;
        int oneOrTwoMask = (1 << (leader - 1)) | (1 << (randomNode(run) - 1));
        int votersMask = rng.chance(0.5) ? oneOrTwoMask : 1 + rng.below(allNodesMask);
        run.step(new ChangeVoters(leader, NodeIds.members(votersMask << 1))); // members() expects bit k for node k
    }

    private int randomNode(ClusterRun run) {
        return 1 + rng.below(run.setup().nodes());
    }

    /** Runs for this many maximum election timeouts. */
    private static void runForTimeouts(ClusterRun run, ProgressCheck progress, int times) {
        progress.rounds(times * run.setup().maxElectionTimeout() + 5);
    }
}
