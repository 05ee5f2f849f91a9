package dev.checkedraft.replay.anyraft;

import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.TlcValues;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.trace.TraceEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import tlc2.tool.TLCState;
import tlc2.value.impl.Value;

/**
 * Handles fields that a multi-threaded server reads late. An event reports a value that such a field had at some moment
 * since the server's previous event. So an unchanged value says nothing about the state after the event, but a changed
 * value must be the one after it.
 */
public final class LateFields {
    private final TlcValues cluster;
    private final Set<String> fields;

    public LateFields(TlcValues cluster, Set<String> fields) {
        this.cluster = cluster;
        this.fields = fields;
    }

    /**
     * The event without any late field whose value is unchanged, since that value may have been read before the event.
     *
     * @param before the state before the event
     */
    public EventValues withoutStale(EventValues values, TLCState before) {
        if (fields.isEmpty()) {
            return values;
        }
        Map<String, Object> reported = new LinkedHashMap<>(values.event.state());
        for (String field : fields) {
            Object value = reported.get(field);
            if (field.equals("matchIndex") && value instanceof Map<?, ?> indexes) {
                reported.put(field, changed(indexes, before, values.node));
            } else if (value != null
                    && Variables.valueAt(before, field, values.node).equals(values.state[index(field)])) {
                reported.remove(field);
            }
        }
        return reported.equals(values.event.state()) ? values : values.reporting(reported, cluster);
    }

    private static int index(String field) {
        return TraceEvent.STATE_FIELDS.indexOf(field);
    }

    private Map<String, Object> changed(Map<?, ?> value, TLCState before, Value leader) {
        Map<String, Object> changed = new LinkedHashMap<>();
        value.forEach((server, index) -> {
            String name = String.valueOf(server);
            if (index instanceof Long number && number != Variables.matchIndex(before, leader, cluster.name(name))) {
                changed.put(name, number);
            }
        });
        return changed;
    }
}
