package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.AnswerLimits;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.StateFields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Reads the messages and states that a server of an existing Raft reports. */
public final class ReportedFields {
    private ReportedFields() {}

    /** Reads a message in the terms of FORMAT.md, without its sender and receiver. */
    public static MessageFields message(JsonFields is, String from, String to) throws ProtocolException {
        String type = is.string("type");
        long term = is.number("term", 0);
        return switch (type) {
            case "RequestVote" ->
                MessageFields.requestVote(term, from, to, is.number("lastLogIndex", 0), is.number("lastLogTerm", 0));
            case "RequestVoteResponse" -> MessageFields.requestVoteResponse(term, from, to, is.flag("voteGranted"));
            case "AppendEntries" -> appendEntries(is, term, from, to);
            case "AppendEntriesResponse" ->
                MessageFields.appendEntriesResponse(term, from, to, is.flag("success"), is.number("matchIndex", 0));
            case "Heartbeat" -> MessageFields.heartbeat(term, from, to, is.number("leaderCommit", 0));
            default ->
                throw new ProtocolException("a message's type must be RequestVote, RequestVoteResponse, AppendEntries,"
                        + " AppendEntriesResponse or Heartbeat, not " + JsonFields.shorten(type)
                        + "; for other messages, omit \"is\"");
        };
    }

    private static MessageFields appendEntries(JsonFields is, long term, String from, String to)
            throws ProtocolException {
        if (is.value("entries") instanceof Map<?, ?>) {
            // A snapshot replaces the log up to an index. Of its entries, only the last one's term is known.
            JsonFields size = is.object("entries").only(List.of("length", "lastTerm"));
            return MessageFields.snapshot(
                    term, from, to, size.number("length", 1, AnswerLimits.SNAPSHOT_INDEX), size.number("lastTerm", 1));
        }
        return MessageFields.appendEntries(
                term,
                from,
                to,
                is.number("prevLogIndex", 0),
                is.number("prevLogTerm", 0),
                is.entries("entries"),
                is.number("leaderCommit", 0));
    }

    public static long number(Map<String, Object> fields, String name) {
        return fields.get(name) instanceof Long number ? number : 0;
    }

    public static boolean isResponse(@Nullable MessageFields message) {
        return message != null && String.valueOf(message.map().get("type")).endsWith("Response");
    }

    public static boolean isVote(MessageFields message) {
        return String.valueOf(message.map().get("type")).startsWith("RequestVote");
    }

    public static boolean isResponseTo(MessageFields request, MessageFields response) {
        return isResponse(response)
                && !isResponse(request)
                && Objects.equals(response.map().get("to"), request.map().get("from"))
                && isVote(response) == isVote(request);
    }

    public static boolean isOfTerm(MessageFields message, StateFields state) {
        return Objects.equals(message.map().get("term"), state.map().get("currentTerm"));
    }

    /** Whether a server in this state may send a request. */
    public static boolean maySend(MessageFields request, StateFields state) {
        Object role = state.map().get("role");
        return isOfTerm(request, state) && (isVote(request) ? !"Follower".equals(role) : "Leader".equals(role));
    }

    /** Whether the spec lets a leader or a candidate step down in its term when it handles this message. */
    public static boolean mayEndRole(StateFields state, MessageFields message) {
        long term = number(message.map(), "term");
        long own = number(state.map(), "currentTerm");
        if (term < own || !isResponse(message)) {
            return term >= own && !isVote(message);
        }
        return isVote(message)
                ? !leads(state)
                : term > own
                        || (leads(state) && Boolean.TRUE.equals(message.map().get("success")));
    }

    /** The index of the last entry that an AppendEntries covers; 0 for other messages. */
    public static long lastIndex(MessageFields message) {
        return lastIndex(message.map());
    }

    static long lastIndex(Map<String, Object> message) {
        Object entries = message.get("entries");
        long count =
                entries instanceof LogSize size ? size.length() : entries instanceof List<?> list ? list.size() : 0;
        return number(message, "prevLogIndex") + count;
    }

    /** The term of that entry. */
    public static long lastTerm(MessageFields message) {
        Object entries = message.map().get("entries");
        if (entries instanceof List<?> list && !list.isEmpty() && list.get(list.size() - 1) instanceof Entry last) {
            return last.term();
        }
        return entries instanceof LogSize size ? size.lastTerm() : number(message.map(), "prevLogTerm");
    }

    public static boolean leads(StateFields state) {
        return "Leader".equals(state.map().get("role"));
    }

    public static long matchOfSender(StateFields state, MessageFields message) {
        return matches(state).getOrDefault(String.valueOf(message.map().get("from")), 0L);
    }

    public static Map<String, Long> matches(StateFields state) {
        Map<String, Long> matches = new LinkedHashMap<>();
        if (state.map().get("matchIndex") instanceof Map<?, ?> reported) {
            reported.forEach((server, index) -> matches.put(String.valueOf(server), index instanceof Long n ? n : 0L));
        }
        return matches;
    }
}
