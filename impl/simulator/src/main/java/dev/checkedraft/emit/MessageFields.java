package dev.checkedraft.emit;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.NamedFields;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The fields of a message in a trace. They are not validated, so that even invalid messages can be traced. */
public final class MessageFields {
    private final TraceMessage kind;
    private final Map<String, Object> fields;

    private MessageFields(TraceMessage kind, Map<String, Object> fields) {
        this.kind = kind;
        this.fields = fields;
    }

    /**
     * @param own the values of the kind's {@link TraceMessage#ownFields}, in that order
     */
    private MessageFields(TraceMessage kind, long term, String from, String to, Object... own) {
        this(kind, NamedFields.of(kind.fields(), kind.label(), term, from, to, List.of(own)));
    }

    /** A candidate's request for a vote. */
    public static MessageFields requestVote(long term, String from, String to, long lastLogIndex, long lastLogTerm) {
        return new MessageFields(TraceMessage.REQUEST_VOTE, term, from, to, lastLogIndex, lastLogTerm);
    }

    /** The response to a RequestVote. */
    public static MessageFields requestVoteResponse(long term, String from, String to, boolean voteGranted) {
        return new MessageFields(TraceMessage.REQUEST_VOTE_RESPONSE, term, from, to, voteGranted);
    }

    /** An AppendEntries request, with the leader's entries that follow {@code prevLogIndex}. */
    public static MessageFields appendEntries(
            long term,
            String from,
            String to,
            long prevLogIndex,
            long prevLogTerm,
            List<Entry> entries,
            long leaderCommit) {
        return new MessageFields(
                TraceMessage.APPEND_ENTRIES,
                term,
                from,
                to,
                prevLogIndex,
                prevLogTerm,
                List.copyOf(entries),
                leaderCommit);
    }

    /** A snapshot sent by the leader: the committed prefix of its log, whose last entry has this index and term. */
    public static MessageFields snapshot(long term, String from, String to, long lastIndex, long lastTerm) {
        LogSize entries = new LogSize(lastIndex, lastTerm);
        return new MessageFields(TraceMessage.APPEND_ENTRIES, NamedFields.wholeLog(term, from, to, entries, lastIndex));
    }

    /** The response to an AppendEntries, a snapshot or a heartbeat. */
    public static MessageFields appendEntriesResponse(
            long term, String from, String to, boolean success, long matchIndex) {
        return new MessageFields(TraceMessage.APPEND_ENTRIES_RESPONSE, term, from, to, success, matchIndex);
    }

    /** A heartbeat without a log position. */
    public static MessageFields heartbeat(long term, String from, String to, long leaderCommit) {
        return new MessageFields(TraceMessage.HEARTBEAT, term, from, to, leaderCommit);
    }

    /** Converts a message of this project's core. */
    public static MessageFields of(Message message) {
        return new MessageFields(TraceMessage.of(message.kind()), message.fields());
    }

    /** A response to an AppendEntries, snapshot or heartbeat whose other fields are unknown. */
    static MessageFields anyAppendResponse(long term, String from, String to) {
        return new MessageFields(TraceMessage.APPEND_ENTRIES_RESPONSE, term, from, to);
    }

    TraceMessage kind() {
        return kind;
    }

    long term() {
        return fields.get("term") instanceof Long term ? term : 0;
    }

    String from() {
        return String.valueOf(fields.get("from"));
    }

    String to() {
        return String.valueOf(fields.get("to"));
    }

    boolean isResponse() {
        return kind == TraceMessage.REQUEST_VOTE_RESPONSE || kind == TraceMessage.APPEND_ENTRIES_RESPONSE;
    }

    boolean isFromLeader() {
        return kind == TraceMessage.APPEND_ENTRIES || kind == TraceMessage.HEARTBEAT;
    }

    /** Whether a server in this state has the term and role to send this request. Always false for a response. */
    boolean maySendIn(Map<String, Object> state) {
        String role = EmittedState.role(state);
        boolean isSender = isFromLeader() ? role.equals("Leader") : !isResponse() && !role.equals("Follower");
        return isSender && EmittedState.term(state) == term();
    }

    /** Whether this message fits its sender's state before a step but not after it, and so was sent before the step. */
    boolean belongsBefore(Map<String, Object> before, Map<String, Object> after) {
        return isResponse()
                ? EmittedState.term(before) == term() && EmittedState.term(after) != term()
                : maySendIn(before) && !maySendIn(after);
    }

    boolean grantsVote() {
        return Boolean.TRUE.equals(fields.get("voteGranted"));
    }

    /** The message's entries after the given index. */
    List<Entry> entriesBeyond(long index) {
        List<Entry> beyond = new ArrayList<>();
        if (fields.get("entries") instanceof List<?> entries && fields.get("prevLogIndex") instanceof Long previous) {
            long at = previous;
            for (Object entry : entries) {
                if (++at > index && entry instanceof Entry known) {
                    beyond.add(known);
                }
            }
        }
        return beyond;
    }

    /** The fields by name, as in an event's {@code msg}. */
    public Map<String, Object> map() {
        return new LinkedHashMap<>(fields);
    }

    /** The fields that all messages of one action share, such as the RequestVotes that one election sends. */
    Map<String, Object> common() {
        return NamedFields.keepCommon(map());
    }
}
