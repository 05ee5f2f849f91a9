package dev.checkedraft.options;

import dev.checkedraft.core.Compaction;
import dev.checkedraft.core.RaftNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Detects that a leader has lost contact with a quorum for an election timeout (section 6.2 of Ongaro's thesis).
 * Without this, a partitioned leader keeps its clients waiting until the partition heals, while another server may
 * lead.
 *
 * <p>Call {@link #heard} with the sender of each response and {@link #tick} after each tick. The leader steps down by a
 * restart from its own durable state, {@code RaftNode.restart(node.config(), node.durableState())}, because the spec
 * has no other step that ends leadership within a term. That has three consequences:
 *
 * <ul>
 *   <li>Create new instances of this package's classes for the new node.
 *   <li>The new node returns the committed entries after its snapshot again. Skip those that the state machine has
 *       applied.
 *   <li>Until then, the state machine is ahead of the node. Send a follower the saved snapshot instead of the state
 *       machine's data: see {@link Compaction#snapshotFor}.
 * </ul>
 *
 * @deprecated {@code server.RaftServer} has CheckQuorum built in.
 */
@Deprecated
public final class CheckQuorum {
    private final RaftNode node;
    private final Map<String, Long> heard = new HashMap<>();
    private long tick = 0;

    /** The tick at which this node became leader of {@link #term}. */
    private long since = 0;

    private long term = 0;

    /** Creates the check for a new or restarted node. */
    public CheckQuorum(RaftNode node) {
        this.node = node;
    }

    /** Records a response from a server. Requests do not count: they do not show that the server hears this node. */
    public void heard(String server) {
        heard.put(server, tick);
    }

    /** The ticks since the last response from this server or, if there was none, since this object was created. */
    public long silence(String server) {
        return tick - heard.getOrDefault(server, 0L);
    }

    /**
     * Returns whether the node is a leader that has heard from no quorum for the longest election timeout, and should
     * step down.
     */
    public boolean tick() {
        tick++;
        if (!node.isLeader()) {
            return false;
        }
        if (term != node.currentTerm()) {
            term = node.currentTerm();
            since = tick;
        }
        long oldest = tick - node.config().maxElectionTimeout();
        Set<String> recent = new TreeSet<>(Set.of(node.id()));
        heard.forEach((server, when) -> {
            if (when >= oldest) {
                recent.add(server);
            }
        });
        return since < oldest && !node.voters().isQuorum(recent);
    }
}
