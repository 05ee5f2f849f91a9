package dev.checkedraft.options;

import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Leadership transfer, for example before a server is shut down (section 3.10 of Ongaro's thesis). The leader waits
 * until the successor's log is up to date, then asks it to start an election immediately.
 *
 * <p>Propose nothing while {@link #successor} is not null, because each new entry delays the transfer.
 */
public final class Transfer {
    private final RaftNode node;
    private final @Nullable CheckQuorum quorum;
    private @Nullable String successor;
    private long term = 0;
    private int ticksLeft = 0;

    /** Asks the successor to start an election. Valid only in the sender's term, so it may be lost or late. */
    public record TimeoutNow(long term, String from, String to) {}

    /** Creates the transfer state of a new or restarted node. Any voter may become the successor. */
    public Transfer(RaftNode node) {
        this(node, null);
    }

    /**
     * Like {@link #Transfer(RaftNode)}, but only a voter from which this node has heard recently may become the
     * successor.
     */
    public Transfer(RaftNode node, @Nullable CheckQuorum quorum) {
        this.node = node;
        this.quorum = quorum;
    }

    /**
     * Starts a transfer. It is cancelled if the successor does not lead within an election timeout.
     *
     * @throws IllegalStateException if this node does not lead, or has not heard from the successor for an election
     *     timeout, because proposals would be blocked in vain
     * @throws IllegalArgumentException if the successor has no vote
     */
    public void begin(String to) {
        if (!node.isLeader()) {
            throw new IllegalStateException(node.id() + " does not lead and has nothing to hand over");
        }
        if (to.equals(node.id()) || !node.voters().include(to)) {
            throw new IllegalArgumentException(
                    "expected another voter of " + node.voters() + " as the successor, found " + to);
        }
        if (quorum != null && quorum.silence(to) > node.config().minElectionTimeout()) {
            throw new IllegalStateException(to + " does not respond and cannot lead");
        }
        successor = to;
        term = node.currentTerm();
        ticksLeft = node.config().maxElectionTimeout();
    }

    /** The next leader; null if there is no transfer. */
    public @Nullable String successor() {
        if (!node.isLeader() || term != node.currentTerm() || ticksLeft <= 0) {
            successor = null;
        }
        return successor;
    }

    /**
     * Call this once per tick. Returns the message for the successor; null if there is none or its log is not up to
     * date yet.
     */
    public @Nullable TimeoutNow tick() {
        ticksLeft--;
        String to = successor();
        return to == null || node.matchIndex(to) < node.lastIndex() ? null : new TimeoutNow(term, node.id(), to);
    }

    /**
     * Handles the leader's message by starting an election. Returns null if the message is late or not from the current
     * leader.
     */
    public @Nullable Ready step(TimeoutNow m) {
        return m.term() != node.currentTerm() || node.isLeader() || !m.from().equals(node.leader())
                ? null
                : node.startElection();
    }
}
