package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Position;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The promises that a recording has for one term. Only the first and the furthest promises of each kind are kept, so
 * the size does not grow with the number of messages.
 *
 * <p>A <i>possible</i> vote or acknowledgement is one that the recording suggests but does not prove. It counts toward
 * a quorum, but is never held against its sender.
 */
final class TermPromises {
    /** The key in {@link #campaignLogs} for whichever server became the term's leader. */
    static final String ELECTED_LEADER = "";

    /** The key in {@link #carried} and {@link #snapshots} that counts for every receiver. An unknown receiver has it too. */
    static final String ALL_RECEIVERS = "";

    record Request(String candidate, Position last) {}

    record Ballot(String voter, String candidate) {}

    /** A log position, and the line that mentions it. */
    record Mark(Position position, SourceLine source) {}

    /** The lowest and the highest known entry of one term in a log. All entries between them have that term too. */
    static final class Span {
        Mark first;
        Mark last;

        Span(Mark only) {
            first = only;
            last = only;
        }
    }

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

    /**
     * A server has only {@code length} entries, although it had acknowledged more.
     *
     * @param where {@code "log"} or {@code "disk"}: which of the two is too short
     */
    record Loss(Mark acknowledged, long length, String where, SourceLine source) {
        boolean isWorseThan(Loss other) {
            return length < other.length || acknowledged.position.term() > other.acknowledged.position.term();
        }
    }

    final long term;

    // -------------------------------------------------------------------------------------------------------- election

    final Map<Request, SourceLine> requests = new LinkedHashMap<>();
    /** The end of the log with which each server may have campaigned in this term, according to reported states. */
    final Map<String, Position> campaignLogs = new HashMap<>();
    /**
     * The last reported log of each candidate whose vote request advertises a longer one. The log may have grown
     * unreported.
     */
    final Map<String, Position> possiblyStaleLogs = new HashMap<>();

    final Map<Ballot, SourceLine> votes = new LinkedHashMap<>();
    final Map<Ballot, SourceLine> possibleVotes = new LinkedHashMap<>();
    /** The votes that a server sent before it could have heard from a leader of this term. */
    final Set<Ballot> earlyVotes = new HashSet<>();

    /** Whether anything shows that the term may have a leader. */
    boolean hasLeader;
    /** The servers that report the leader role in this term. */
    final Map<String, SourceLine> leaders = new LinkedHashMap<>();
    /** The servers that send AppendEntries or heartbeats. Such a server may be a follower that forwards them. */
    final Map<String, SourceLine> senders = new LinkedHashMap<>();
    /** The {@link #senders} that send entries, or whose {@code prevLogTerm} is this term. */
    final Set<String> sendersOfEntries = new HashSet<>();
    /** The servers to which acknowledgements are addressed. Filled only for a message log. */
    final Map<String, SourceLine> followed = new LinkedHashMap<>();
    /** Whether the leader was elected before the trace began. */
    boolean isLedAtStart;
    /** The first line in which a server reports the leader role or sends entries; null if there is none. */
    @Nullable
    SourceLine firstLeading;

    // ----------------------------------------------------------------------------------------------------- replication

    /** The end of the log with which the leader was elected; null unless a log or a message shows it. */
    @Nullable
    Mark base;
    /** The lowest entry of this term in any log or message; null if there is none. */
    @Nullable
    Mark firstEntry;
    /** The entries that the leader has sent or referred to, keyed by entry term. */
    final Map<Long, Span> sent = new TreeMap<>();
    /** The first request with {@code prevLogTerm} 0 at a positive {@code prevLogIndex}; null if there is none. */
    @Nullable
    Mark termless;
    /** The last entries of the logs that the leader has reported, keyed by entry term. */
    final Map<Long, Span> held = new TreeMap<>();

    /** For each receiver, the highest index that a message has carried to it. */
    final Map<String, Long> carried = new HashMap<>();
    /** Like {@link #carried}, but only for messages that may be snapshots. */
    final Map<String, Long> snapshots = new HashMap<>();
    /** Whether any event that sends one of the leader's requests is recorded. */
    boolean hasRequests;

    /** Whether such a request omits the fields that say which entries it carries. */
    boolean hasUnclearRequest;

    final Map<String, Mark> acknowledgements = new LinkedHashMap<>();
    /** The highest possible acknowledgement of each server that has accepted a leader of this term; index 0 if none. */
    final Map<String, Mark> possibleAcknowledgements = new LinkedHashMap<>();
    /** The servers with a vote or acknowledgement in this term whose line omits a needed field. */
    final Set<String> unclear = new HashSet<>();

    final Map<String, Loss> losses = new TreeMap<>();

    // ---------------------------------------------------------------------------------------------------------- commit

    /** The highest commit among the initial states that are in this term; null if there is none. */
    @Nullable
    Commit committedAtStart;

    /** The highest commit that the leader has reported or sent; null if there is none. */
    @Nullable
    Commit announced;

    private record Log(String server, long term, boolean isCertain) {}

    /** The highest commit of each non-leader, kept separately for each leader's log that the server has had. */
    final Map<Log, Commit> commits = new LinkedHashMap<>();

    /**
     * A class of equivalent new commits: they have the same number of copies, and either all or none of them commit an
     * entry of this term. {@code isFirst} tells the class's first commit from its last.
     */
    private record CommitClass(long holders, boolean commitsOwnEntry, boolean isFirst) {}

    /** The first and the last new commit of each equivalence class. Checking these stands in for checking all. */
    final Map<CommitClass, NewCommit> newCommits = new LinkedHashMap<>();

    TermPromises(long term) {
        this.term = term;
    }

    boolean hasAsked(String server) {
        return requests.keySet().stream().anyMatch(request -> request.candidate.equals(server));
    }

    /** The highest index sent to a server, according to {@link #carried} or {@link #snapshots}. */
    static long sentTo(String server, Map<String, Long> byReceiver) {
        return Math.max(byReceiver.getOrDefault(server, 0L), byReceiver.getOrDefault(ALL_RECEIVERS, 0L));
    }

    void vote(Ballot ballot, SourceLine source) {
        possibleVotes.putIfAbsent(ballot, source);
        // A self-vote is not binding: until it wins, a candidate may still give its vote to another server.
        if (!ballot.voter.equals(ballot.candidate)) {
            votes.putIfAbsent(ballot, source);
        }
    }

    void mayAcknowledge(String server, long index, SourceLine source) {
        hasLeader = true;
        raise(possibleAcknowledgements, server, index, source);
    }

    /** Records a certain acknowledgement, and returns whether it is the server's highest so far in this term. */
    boolean acknowledge(String server, long index, SourceLine source) {
        mayAcknowledge(server, index, source);
        return raise(acknowledgements, server, index, source);
    }

    private boolean raise(Map<String, Mark> marks, String server, long index, SourceLine source) {
        Mark before = marks.get(server);
        boolean isHigher = before == null || index > before.position.index();
        if (isHigher) {
            marks.put(server, new Mark(new Position(term, index), source));
        }
        return isHigher;
    }

    /** Records the leader's commit index, and returns whether it is the highest so far in this term. */
    boolean announce(String server, long index, SourceLine source) {
        Commit before = announced;
        boolean isHigher = index > (before == null ? 0 : before.index);
        announced = isHigher ? new Commit(server, term, index, true, source) : before;
        return isHigher;
    }

    void commit(Commit commit) {
        commits.merge(new Log(commit.server, commit.logTerm, commit.isCertain), commit, Commit::higher);
    }

    /** Records a new commit together with the acknowledgements so far, since later ones cannot justify it. */
    void addNewCommit(Commit commit, long stored) {
        Map<String, Long> acknowledged = new TreeMap<>();
        possibleAcknowledgements.forEach((server, mark) -> acknowledged.put(server, mark.position.index()));
        long holders = acknowledged.values().stream()
                        .filter(index -> index >= commit.index)
                        .count()
                + (stored >= commit.index ? 1 : 0);
        Mark first = firstEntry;
        boolean commitsOwnEntry = first != null && commit.index >= first.position.index();
        NewCommit made = new NewCommit(commit, acknowledged, stored);
        newCommits.putIfAbsent(new CommitClass(holders, commitsOwnEntry, true), made);
        newCommits.put(new CommitClass(holders, commitsOwnEntry, false), made);
    }
}
