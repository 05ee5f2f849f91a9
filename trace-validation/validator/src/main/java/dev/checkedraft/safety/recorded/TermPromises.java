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
 * What the servers have promised in one term. Only first and furthest promises are kept, so the size does not grow with
 * the number of messages. A <i>possible</i> vote or acknowledgement counts towards a quorum, but binds nobody.
 */
final class TermPromises {
    record Request(String candidate, Position last) {}

    record Ballot(String voter, String candidate) {}

    /** A position, and the line that has it. */
    record Mark(Position position, SourceLine source) {}

    /** The first and the last entry of one term that are known in a log. They determine those in between. */
    static final class Span {
        Mark first;
        Mark last;

        Span(Mark only) {
            first = only;
            last = only;
        }
    }

    /**
     * A server treats an index as committed.
     *
     * @param logTerm a term whose leader has the server's log up to that index
     * @param isCertain false if that term is only known from an earlier event
     */
    record Commit(String server, long logTerm, long index, boolean isCertain, SourceLine source) {
        Commit higher(Commit other) {
            return other.index > index ? other : this;
        }
    }

    /**
     * A commit that went further than all before it in a trace.
     *
     * @param acknowledged the possible acknowledgements of this term until then
     * @param stored how much of its log the server had on disk, at most
     */
    record NewCommit(Commit commit, Map<String, Long> acknowledged, long stored) {}

    /** @param where whether the server's {@code log} or its {@code disk} is too short */
    record Loss(Mark acknowledged, long length, String where, SourceLine source) {
        boolean isWorseThan(Loss other) {
            return length < other.length || acknowledged.position.term() > other.acknowledged.position.term();
        }
    }

    final long term;

    final Map<Request, SourceLine> requests = new LinkedHashMap<>();
    /** The logs with which servers may have stood for this term, by their states. Under "" is that of whoever led it. */
    final Map<String, Position> reportedLogs = new HashMap<>();
    /** The last reported logs of candidates that ask for votes with longer ones. They may have grown in between. */
    final Map<String, Position> lastLogs = new HashMap<>();

    final Map<Ballot, SourceLine> votes = new LinkedHashMap<>();
    final Map<Ballot, SourceLine> possibleVotes = new LinkedHashMap<>();
    /** The votes that a server sent before it could have heard from a leader of this term. */
    final Set<Ballot> earlyVotes = new HashSet<>();

    /** Whether anything shows that the term may have a leader. */
    boolean hasLeader;
    /** The servers that report the role of leader. */
    final Map<String, SourceLine> leaders = new LinkedHashMap<>();
    /** The servers that send what a leader sends. One that also follows may only pass the leader's entries on. */
    final Map<String, SourceLine> senders = new LinkedHashMap<>();
    /** Those of them that send entries, or name one of this term. */
    final Set<String> sendersOfEntries = new HashSet<>();
    /** The receivers of acknowledgements, in a log of messages. */
    final Map<String, SourceLine> followed = new LinkedHashMap<>();
    /** Whether the leader was elected before the trace began. */
    boolean isLedAtStart;
    /** The first event in which a server itself acts as leader. */
    @Nullable
    SourceLine firstLeading;

    /** The end of the log with which the leader was elected, if a message has the first entry after it. */
    @Nullable
    Mark base;
    /** The first entry of this term in any log or message. */
    @Nullable
    Mark firstEntry;
    /** The entries that the leader has sent, by their terms. */
    final Map<Long, Span> sent = new TreeMap<>();
    /** The first request that gives an entry the term 0. */
    @Nullable
    Mark termless;
    /** The ends of the logs that the leader has reported, by their terms. */
    final Map<Long, Span> held = new TreeMap<>();

    /** For each receiver, or "" for all, the last entry that a message has carried to it. */
    final Map<String, Long> carried = new HashMap<>();
    /** The same for snapshots. */
    final Map<String, Long> snapshots = new HashMap<>();
    /** Whether the leader's own requests are recorded, and whether any lacks the fields that say what it carries. */
    boolean hasRequests;

    boolean hasUnclearRequest;

    final Map<String, Mark> acknowledgements = new LinkedHashMap<>();
    /** Has every server that has accepted a leader of this term, with index 0 if it has acknowledged nothing. */
    final Map<String, Mark> possibleAcknowledgements = new LinkedHashMap<>();
    /** The servers whose votes or acknowledgements in this term were recorded without their fields. */
    final Set<String> unclear = new HashSet<>();

    final Map<String, Loss> losses = new TreeMap<>();

    /** The highest commit index in the initial states of this term. */
    @Nullable
    Commit committedAtStart;

    /** The furthest commit of the leader. */
    @Nullable
    Commit announced;

    private record Log(String server, long term, boolean isCertain) {}

    /** The furthest commit of each other server, for each log that it had. */
    final Map<Log, Commit> commits = new LinkedHashMap<>();

    /** New commits with the same number of acknowledgements are alike, if all are of this term's entries, or none. */
    private record Alike(long holders, boolean isOfOwnEntry, boolean isFirst) {}

    /** The first and the last of the new commits that are alike. */
    final Map<Alike, NewCommit> newCommits = new LinkedHashMap<>();

    TermPromises(long term) {
        this.term = term;
    }

    boolean hasAsked(String server) {
        return requests.keySet().stream().anyMatch(request -> request.candidate.equals(server));
    }

    /** The last index that one of these maps has for a server. */
    static long sentTo(String server, Map<String, Long> byReceiver) {
        return Math.max(byReceiver.getOrDefault(server, 0L), byReceiver.getOrDefault("", 0L));
    }

    void vote(Ballot ballot, SourceLine source) {
        possibleVotes.putIfAbsent(ballot, source);
        // A candidate may still give its vote to another one, until it has needed it.
        if (!ballot.voter.equals(ballot.candidate)) {
            votes.putIfAbsent(ballot, source);
        }
    }

    void mayAcknowledge(String server, long index, SourceLine source) {
        hasLeader = true;
        raise(possibleAcknowledgements, server, index, source);
    }

    /** Returns whether the server has not acknowledged as much before. */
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

    /** Returns whether the leader has not announced as much before. */
    boolean announce(String server, long index, SourceLine source) {
        Commit before = announced;
        boolean isHigher = index > (before == null ? 0 : before.index);
        announced = isHigher ? new Commit(server, term, index, true, source) : before;
        return isHigher;
    }

    void commit(Commit commit) {
        commits.merge(new Log(commit.server, commit.logTerm, commit.isCertain), commit, Commit::higher);
    }

    /** Remembers a commit with the acknowledgements so far, since later ones do not justify it. */
    void commitFirst(Commit commit, long stored) {
        Map<String, Long> acknowledged = new TreeMap<>();
        possibleAcknowledgements.forEach((server, mark) -> acknowledged.put(server, mark.position.index()));
        long holders = acknowledged.values().stream()
                        .filter(index -> index >= commit.index)
                        .count()
                + (stored >= commit.index ? 1 : 0);
        Mark first = firstEntry;
        boolean isOfOwnEntry = first != null && commit.index >= first.position.index();
        NewCommit made = new NewCommit(commit, acknowledged, stored);
        newCommits.putIfAbsent(new Alike(holders, isOfOwnEntry, true), made);
        newCommits.put(new Alike(holders, isOfOwnEntry, false), made);
    }
}
