package dev.checkedraft.existing;

import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.AnswerLimits;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.port.RaftFields;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.trace.ReportedMessage;
import java.util.List;
import java.util.Map;

/** Converts an adapter's description of a sent message (the JSON field {@code "is"}) to the fields of a trace event. */
final class Descriptions {
    private Descriptions() {}

    /** Parses a description, which follows FORMAT.md but omits the sender and recipient. */
    static MessageFields message(JsonFields description, String from, String to) throws ProtocolException {
        String type = description.string("type");
        long term = description.number("term", 0);
        return switch (type) {
            case "RequestVote" ->
                MessageFields.requestVote(
                        term, from, to, description.number("lastLogIndex", 0), description.number("lastLogTerm", 0));
            case "RequestVoteResponse" ->
                MessageFields.requestVoteResponse(term, from, to, description.flag("voteGranted"));
            case "AppendEntries" -> appendEntries(description, term, from, to);
            case "AppendEntriesResponse" ->
                MessageFields.appendEntriesResponse(
                        term, from, to, description.flag("success"), description.number("matchIndex", 0));
            case "Heartbeat" -> MessageFields.heartbeat(term, from, to, description.number("leaderCommit", 0));
            default ->
                throw new ProtocolException("a message type must be RequestVote, RequestVoteResponse, AppendEntries,"
                        + " AppendEntriesResponse or Heartbeat, not " + ShortText.of(type)
                        + "; for other messages, omit \"is\"");
        };
    }

    private static MessageFields appendEntries(JsonFields description, long term, String from, String to)
            throws ProtocolException {
        if (description.value("entries") instanceof Map<?, ?>) {
            // An object in "entries" describes a snapshot, of which only the last index and its term are known.
            JsonFields size = description.object("entries").only(List.of("length", "lastTerm"));
            return MessageFields.snapshot(
                    term, from, to, size.number("length", 1, AnswerLimits.SNAPSHOT_INDEX), size.number("lastTerm", 1));
        }
        return MessageFields.appendEntries(
                term,
                from,
                to,
                description.number("prevLogIndex", 0),
                description.number("prevLogTerm", 0),
                RaftFields.entries(description, "entries"),
                description.number("leaderCommit", 0));
    }

    /** Converts a parsed description back to trace fields. */
    static MessageFields fields(ReportedMessage m) {
        return switch (m.kind()) {
            case REQUEST_VOTE -> MessageFields.requestVote(m.term(), m.from(), m.to(), m.logIndex(), m.logTerm());
            case REQUEST_VOTE_RESPONSE -> MessageFields.requestVoteResponse(m.term(), m.from(), m.to(), m.accepts());
            case APPEND_ENTRIES_RESPONSE ->
                MessageFields.appendEntriesResponse(m.term(), m.from(), m.to(), m.accepts(), m.matchIndex());
            case HEARTBEAT -> MessageFields.heartbeat(m.term(), m.from(), m.to(), m.leaderCommit());
            default ->
                m.isSnapshot()
                        ? MessageFields.snapshot(m.term(), m.from(), m.to(), m.lastIndex(), m.lastTerm())
                        : MessageFields.appendEntries(
                                m.term(), m.from(), m.to(), m.logIndex(), m.logTerm(), m.entries(), m.leaderCommit());
        };
    }
}
