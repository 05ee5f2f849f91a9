package dev.checkedraft.safety.recorded;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The commits that a recording has in one term. */
final class TermCommits {
    /**
     * A server's claim that its log is committed up to an index.
     *
     * @param logTerm a term whose leader has the same log as the server, up to that index
     * @param isCertain false if the server's log or term is known only from an earlier event
     */
    record Commit(String server, long logTerm, long index, boolean isCertain, SourceLine source) {
        Commit higher(Commit other) {
            return other.index > index ? other : this;
        }
    }

    /**
     * A commit that raised the highest commit index in a trace. Only earlier lines can justify it.
     *
     * @param acknowledged each server's highest possible acknowledgement in this term at that moment
     * @param stored an upper bound on the number of entries that the committing server had on disk
     */
    record NewCommit(Commit commit, Map<String, Long> acknowledged, long stored) {}

    record Log(String server, long term, boolean isCertain) {}

    /**
     * A class of equivalent new commits: they have the same number of copies, and either all or none of them commit an
     * entry of this term. {@code isFirst} tells the class's first commit from its last.
     */
    record CommitClass(long holders, boolean commitsOwnEntry, boolean isFirst) {}

    /** The highest commit among the initial states that are in this term; null if there is none. */
    @Nullable
    Commit atStart;

    /** The highest commit that the leader has reported or sent; null if there is none. */
    @Nullable
    Commit announced;

    /** The highest commit of each non-leader, kept separately for each leader's log that the server has had. */
    final Map<Log, Commit> ofFollowers = new LinkedHashMap<>();

    /** The first and the last new commit of each equivalence class. Checking these stands in for checking all. */
    final Map<CommitClass, NewCommit> newCommits = new LinkedHashMap<>();

    void addAtStart(Commit commit) {
        atStart = atStart == null ? commit : atStart.higher(commit);
    }

    /** Records the leader's commit, and returns whether it is the highest so far in this term. */
    boolean announce(Commit commit) {
        boolean isHigher = commit.index > (announced == null ? 0 : announced.index);
        announced = isHigher ? commit : announced;
        return isHigher;
    }

    void addOfFollower(Commit commit) {
        ofFollowers.merge(new Log(commit.server, commit.logTerm, commit.isCertain), commit, Commit::higher);
    }

    /** Records a new commit together with the term's acknowledgements so far, since later ones cannot justify it. */
    void addNew(Commit commit, long stored, TermReplication soFar) {
        Map<String, Long> acknowledged = new TreeMap<>();
        soFar.possibleAcknowledgements.forEach(
                (server, mark) -> acknowledged.put(server, mark.position().index()));
        long holders = acknowledged.values().stream()
                        .filter(index -> index >= commit.index)
                        .count()
                + (stored >= commit.index ? 1 : 0);
        boolean commitsOwnEntry = commit.index > soFar.lastOlderEntry();
        NewCommit made = new NewCommit(commit, acknowledged, stored);
        newCommits.putIfAbsent(new CommitClass(holders, commitsOwnEntry, true), made);
        newCommits.put(new CommitClass(holders, commitsOwnEntry, false), made);
    }
}
