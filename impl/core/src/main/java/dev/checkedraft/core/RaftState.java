package dev.checkedraft.core;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The state of a server that the spec defines. */
public interface RaftState {
    /** The latest term it has seen. */
    long currentTerm();

    /** The server it voted for in the current term; null if none. */
    @Nullable
    String votedFor();

    /** {@code Follower}, {@code Candidate} or {@code Leader}. */
    String role();

    /** Whether it leads its current term. */
    default boolean isLeader() {
        return role().equals("Leader");
    }

    /** The leader of its current term; null if unknown. */
    default @Nullable String leader() {
        return null;
    }

    /** The configuration in effect on the server; null if unknown. */
    default @Nullable Voters voters() {
        return null;
    }

    /** The highest index known to be committed. */
    long commitIndex();

    /** A live, unmodifiable view of all entries, starting at index 1 or after a {@link Snapshot}. */
    List<Entry> log();

    /** The servers that granted this candidate their vote, sorted by name; empty if it is not a candidate. */
    List<String> votesGranted();

    /** The servers that refused this candidate their vote, sorted by name; empty if it is not a candidate. */
    List<String> votesRefused();

    /** The highest index up to which the peer's log is known to match this leader's; 0 if it is not the leader. */
    long matchIndex(String peer);
}
