package dev.checkedraft.host;

import dev.checkedraft.host.replica.NodeStatus;
import dev.checkedraft.server.Status;
import java.time.Duration;

/** An immutable view of a host's state. It may be stale, so never answer a client from it. */
public final class HostStatus {
    /** After this long without a turn, the other nodes may have elected a new leader. */
    private static final Duration STALLED = Duration.ofSeconds(1);

    private final NodeStatus node;
    private final Duration sinceLastTurn;
    private final boolean isStopped;
    private final long maxBytes;

    HostStatus(NodeStatus node, Duration sinceLastTurn, boolean isStopped, long maxBytes) {
        this.node = node;
        this.sinceLastTurn = sinceLastTurn;
        this.isStopped = isStopped;
        this.maxBytes = maxBytes;
    }

    /** The status of its server: role, term, leader, voters and indexes. */
    public Status server() {
        return node.server();
    }

    /**
     * The index up to which the state machine has applied the log. After a restart, it can be far behind {@code
     * server().appliedIndex()}, which also counts the entries that are queued for the state machine.
     */
    public long appliedIndex() {
        return node.applied();
    }

    /** Whether the node believes that it is the leader, is running, and has made progress within the last second. */
    public boolean isLeader() {
        return server().role() == Status.Role.LEADER && !isStopped && sinceLastTurn.compareTo(STALLED) < 0;
    }

    /**
     * The time since the node last made progress. More than a second means that its disk or state machine is stalled.
     */
    public Duration sinceLastTurn() {
        return sinceLastTurn;
    }

    /** The approximate memory use of the table and the sessions, in bytes. */
    public long bytes() {
        return node.bytes();
    }

    /** The limit on {@link #bytes}. Once it is reached, commands that grow the table fail with {@code FULL}. */
    public long maxBytes() {
        return maxBytes;
    }

    /** Internal. */
    public NodeStatus details() {
        return node;
    }

    @Override
    public String toString() {
        return server() + ", applied " + node.applied() + ", " + node.rows() + " rows" + (isStopped ? ", stopped" : "");
    }
}
