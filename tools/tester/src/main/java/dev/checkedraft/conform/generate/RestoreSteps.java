package dev.checkedraft.conform.generate;

import dev.checkedraft.drive.ClusterRun;
import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.port.Extra;
import dev.checkedraft.schedule.Decision.ChangeVoters;
import dev.checkedraft.schedule.Decision.Compact;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.Propose;
import dev.checkedraft.schedule.Decision.Read;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Decision.Timeout;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.sim.search.Rng;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Makes state machines load snapshots and restart, under steady load. A wrong state shows only when its server applies
 * another value, so each fault is followed by one. Scenarios commit too few values for that, and end too soon.
 * If the run has reads, they come right before and after each batch of writes, and during snapshot transfers.
 */
public final class RestoreSteps {
    private static final int OUTAGES = 2;
    private static final int TRANSFER_STEPS = 16;

    /** With fewer voters, nothing commits while one of them lags. */
    private static final int MIN_VOTERS = 3;

    private final ClusterRun run;
    private final Rng rng;
    private final ScenarioNetwork network;
    private final List<Integer> nodes;

    public RestoreSteps(ClusterRun run, long seed) {
        this.run = run;
        this.rng = new Rng(seed);
        this.network = new ScenarioNetwork(run, rng, /* duplicatesResponses= */ false);
        this.nodes = Phase.allServers(run.setup().nodes());
    }

    public void play() {
        for (int outage = 0; outage < OUTAGES; outage++) {
            commit(1 + rng.below(3), nodes);
            int drawn = rng.pick(nodes);
            int laggard = run.leads(drawn) ? drawn % nodes.size() + 1 : drawn;
            List<Integer> others =
                    nodes.stream().filter(node -> node != laggard).toList();
            changeVoters(others);
            commitAndCompact(2 + rng.below(4), others);
            int firstOfTransfer = run.messages().size();
            List<NetworkMessage> missed = network.inFlight(message -> true);
            if (rng.chance(0.4)) {
                // The leader sends a snapshot, but the entries that it covers arrive after all, and before it.
                commit(0, others);
                network.holdBack();
                network.deliver(missed);
                commit(0, nodes);
            } else {
                missed.forEach(message -> run.step(new Drop(message.ref())));
                transfer(laggard, others);
            }
            commit(1 + rng.below(2), nodes);
            // Parts of the transfer arrive late or again, after the server has moved on.
            Predicate<NetworkMessage> isOld = message -> message.to() == laggard && message.age() >= firstOfTransfer;
            network.deliver(network.sent(isOld.and(message -> rng.chance(0.5))));
            commit(1, nodes);
            nodes.stream().filter(node -> rng.chance(0.3)).forEach(node -> network.submit(new Compact(node)));
            commit(rng.below(3), nodes);
            nodes.stream().filter(node -> rng.chance(0.5)).forEach(network::restart);
        }
        commit(1, nodes);
    }

    /** Lets a server catch up despite lost and reordered messages, its own crashes, and the leader's newer snapshots. */
    private void transfer(int laggard, List<Integer> others) {
        for (int k = 0; k < TRANSFER_STEPS; k++) {
            read(List.of(laggard), 0.15);
            List<NetworkMessage> waiting = network.inFlight(message -> true);
            NetworkMessage next = waiting.isEmpty() ? null : rng.chance(0.7) ? waiting.get(0) : rng.pick(waiting);
            if (next == null) {
                run.leaders().forEach(leader -> network.submit(new Tick(leader)));
            } else if (rng.chance(0.1)) {
                changeVoters(others);
                commitAndCompact(1 + rng.below(2), others);
            } else if (rng.chance(0.1)) {
                run.step(new Drop(next.ref()));
            } else if (next.to() == laggard && rng.chance(next.isSnapshot() ? 0.3 : 0.1)) {
                network.submitWithCrash(new Deliver(next.ref()));
            } else {
                network.submit(new Deliver(next.ref()));
            }
        }
    }

    /** Adds or removes a voter if membership can change, so that a snapshot covers a configuration entry. */
    private void changeVoters(List<Integer> group) {
        for (int leader : run.hasOption(Extra.MEMBERS) ? run.leaders() : List.<Integer>of()) {
            Set<Integer> voters = new TreeSet<>();
            run.voters(leader).get(0).forEach(name -> voters.add(NodeIds.number(name)));
            int node = rng.pick(nodes);
            if (voters.add(node) || (node != leader && voters.size() > MIN_VOTERS && voters.remove(node))) {
                network.submit(new ChangeVoters(leader, List.copyOf(voters)));
                commit(0, group);
            }
        }
    }

    private void commitAndCompact(int values, List<Integer> group) {
        commit(values, group);
        run.leaders().forEach(leader -> network.submit(new Compact(leader)));
    }

    /** Sends a read to each server of the group with this probability. Returns whether any was applicable. */
    private boolean read(List<Integer> group, double chance) {
        boolean hasRead = false;
        for (int node : run.hasOption(Extra.READS) ? group : List.<Integer>of()) {
            hasRead |= rng.chance(chance) && network.submit(new Read(node));
        }
        return hasRead;
    }

    /** Elects a leader if there is none, proposes values, and gives the group a heartbeat's time to apply them. */
    private void commit(int values, List<Integer> group) {
        for (int candidate : Phase.shuffled(rng, group)) {
            if (run.leaders().isEmpty()) {
                network.submit(new Timeout(candidate));
                network.exchange(false, group, () -> false);
            }
        }
        if (values > 0 && read(group, 0.4)) {
            network.exchange(false, group, () -> false);
        }
        for (int k = 0; k < values; k++) {
            run.leaders().forEach(leader -> network.submit(new Propose(leader, "w" + run.stepNumber())));
        }
        read(group, 0.15);
        for (int tick = 0; tick <= run.setup().heartbeatInterval(); tick++) {
            network.exchange(false, group, () -> false);
            group.forEach(node -> network.submit(new Tick(node)));
        }
    }
}
