package dev.checkedraft.server;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * What a server knew at one moment, for operators and for finding the leader. Immutable. It may be out of date, and
 * include what is not saved yet, so never answer a client from it: a server may think that it leads when it does not.
 */
public final class Status {
    /** A server's role in its term. Later versions may add roles. */
    public enum Role {
        FOLLOWER,
        CANDIDATE,
        LEADER
    }

    private final String id;
    private final Role role;
    private final long term;
    private final @Nullable String leader;
    private final Set<String> voters;
    private final @Nullable Set<String> nextVoters;
    private final long commitIndex;
    private final long appliedIndex;
    private final long lastIndex;
    private final long snapshotIndex;
    private final @Nullable String snapshot;
    private final Map<String, Long> matchIndexes;
    private final boolean hasLease;
    private final @Nullable String successor;

    Status(Core core, Outbox outbox, Elections elections, @Nullable Leadership leadership, @Nullable String successor) {
        id = core.id();
        role = core.isLeader() ? Role.LEADER : core.isCandidate() ? Role.CANDIDATE : Role.FOLLOWER;
        term = core.term();
        leader = elections.leader();
        voters = core.configurations().source();
        Set<String> wanted = leadership == null ? null : leadership.changes().target();
        nextVoters = core.configurations().isJoint() ? core.configurations().target() : wanted;
        commitIndex = outbox.committedIndex();
        appliedIndex = outbox.appliedIndex();
        lastIndex = core.lastIndex();
        snapshotIndex = core.snapshotIndex();
        snapshot = core.snapshotName();
        matchIndexes = leadership == null
                ? Map.of()
                : Collections.unmodifiableMap(leadership.followers().matchIndexes());
        hasLease = core.holdsLease();
        this.successor = successor;
    }

    public String id() {
        return id;
    }

    public Role role() {
        return role;
    }

    public long term() {
        return term;
    }

    /** The leader; null if the server has heard from none within the shortest election timeout. */
    public @Nullable String leader() {
        return leader;
    }

    /** The last voters in the server's log, committed or not; in joint consensus, the old ones. Sorted by name. */
    public Set<String> voters() {
        return voters;
    }

    /** The voters that a change is waiting for, or moving to in joint consensus; null if there is no such change. */
    public @Nullable Set<String> nextVoters() {
        return nextVoters;
    }

    /** The highest index that the server knows to be committed. It does not fall while the server runs. */
    public long commitIndex() {
        return commitIndex;
    }

    /** The {@link Output#appliedIndex} of the last Output that was taken. */
    public long appliedIndex() {
        return appliedIndex;
    }

    /** The index of the last entry in the log. */
    public long lastIndex() {
        return lastIndex;
    }

    /** The index up to which a snapshot has replaced the log; 0 if none has. */
    public long snapshotIndex() {
        return snapshotIndex;
    }

    /** The name of that snapshot; null if there is none. Right after a start, the server needs no other. */
    public @Nullable String snapshot() {
        return snapshot;
    }

    /** For each server to which this leader replicates, the last index that it has acknowledged; empty otherwise. */
    public Map<String, Long> matchIndexes() {
        return matchIndexes;
    }

    /** Whether this leader answers reads by its lease. A transfer ends the lease for the term, even if it fails. */
    public boolean hasLease() {
        return hasLease;
    }

    /** The server to which this one is transferring leadership; null if there is none. */
    public @Nullable String successor() {
        return successor;
    }

    @Override
    public String toString() {
        return id + ": " + role + " in term " + term + ", leader " + leader + ", voters " + voters
                + (nextVoters == null ? "" : " changing to " + nextVoters) + ", log after " + snapshotIndex + " up to "
                + lastIndex + ", committed " + commitIndex;
    }
}
