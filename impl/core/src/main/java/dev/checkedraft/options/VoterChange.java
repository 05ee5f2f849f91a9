package dev.checkedraft.options;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Reconfiguration;
import dev.checkedraft.core.Voters;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Drives a leader's membership change to a requested set of voters, in one or more {@link Reconfiguration} steps. A
 * server becomes a voter only when it keeps up with the commits, because a voter that is far behind delays them
 * (section 4.2.1 of Ongaro's thesis).
 *
 * <p>With a {@link CheckQuorum}, a server that has not responded recently does not become a voter, and no step is taken
 * after which the responding servers are not a quorum, because such a step could not be undone. Without one, a request
 * for servers that are down stops the cluster until they are back. A voter that {@link Config#servers} lacks always
 * counts as down.
 *
 * <p>A change is done when an entry that it has appended is committed. It appends one even for the current voters,
 * because a deposed leader does not know that they have changed. {@link #obstacle} says what a request waits for.
 *
 * <p>A request is valid only in the term in which it was made, because the next leader may receive a different one. If
 * the leader changes, repeat the request at the new leader; otherwise the cluster may remain in joint consensus.
 *
 * @deprecated Use {@code server.RaftServer} and its {@code changeVoters}, which any new leader finishes.
 */
@Deprecated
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

    /** The log index at which this request appended its target configuration; 0 until it does. */
    private long targetIndex = 0;

    /** Whether the entry at {@link #targetIndex} was seen to be committed. */
    private boolean isCommitted = false;

    /**
     * The commit index as sampled once per minimum election timeout. A server that has reached it counts as caught up.
     */
    private long recentCommit = 0;

    /** Creates the membership change state of a new or restarted node. Any server may become a voter. */
    public VoterChange(RaftNode node) {
        this(node, null);
    }

    /** Like {@link #VoterChange(RaftNode)}, but only a server that responds may become a voter. */
    public VoterChange(RaftNode node, @Nullable CheckQuorum quorum) {
        this.node = node;
        this.quorum = quorum;
    }

    /**
     * Requests these voters, in place of any earlier request. If they are the voters already, they are appended once
     * more: only a commit shows that no newer leader has changed them.
     *
     * @throws IllegalStateException if this node does not lead
     * @throws IllegalArgumentException if there are none, or a new one is not a server of the cluster
     */
    public void begin(Collection<String> voters) {
        if (!node.isLeader()) {
            throw new IllegalStateException(node.id() + " does not lead and changes no voters");
        }
        if (!voters.stream().allMatch(this::isKnown)) {
            throw new IllegalArgumentException(
                    "expected voters out of " + node.config().servers() + ", found " + voters);
        }
        target = Voters.of(voters);
        term = node.currentTerm();
        age = 0;
        hasProposed = false;
        targetIndex = 0;
        isCommitted = false;
        recentCommit = node.commitIndex();
    }

    private boolean isKnown(String server) {
        return node.config().servers().contains(server) || node.voters().include(server);
    }

    /**
     * Whether this request has appended the requested configuration, and that entry is committed. Also true if this
     * node had to step down because of it. If the node loses leadership before that, the outcome is unknown.
     */
    public boolean isDone() {
        // A later leader may have replaced the entry, so check its term. Cache the result, as compaction hides that.
        isCommitted |= targetIndex > 0
                && targetIndex <= node.commitIndex()
                && (node.currentTerm() == term || node.termAt(targetIndex) == term);
        return isCommitted && Objects.equals(node.voters(), target);
    }

    /** Cancels the request if no configuration has been proposed for it yet. Returns whether it was cancelled. */
    public boolean giveUp() {
        target = hasProposed ? target : null;
        return !hasProposed;
    }

    /** Call this once per tick. Proposes the next configuration if possible; otherwise returns null. */
    public @Nullable Ready tick() {
        age++;
        if (age % node.config().minElectionTimeout() == 0) {
            recentCommit = node.commitIndex();
        }
        Voters next = next();
        if (next == null || obstacle(next) != null) {
            return null;
        }
        hasProposed = true;
        Ready ready = Reconfiguration.changeVoters(node, next);
        targetIndex = Objects.equals(next, target) ? node.lastIndex() : 0;
        return ready;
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
                        || targetIndex > 0
                        || Reconfiguration.votersIndex(node) > node.commitIndex()
                        || node.termAt(node.commitIndex()) != term
                ? null
                : node.voters().next(to.sets().get(0));
    }

    private @Nullable String obstacle(Voters next) {
        Set<String> responding = new TreeSet<>();
        Set<String> all = new TreeSet<>();
        next.sets().forEach(all::addAll);
        for (String server : all) {
            if (responds(server)) {
                responding.add(server);
            }
            if (!node.voters().include(server) && !server.equals(node.id())) {
                if (!responding.contains(server)) {
                    return server + " does not respond";
                }
                // Under load, even a healthy follower lags behind the commit index, so reaching a recent one is enough.
                long missing = node.commitIndex() - node.matchIndex(server);
                if (missing > node.config().maxEntries() && node.matchIndex(server) < recentCommit) {
                    return server + " still lacks " + missing + " entries";
                }
            }
        }
        return next.isQuorum(responding) ? null : "too few of the voters " + next + " respond";
    }

    /**
     * Whether this server has responded since the request, and within the shortest election timeout. Earlier messages do
     * not count, because it may have crashed since.
     */
    private boolean responds(String server) {
        long lately = Math.min(age - 1, node.config().minElectionTimeout());
        return server.equals(node.id())
                || (node.config().servers().contains(server) && (quorum == null || quorum.silence(server) < lately));
    }
}
