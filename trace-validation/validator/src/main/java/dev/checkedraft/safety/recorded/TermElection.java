package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.Quorums;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a recording shows of one term's election: the vote requests, the votes, and who acts as leader. */
final class TermElection {
    /** The key in {@link #campaignLogs} for whichever server became the term's leader. */
    static final String ELECTED_LEADER = "";

    record Request(String candidate, Position last) {}

    record Ballot(String voter, String candidate) {}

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

    /** The servers that report the leader role in this term. */
    final Map<String, SourceLine> leaders = new LinkedHashMap<>();
    /** The servers that send AppendEntries or heartbeats. Such a server may be a follower that forwards them. */
    final Map<String, SourceLine> senders = new LinkedHashMap<>();
    /** The {@link #senders} that send entries, or whose {@code prevLogTerm} is this term. */
    final Set<String> sendersOfEntries = new HashSet<>();
    /** The servers to which acknowledgements are addressed. Filled only for a message log. */
    final Map<String, SourceLine> followed = new LinkedHashMap<>();

    /** Whether anything shows that the term may have a leader. */
    boolean hasLeader;
    /** Whether the leader was elected before the trace began. */
    boolean isLedAtStart;
    /** The first line in which a server reports the leader role or sends entries; null if there is none. */
    @Nullable
    SourceLine firstLeading;

    boolean hasAsked(String server) {
        return requests.keySet().stream().anyMatch(request -> request.candidate.equals(server));
    }

    /** Whether a candidate has a quorum of certain votes. Its own counts unless it has voted for another server. */
    boolean hasQuorum(String candidate, @Nullable Quorums sizes) {
        long others = votes.keySet().stream()
                .filter(vote -> vote.candidate.equals(candidate))
                .count();
        boolean hasOwnVote = votes.keySet().stream().noneMatch(vote -> vote.voter.equals(candidate));
        return sizes != null && others + (hasOwnVote ? 1 : 0) >= sizes.election();
    }

    void vote(Ballot ballot, SourceLine source) {
        possibleVotes.putIfAbsent(ballot, source);
        // A self-vote is not binding: until it wins, a candidate may still give its vote to another server.
        if (!ballot.voter.equals(ballot.candidate)) {
            votes.putIfAbsent(ballot, source);
        }
        if (!hasLeader) {
            earlyVotes.add(ballot);
        }
    }

    /** Records evidence of a leader that names no server, such as an entry or an acknowledgement in this term. */
    void mayHaveLeader() {
        hasLeader = true;
    }

    /** Records a server that reports the leader role, in the header if {@code isInitial}. */
    void addLeader(String server, boolean isInitial, SourceLine source) {
        hasLeader = true;
        isLedAtStart |= isInitial;
        leaders.putIfAbsent(server, source);
        if (!isInitial) {
            isLedIn(source);
        }
    }

    /** Records the sender of a leader's message. */
    void addSender(String server, boolean sendsEntries, SourceLine source) {
        hasLeader = true;
        senders.putIfAbsent(server, source);
        if (sendsEntries) {
            sendersOfEntries.add(server);
        }
    }

    /** Records a line that comes after the election. */
    void isLedIn(SourceLine source) {
        firstLeading = firstLeading == null ? source : firstLeading;
    }
}
