package dev.checkedraft.options;

import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Voters;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Changes the voters to a requested set in one or more {@link Reconfiguration} steps. A server gets its vote only when
 * it lacks no more entries than one message carries, because a voter that is far behind delays commits (section 4.2.1
 * of Ongaro's thesis). With a {@link CheckQuorum}, a server that does not respond gets no vote, and no step is taken
 * after which the responding servers are no quorum, because such a step could not be undone.
 *
 * <p>A request is valid only in the term in which it was made, because the next leader may receive a different one. If
 * the leader changes, repeat the request at the new leader; otherwise the cluster may remain in joint consensus.
 */
public final class VoterChange {
    private final RaftNode node;
    private final @Nullable CheckQuorum quorum;
    private @Nullable Voters target;

    /** The term of the request. */
    private long term = 0;

    /** The ticks since the request. */
    private long age = 0;

    /** Whether a configuration has been proposed for this request. */
    private boolean hasProposed = false;

    /** Creates the state of a new or restarted node. Any server may get a vote. */
    public VoterChange(RaftNode node) {
        this(node, null);
    }

    /** Like {@link #VoterChange(RaftNode)}, but only a server that responds may get a vote. */
    public VoterChange(RaftNode node, @Nullable CheckQuorum quorum) {
        this.node = node;
        this.quorum = quorum;
    }

    /**
     * Requests these voters, in place of any earlier request.
     *
     * @throws IllegalStateException if this node does not lead
     * @throws IllegalArgumentException if there are none, or one of them is not a server of the cluster
     */
    public void begin(Collection<String> voters) {
        if (!node.isLeader()) {
            throw new IllegalStateException(node.id() + " does not lead and changes no voters");
        }
        if (!node.config().servers().containsAll(voters)) {
            throw new IllegalArgumentException(
                    "expected voters out of " + node.config().servers() + ", found " + voters);
        }
        target = Voters.of(voters);
        term = node.currentTerm();
        age = 0;
        hasProposed = false;
    }

    /** Whether the requested configuration is committed. Also true if this node had to step down because of it. */
    public boolean isDone() {
        Voters to = target;
        return to != null && node.voters().equals(to) && Reconfiguration.votersIndex(node) <= node.commitIndex();
    }

    /** Cancels the request if no configuration has been proposed for it yet. Returns whether it was cancelled. */
    public boolean giveUp() {
        target = hasProposed ? target : null;
        return !hasProposed;
    }

    /** Call this once per tick. Proposes the next configuration if possible; otherwise returns null. */
    public @Nullable Ready tick() {
        age++;
        Voters next = next();
        if (next == null || obstacle(next) != null) {
            return null;
        }
        hasProposed = true;
        return Reconfiguration.changeVoters(node, next);
    }

    /** Describes what the next step is waiting for; null if it is not waiting, or there is none. */
    public @Nullable String obstacle() {
        Voters next = next();
        return next == null ? null : obstacle(next);
    }

    /** The next configuration to propose; null if there is none. */
    private @Nullable Voters next() {
        Voters to = target;
        return to == null
                        || !node.isLeader()
                        || node.currentTerm() != term
                        || node.voters().equals(to)
                        || Reconfiguration.votersIndex(node) > node.commitIndex()
                        || node.termAt(node.commitIndex()) != term
                ? null
                : node.voters().next(to.sets().get(0));
    }

    private @Nullable String obstacle(Voters next) {
        Set<String> responding = new TreeSet<>();
        for (String server : node.config().servers()) {
            if (responds(server)) {
                responding.add(server);
            }
            if (next.include(server) && !node.voters().include(server) && !server.equals(node.id())) {
                long missing = node.lastIndex() - node.matchIndex(server);
                if (!responding.contains(server)) {
                    return server + " does not respond";
                }
                if (missing > node.config().maxEntries()) {
                    return server + " still lacks " + missing + " entries";
                }
            }
        }
        return next.isQuorum(responding) ? null : "too few of the voters " + next + " respond";
    }

    /**
     * Whether this server has responded since the request. Earlier messages do not count, because it may have crashed
     * since.
     */
    private boolean responds(String server) {
        return quorum == null || server.equals(node.id()) || quorum.silence(server) < age - 1;
    }
}
