package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.server.ServerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * What a replica is told at its start.
 *
 * @param nodes the names of all nodes, including this one
 * @param start a random number, not below 0, that no other start of any node has
 * @param timeoutTicks after how many ticks a client's request is answered, even if it is not decided
 * @param hasLeases whether a leader answers reads under a lease
 * @param isNewCluster whether no node has ever run, so that this one takes part at once although its disk is empty
 * @param repairs whether rows that differ from a majority's are replaced. Otherwise their node stops
 */
public record NodeSettings(
        NodeIdentity owner,
        List<String> nodes,
        long start,
        int timeoutTicks,
        MemoryLimits limits,
        boolean hasLeases,
        boolean isNewCluster,
        boolean repairs) {
    public static final Duration TICK = Duration.ofMillis(50);

    /** In ticks: heartbeats every 150 ms, elections after 500 to 1,000 ms. */
    static final int HEARTBEAT = 3;

    static final int MIN_ELECTION_TIMEOUT = 10;
    static final int MAX_ELECTION_TIMEOUT = 20;

    /** How long a leadership transfer waits for the successor's state machine. */
    static final int SUCCESSOR_TIMEOUT = 60;

    /** The longest leadership transfer, including that wait. */
    public static final Duration MAX_TRANSFER = TICK.multipliedBy(SUCCESSOR_TIMEOUT + MAX_ELECTION_TIMEOUT);

    /** How long an operator waits for a decision. A new voter first has to receive all rows. */
    private static final int OPERATOR_TIMEOUT = 200;

    /** A packet must fit into a frame, and its entries into a line of a trace. */
    private static final int MAX_PACKET_BYTES = 256 << 10;

    /** Half of what a connection to a peer buffers. */
    private static final int MAX_BYTES_IN_FLIGHT = 4 << 20;

    public NodeSettings {
        nodes = nodes.stream().sorted().toList();
    }

    public String id() {
        return owner.node();
    }

    long timeoutNanos() {
        return timeoutTicks * TICK.toNanos();
    }

    /** The initial voters that are not among the nodes: they have left the cluster, or are misspelled. */
    List<String> absentFirstVoters() {
        return owner.members().stream().filter(voter -> !nodes.contains(voter)).toList();
    }

    /** How many bytes of writes may wait for their commit. One transaction persists them well within an election timeout. */
    long maxUncommittedBytes() {
        return Math.min(MAX_BYTES_IN_FLIGHT, Math.max(1 << 20, limits.keptBytes()));
    }

    List<String> peers() {
        return nodes.stream().filter(node -> !node.equals(id())).toList();
    }

    /** Without leases, the server still has the clock: it may have to keep a promise from before its restart. */
    ServerBuilder server(LongSupplier clock) {
        Duration lease = hasLeases ? NodeIdentity.LEASE : Duration.ZERO;
        return owner.server()
                .heartbeatInterval(HEARTBEAT)
                .electionTimeout(MIN_ELECTION_TIMEOUT, MAX_ELECTION_TIMEOUT)
                .requestTimeout(OPERATOR_TIMEOUT)
                .seed(start)
                .maxPacketBytes(MAX_PACKET_BYTES)
                .maxBytesInFlight(MAX_BYTES_IN_FLIGHT)
                .maxKeptBytes(limits.keptBytes())
                .tailBytes(limits.tailBytes())
                .leases(clock, lease, lease.dividedBy(5));
    }
}
