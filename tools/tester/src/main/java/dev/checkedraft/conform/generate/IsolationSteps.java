package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.Scheduler;
import dev.checkedraft.safety.ProgressCheck;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Partition;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Cuts a minority off for a long time, and then sends requests to both sides. Some implementations give up on a silent
 * peer, for example by leaving it out of their quorum, but only after many election timeouts.
 */
public record IsolationSteps(long seed) implements Scheduler {
    /** How long the minority is alone, in maximum election timeouts. */
    private static final int ELECTION_TIMEOUTS = 30;

    @Override
    public void decide(ClusterRun run) {
        Rng rng = new Rng(seed);
        List<Integer> nodes =
                new ArrayList<>(Phase.shuffled(rng, Phase.allServers(run.setup().nodes())));
        run.step(new Timeout(1));
        commit(run, nodes, "before");
        if (rng.chance(0.75)) {
            nodes.sort(Comparator.comparing(node -> !run.leads(node)));
        }
        int size = 1 + rng.below(Math.max(1, (nodes.size() - 1) / 2));
        List<Integer> minority = nodes.subList(0, size).stream().sorted().toList();
        run.step(new Partition(minority));
        runAlone(run, minority);
        commit(run, nodes.subList(size, nodes.size()), "meanwhile");
        minority.stream().filter(run::leads).forEach(node -> run.step(new Read(node)));
        minority.forEach(node -> run.step(new Propose(node, "alone")));
        new ProgressCheck(run, run::step).rounds(2 * run.setup().heartbeatInterval());
        run.recover();
    }

    /** Runs only the minority's clocks, which is much cheaper than running all. */
    private static void runAlone(ClusterRun run, List<Integer> minority) {
        for (int tick = 0; tick < ELECTION_TIMEOUTS * run.setup().maxElectionTimeout(); tick++) {
            int first = run.messages().size();
            minority.forEach(node -> run.step(new Tick(node)));
            // A request and its response. The limit ends an endless exchange.
            for (int hop = 0; hop < 2; hop++) {
                List<NetworkMessage> sent =
                        List.copyOf(run.messages().subList(first, run.messages().size()));
                first += sent.size();
                sent.stream()
                        .filter(message -> minority.contains(message.to()))
                        .forEach(message -> run.step(new Deliver(message.ref())));
            }
        }
    }

    /** Waits for a leader in the group, proposes a value, and gives the group time to apply it. */
    private static void commit(ClusterRun run, List<Integer> group, String value) {
        ProgressCheck progress = new ProgressCheck(run, run::step);
        int patience = 4 * run.setup().maxElectionTimeout();
        for (int tick = 0; tick < patience && group.stream().noneMatch(run::leads); tick++) {
            progress.round();
        }
        progress.rounds(run.setup().heartbeatInterval());
        group.stream().filter(run::leads).forEach(node -> run.step(new Propose(node, value)));
        progress.rounds(2 * run.setup().heartbeatInterval());
    }
}
