package dev.checkedraft.port;

import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Some fields of the state of a port's node.
 *
 * @param fields as {@link Answer} and trace events have them
 */
public record StateReport(Map<String, Object> fields) {
    /** What a node has persisted. The log is a list of entries for the input {@code start}, or a change for an event. */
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
    public StateReport then(Answer answer) {
        Map<String, Object> both = new LinkedHashMap<>(fields);
        answer.state().forEach((field, value) -> both.put(field, overlay(fields.get(field), value)));
        return new StateReport(both);
    }

    /** These fields with a log, unless they have one. */
    public StateReport orLog(LogChange log) {
        Map<String, Object> all = new LinkedHashMap<>(fields);
        all.putIfAbsent("log", log);
        return new StateReport(all);
    }

    /** The new value of a field. A matchIndex may be reported for some servers only. */
    private static Object overlay(@Nullable Object older, Object newer) {
        if (!(older instanceof Map<?, ?> before && newer instanceof Map<?, ?> now)) {
            return newer;
        }
        Map<@Nullable Object, @Nullable Object> both = new HashMap<>(before);
        both.putAll(now);
        return both;
    }

    /** Describes the first field that an answer changes; null if there is none. The log has so many entries. */
    public @Nullable String changeBy(Answer answer, int length) {
        for (Map.Entry<String, Object> field : answer.state().entrySet()) {
            Object before = fields.get(field.getKey());
            Object now = field.getValue();
            boolean isSame = now instanceof LogChange change
                    ? change.from() == length + 1L && change.entries().isEmpty()
                    : before == null || overlay(before, now).equals(overlay(now, before));
            if (!isSame) {
                return field.getKey() + " from " + PortText.value(before) + " to " + PortText.value(now);
            }
        }
        return null;
    }
}
