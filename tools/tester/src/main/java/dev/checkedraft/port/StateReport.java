package dev.checkedraft.port;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The state fields that a port's node has reported. Any field may be absent.
 *
 * @param fields in the format of {@link Answer} and trace events
 */
public record StateReport(Map<String, Object> fields) {
    /** A node's durable state. The log is an entry list for {@code start}, or a log change for a trace event. */
    public static StateReport persisted(long term, Optional<String> vote, Object log, @Nullable Snapshot snapshot) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("currentTerm", term);
        fields.put("votedFor", vote);
        fields.put("log", log);
        if (snapshot != null) {
            fields.put("snapshot", snapshot);
        }
        return new StateReport(fields);
    }

    /** These fields, updated by those of an answer. */
    public StateReport updatedBy(Answer answer) {
        Map<String, Object> merged = new LinkedHashMap<>(fields);
        answer.state().forEach((field, value) -> merged.put(field, overlay(fields.get(field), value)));
        return new StateReport(merged);
    }

    /** Returns a copy with this log, unless the node has reported a log. */
    public StateReport withDefaultLog(LogChange log) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.putIfAbsent("log", log);
        return new StateReport(all);
    }

    /** Merges a field's newer value into the older one. A matchIndex may list only some servers. */
    private static Object overlay(@Nullable Object older, Object newer) {
        if (!(older instanceof Map<?, ?> before && newer instanceof Map<?, ?> after)) {
            return newer;
        }
        Map<@Nullable Object, @Nullable Object> merged = new HashMap<>(before);
        merged.putAll(after);
        return merged;
    }

    /** Describes the first field that an answer changes, given the current log length; null if it changes none. */
    public @Nullable String describeChange(Answer answer, int logLength) {
        for (Map.Entry<String, Object> field : answer.state().entrySet()) {
            Object before = fields.get(field.getKey());
            Object after = field.getValue();
            // A matchIndex may be partial. Overlaying both ways compares only the servers that both values list.
            boolean isSame = after instanceof LogChange change
                    ? change.from() == logLength + 1L && change.entries().isEmpty()
                    : before == null || overlay(before, after).equals(overlay(after, before));
            if (!isSame) {
                return field.getKey() + " from " + PortText.value(before) + " to " + PortText.value(after);
            }
        }
        return null;
    }
}
