package dev.checkedraft.server;

import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.server.Answer.Reason;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a server keeps while it leads one term. No request outlives it, so none is decided by another term's messages. */
final class Leadership {
    private final Settings settings;
    private final Core core;
    private final Elections elections;
    private final Snapshots snapshots;
    private final long term;
    private final Followers followers;
    private final Writes writes;
    private final Reads reads;
    private final VoterChanges changes;
    private long sinceHeartbeat = 0;
    private boolean isConfirmDue;

    Leadership(Settings settings, Core core, Outbox outbox, Elections elections, Snapshots snapshots) {
        this.settings = settings;
        this.core = core;
        this.elections = elections;
        this.snapshots = snapshots;
        term = core.term();
        followers = new Followers(settings, core);
        writes = new Writes(settings, core, outbox);
        reads = new Reads(settings, core, outbox);
        changes = new VoterChanges(settings, core, outbox, followers, reads);
        isConfirmDue = core.hasLeases();
    }

    Followers followers() {
        return followers;
    }

    Writes writes() {
        return writes;
    }

    Reads reads() {
        return reads;
    }

    VoterChanges changes() {
        return changes;
    }

    /** Replicates to the voters, the learners, and the servers that wait for a vote. */
    void updateFollowers(long tick) {
        Set<String> wanted = elections.peers();
        Set<String> target = changes.target();
        if (target != null) {
            wanted.addAll(target);
        }
        followers.keep(wanted, tick);
    }

    /**
     * CheckQuorum (section 6.2 of Ongaro's thesis). Without it, a leader that is cut off keeps its clients waiting, and
     * one that is heard but hears nothing keeps all others from electing another.
     */
    boolean hasQuorum(long tick) {
        long oldest = tick - settings.maxElectionTimeout();
        return core.voters().isQuorum(followers.withLeader(follower -> follower.heardAt() >= oldest));
    }

    void tick(long tick) {
        writes.tick(tick);
        reads.tick(tick);
        changes.tick(tick);
        updateFollowers(tick);
        if (++sinceHeartbeat >= settings.heartbeatInterval()) {
            heartbeat();
        }
    }

    void heartbeat() {
        sinceHeartbeat = 0;
        followers.all().forEach(Follower::heartbeat);
        isConfirmDue = core.hasLeases() || reads.hasOpenRound();
    }

    /** Called after the core has handled a response. */
    void responded(Body.AppendResponse response, long tick) {
        AppendEntriesResponse m = response.message();
        Follower follower = followers.named(m.from());
        if (follower != null && m.term() == term && core.isLeader()) {
            follower.responded(m, response.attempt(), tick);
            snapshots.acknowledged(m.from(), follower.matchIndex());
        }
    }

    /** Answers what is decided, and goes on with a change of the voters. Returns whether the server still leads. */
    boolean settle(long tick) {
        if (core.term() != term) {
            return false;
        }
        // A leader that has just committed its own removal no longer leads, but knows what it has committed.
        do {
            writes.settle();
            reads.settle();
            changes.settle(tick);
        } while (core.isLeader() && changes.advance(tick));
        return core.isLeader();
    }

    /** Answers all requests that are left. */
    void end(@Nullable String leader) {
        writes.end(leader);
        reads.end(leader);
        changes.giveUp(Reason.NOT_LEADER, leader);
    }

    /** The lowest index that a follower has acknowledged, of those that are awaited; the last index if there is none. */
    long lowestMatch(long tick) {
        long lowest = core.lastIndex();
        for (Follower follower : followers.all()) {
            if (follower.isAwaited(tick)) {
                lowest = Math.min(lowest, follower.matchIndex());
            }
        }
        return lowest;
    }

    boolean hasOutput() {
        List<Follower> all = followers.all();
        for (int k = 0; k < all.size(); k++) {
            if (all.get(k).hasOutput()) {
                return true;
            }
        }
        return (isConfirmDue && !all.isEmpty()) || reads.canBeginRound();
    }

    /** Sends what all inputs since the last Output have made due. */
    void send(long tick) {
        boolean asks = reads.beginRound() || isConfirmDue;
        isConfirmDue = false;
        List<Follower> all = followers.all();
        for (int k = 0; k < all.size(); k++) {
            Follower follower = all.get(k);
            follower.send();
            if (follower.takeNeedsSnapshot()) {
                follower.sentSnapshot();
                snapshots.send(follower.name(), tick);
            }
            if (asks && core.voters().include(follower.name())) {
                core.sendConfirm(follower.name());
            }
        }
    }
}
