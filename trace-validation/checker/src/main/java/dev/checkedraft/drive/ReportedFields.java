package dev.checkedraft.drive;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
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

    /** The index of the last entry that an AppendEntries covers; 0 for other messages. */
    public static long lastIndex(MessageFields message) {
        Object entries = message.map().get("entries");
        long count =
                entries instanceof LogSize size ? size.length() : entries instanceof List<?> list ? list.size() : 0;
        return number(message.map(), "prevLogIndex") + count;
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
