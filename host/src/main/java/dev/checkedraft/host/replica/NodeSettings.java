package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.NodeIdentity;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.server.ServerBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The fixed settings of a replica, and the timing constants of all replicas.
 *
 * @param owner this node's name and its cluster's initial voters
 * @param nodes the names of all nodes, including this one
 * @param start this process's incarnation ID: a random, non-negative number that no other start of any node has
 * @param timeoutTicks how long a client's request may wait before it fails, even if its outcome is unknown
 * @param hasLeases whether a leader answers reads under a lease
 * @param isNewCluster whether no node has ever run, so that this node participates at once although its disk is empty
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

    /** How many ticks a leadership transfer waits for the successor's state machine. */
    static final int SUCCESSOR_TIMEOUT = 60;

    /** The longest time that a leadership transfer can take, including the wait for the successor's state machine. */
    public static final Duration MAX_TRANSFER = TICK.multipliedBy(SUCCESSOR_TIMEOUT + MAX_ELECTION_TIMEOUT);

    /** How many ticks an operator's request may take. It is long because a new voter must first receive all rows. */
    private static final int OPERATOR_TIMEOUT = 200;

    /** The size limit for a packet, which must fit into a frame. Its entries must also fit into one trace line. */
    private static final int MAX_PACKET_BYTES = 256 << 10;

    /** The limit on unacknowledged entries per follower: half of a peer connection's write buffer. */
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

    /**
     * The limit on a leader's uncommitted writes. One transaction can persist this much well within an election
     * timeout.
     */
    long maxUncommittedBytes() {
        return Math.min(MAX_BYTES_IN_FLIGHT, Math.max(1 << 20, limits.keptBytes()));
    }

    List<String> peers() {
        return nodes.stream().filter(node -> !node.equals(id())).toList();
    }

    /**
     * A builder for this node's server. The server gets the clock even without leases, since it may have to honor a
     * lease that it granted before a restart.
     */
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
