package dev.checkedraft.replay;

import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The recording styles of docs/FORMAT.md. Each turns a complete trace into one that records less. */
public enum TraceStyle {
    ROLES,
    NO_MESSAGES,
    TYPE_AND_SENDER,
    RECEIVED_MESSAGES,
    ALL_MESSAGES;

    public Set<String> observes() {
        return this == ROLES
                ? Set.of("currentTerm", "role", "commitIndex")
                : Set.of("currentTerm", "votedFor", "role", "commitIndex", "log");
    }

    /** The header in this style. */
    public TraceHeader header(TraceHeader complete) {
        Set<String> omits = this == ALL_MESSAGES ? Set.of() : Set.of("SendAppendEntries");
        return new TraceHeader(complete.servers(), observes(), Map.of(), omits);
    }

    /** The events in this style. */
    public List<TraceEvent> events(List<TraceEvent> complete) {
        return complete.stream()
                .filter(event -> this == ALL_MESSAGES || event.action() != TraceAction.SEND_APPEND_ENTRIES)
                .map(this::event)
                .toList();
    }

    /** One event in this style. */
    public TraceEvent event(TraceEvent event) {
        Map<String, Object> msg = switch (this) {
            case ROLES, NO_MESSAGES -> null;
            case TYPE_AND_SENDER -> event.msg() == null ? null : only(event.msg(), Set.of("type", "from"));
            case RECEIVED_MESSAGES, ALL_MESSAGES -> event.msg();
        };
        Map<String, Object> sent = this == ALL_MESSAGES ? event.sent() : null;
        return new TraceEvent(event.action(), event.node(), msg, sent, event.value(), only(event.state(), observes()));
    }

    private static Map<String, Object> only(Map<String, Object> fields, Set<String> kept) {
        Map<String, Object> left = new LinkedHashMap<>(fields);
        left.keySet().retainAll(kept);
        return left;
    }

    /** One trace for each server of the header. */
    public static List<List<TraceEvent>> byServer(TraceHeader header, List<TraceEvent> events) {
        return header.servers().stream()
                .map(server -> events.stream()
                        .filter(event -> event.node().equals(server))
                        .toList())
                .toList();
    }
}
