package dev.checkedraft.host.disk;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.Status;
import java.time.Duration;
import java.util.List;

/**
 * Identifies the node that a data directory belongs to.
 *
 * @param cluster the cluster's name
 * @param node the node's name
 * @param members the names of the initial voters. They must never change: majorities of different sets need not
 *     overlap, so acknowledged writes could be lost
 */
public record NodeIdentity(String cluster, String node, List<String> members) {
    /**
     * The lease duration: how long a follower promises not to elect another leader. It equals the minimum election
     * timeout.
     */
    public static final Duration LEASE = Duration.ofMillis(500);

    /** The regular expression for a node's name. It excludes the characters that separate names in tables and lists. */
    public static final String NAME = "[A-Za-z0-9_.-]{1,64}";

    public NodeIdentity {
        members = members.stream().sorted().toList();
    }

    /** A builder of this node's server. */
    public ServerBuilder server() {
        ServerBuilder builder = RaftServer.builder(node, members);
        return cluster.isEmpty() ? builder : builder.clusterName(cluster);
    }

    /**
     * Converts the durable state of a bare core, as old databases have it, to a server's state. The core may have
     * granted leases.
     */
    public Save stateOf(DurableState core) {
        return server().leases(System::nanoTime, LEASE, Duration.ZERO).create(core);
    }

    /**
     * The status that this node's server would have if it were opened on this state.
     *
     * @throws IllegalArgumentException if the server cannot be opened on the state
     */
    Status statusOf(Save state, long applied) {
        return server().leases(System::nanoTime, Duration.ZERO, Duration.ZERO)
                .open(state, applied)
                .status();
    }
}
