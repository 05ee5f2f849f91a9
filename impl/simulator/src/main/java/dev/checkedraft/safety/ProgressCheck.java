package dev.checkedraft.safety;

import static java.util.stream.Collectors.joining;

import dev.checkedraft.schedule.Cluster;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Deliver;
import dev.checkedraft.schedule.Decision.Drop;
import dev.checkedraft.schedule.Decision.HealAll;
import dev.checkedraft.schedule.Decision.Restart;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Stops all faults ({@link Decision.Recover}), then checks that the cluster elects a leader and commits its whole log.
 * After the faults, all links and nodes are up, clocks run at the same speed, and every message arrives within two
 * ticks.
 */
public final class ProgressCheck {
    /** The maximum number of delivery rounds, without ticks, in which a settled cluster must stop sending. */
    private static final int MAX_EXCHANGES = 100;

    /**
     * The number of additional messages in flight that counts as a message storm, plus an allowance per entry and node. Correct
     * nodes that catch up one entry at a time can have several thousand in flight.
     */
    private static final int MAX_IN_FLIGHT = 20_000;

    private final Cluster cluster;
    private final int inFlightAtStart;
    private final int nodes;
    private final Consumer<Decision> steps;

    /** Creates a check that drives the cluster by passing each of its decisions to {@code steps}. */
    public ProgressCheck(Cluster cluster, Consumer<Decision> steps) {
        this.cluster = cluster;
        this.nodes = cluster.setup().nodes();
        this.steps = steps;
        this.inFlightAtStart = cluster.links().inFlight().size();
    }

    /** Restores all links, and restarts the nodes that are down. */
    public void endFaults() {
        if (cluster.links().anyCut()) {
            steps.accept(new HealAll());
        }
        for (int node = 1; node <= nodes; node++) {
            if (!cluster.isUp(node)) {
                steps.accept(new Restart(node));
            }
        }
    }

    /**
     * Runs rounds until there is one leader whose whole log all nodes know to be committed.
     *
     * @param most the maximum number of ticks
     * @param since describes when the ticks began, for the result
     * @return what is still missing after these ticks; null if the cluster has settled
     */
    public @Nullable String settle(int most, String since) {
        for (int ticks = 0; ticks < most && !isSettled(); ticks++) {
            round();
            String flood = flood();
            if (flood != null) {
                return flood;
            }
        }
        String missing = missing();
        return missing == null ? null : missing + ", " + most + " ticks " + since;
    }

    public boolean isSettled() {
        int leader = leader();
        return leader > 0 && lagging(leader) == 0;
    }

    /**
     * Stops all clocks, and checks that the nodes then stop sending messages. Only applies to a cluster that has settled.
     *
     * @return a description of the livelock or message storm; null if no message is in flight
     */
    public @Nullable String endlessMessages() {
        for (int k = 0; k < MAX_EXCHANGES && !cluster.links().inFlight().isEmpty(); k++) {
            deliverAll();
            String flood = flood();
            if (flood != null) {
                return flood;
            }
        }
        if (cluster.links().inFlight().isEmpty()) {
            return null;
        }
        Envelope<?> packet = cluster.links().inFlight().get(0);
        return "livelock: messages keep flowing without ticks or proposals: " + NodeIds.name(packet.from())
                + " still sends " + packet.kind().label() + " to " + NodeIds.name(packet.to());
    }

    /**
     * Checks for a message storm, which would exhaust memory. One cause is a leader that sends several messages per response.
     *
     * @return a description of the storm; null if the number of messages in flight is plausible
     */
    public @Nullable String flood() {
        int more = cluster.links().inFlight().size() - inFlightAtStart;
        if (more <= MAX_IN_FLIGHT) {
            return null;
        }
        long longestLog = IntStream.rangeClosed(1, nodes)
                .mapToLong(cluster::lastIndex)
                .max()
                .orElse(0);
        if (more <= MAX_IN_FLIGHT + 4 * longestLog * nodes) {
            return null;
        }
        Envelope<?> packet = cluster.links().inFlight().get(more / 2);
        return "message storm after the last fault: more than " + MAX_IN_FLIGHT + " are in flight, such as "
                + packet.kind().label() + " from " + NodeIds.name(packet.from()) + " to " + NodeIds.name(packet.to());
    }

    /** Ticks every node, then delivers every message in flight. */
    public void round() {
        tickAll();
        deliverAll();
    }

    public void rounds(int count) {
        for (int k = 0; k < count; k++) {
            round();
        }
    }

    public void tickAll() {
        for (int node = 1; node <= nodes; node++) {
            steps.accept(new Tick(node));
        }
    }

    /** Delivers the messages in flight, or drops them if the receiver is down. Stops early in a {@link #flood}. */
    public void deliverAll() {
        for (Envelope<?> packet : cluster.links().oldestFirst()) {
            if (flood() != null) {
                return;
            }
            steps.accept(cluster.isUp(packet.to()) ? new Deliver(packet.ref()) : new Drop(packet.ref()));
        }
    }

    /** The only leader; 0 if there is none or more than one. */
    public int leader() {
        int leader = 0;
        for (int node = 1; node <= nodes; node++) {
            if (cluster.leads(node)) {
                if (leader != 0) {
                    return 0;
                }
                leader = node;
            }
        }
        return leader;
    }

    /** The first node that does not know the leader's whole log to be committed; 0 if there is none. */
    private int lagging(int leader) {
        for (int node = 1; node <= nodes; node++) {
            boolean knowsAll = cluster.isUp(node)
                    && cluster.currentTerm(node) == cluster.currentTerm(leader)
                    && cluster.commitIndex(node) == cluster.lastIndex(leader)
                    && cluster.haveSameLog(node, leader);
            if (!knowsAll) {
                return node;
            }
        }
        return 0;
    }

    /** Describes why the cluster has not settled; null if it has. */
    public @Nullable String missing() {
        int leader = leader();
        if (leader == 0) {
            String leaders = cluster.leaders().stream().map(NodeIds::name).collect(joining(" and "));
            return leaders.isEmpty() ? "there is no leader" : leaders + " lead";
        }
        int lagging = lagging(leader);
        if (lagging == 0) {
            return null;
        }
        String its = lagging == leader
                ? "its commit index is "
                : NodeIds.name(lagging) + " has a log of " + cluster.lastIndex(lagging) + " and commit index ";
        return NodeIds.name(leader) + " is leader of term " + cluster.currentTerm(leader) + " with a log of "
                + cluster.lastIndex(leader) + ", and " + its + cluster.commitIndex(lagging);
    }
}
