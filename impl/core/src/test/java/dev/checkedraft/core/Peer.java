package dev.checkedraft.core;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import java.util.List;

/**
 * Another server, which sends messages to the server under test.
 *
 * @param to the server under test
 */
record Peer(String name, long term, String to) {

    /** A server that sends messages of this term to {@code s1}, the server under test. */
    static Peer peer(String name, long term) {
        return new Peer(name, term, TestNode.ID);
    }

    /** Requests a vote, with this log. */
    RequestVote requestVote(List<Entry> log) {
        return new RequestVote(term, name, to, log.size(), Logs.lastTerm(log));
    }

    RequestVoteResponse vote() {
        return new RequestVoteResponse(term, name, to, true);
    }

    RequestVoteResponse noVote() {
        return new RequestVoteResponse(term, name, to, false);
    }

    /** Sends the entries after {@code prevLogIndex} of this log, as the leader. */
    AppendEntries append(List<Entry> log, int prevLogIndex, long leaderCommit) {
        long prevLogTerm = Logs.lastTerm(log.subList(0, prevLogIndex));
        List<Entry> entries = log.subList(prevLogIndex, log.size());
        return new AppendEntries(term, name, to, prevLogIndex, prevLogTerm, entries, leaderCommit);
    }

    /** Sends a heartbeat without entries, as the leader with this log. */
    AppendEntries heartbeat(List<Entry> log, long leaderCommit) {
        return append(log, log.size(), leaderCommit);
    }

    /** Acknowledges the leader's log up to this index. */
    AppendEntriesResponse ack(long matchIndex) {
        return new AppendEntriesResponse(term, name, to, true, matchIndex);
    }

    /** Refuses the leader's entries after this index. */
    AppendEntriesResponse nack(long prevLogIndex) {
        return new AppendEntriesResponse(term, name, to, false, prevLogIndex);
    }
}
