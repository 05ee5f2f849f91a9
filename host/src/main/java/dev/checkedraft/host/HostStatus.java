package dev.checkedraft.host;

import dev.checkedraft.host.replica.NodeStatus;
import dev.checkedraft.server.Status;
import java.time.Duration;

/** What a host knew after the last turn of its thread. Immutable. It may be out of date, so never answer a client from it. */
public final class HostStatus {
    /** After so long without a turn, the others may have elected another leader. */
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

    /** Whether the node takes itself for the leader, has not stopped, and has had a turn within the last second. */
    public boolean isLeader() {
        return server().role() == Status.Role.LEADER && !isStopped && sinceLastTurn.compareTo(STALLED) < 0;
    }

    /** Above a second, the node waits for its disk or for its state machine. */
    public Duration sinceLastTurn() {
        return sinceLastTurn;
    }

    /** About how much memory the table and the sessions take, in bytes. */
    public long bytes() {
        return node.bytes();
    }

    /** From so many {@link #bytes} on, commands that this node is given are refused if they make the table grow. */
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
