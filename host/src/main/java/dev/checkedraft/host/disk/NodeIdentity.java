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
 * @param members the names of the initial voters. With others, majorities need not overlap, so acknowledged writes
 *     could be lost
 */
public record NodeIdentity(String cluster, String node, List<String> members) {
    /** For how long a node that has leases promises to elect no one: its shortest election timeout. */
    public static final Duration LEASE = Duration.ofMillis(500);

    /** The regular expression for the name of a node. Tables and lists separate names by other characters. */
    public static final String NAME = "[A-Za-z0-9_.-]{1,64}";

    public NodeIdentity {
        members = members.stream().sorted().toList();
    }

    /** A builder of this node's server. */
    public ServerBuilder server() {
        ServerBuilder builder = RaftServer.builder(node, members);
        return cluster.isEmpty() ? builder : builder.clusterName(cluster);
    }

    /** The server's state for that of a bare core, which may have had leases. */
    public Save stateOf(DurableState core) {
        return server().leases(System::nanoTime, LEASE, Duration.ZERO).create(core);
    }

    /**
     * The status of a server that is opened on a state.
     *
     * @throws IllegalArgumentException if no server of this node can be opened on it
     */
    Status statusOf(Save state, long applied) {
        return server().leases(System::nanoTime, Duration.ZERO, Duration.ZERO)
                .open(state, applied)
                .status();
    }
}
