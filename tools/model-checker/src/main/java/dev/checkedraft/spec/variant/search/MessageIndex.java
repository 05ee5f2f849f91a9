package dev.checkedraft.spec.variant.search;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import tlc2.value.impl.Value;

/**
 * The messages that were sent on the way to every state of a replay, indexed by the fields that events report. Keeping them
 * out of the variable {@code messages} lets an event find its message without scanning all earlier ones.
 */
final class MessageIndex {
    /** There is one index for each combination of reported fields. A trace usually has one for each message type. */
    private static final int MAX_INDEXES = 64;

    private static final class Index {
        final Map<List<Object>, List<Value>> byFields = new HashMap<>();
        /** The number of messages that have been added to this index. */
        int size;
    }

    private final JsonValues values;
    private final List<Value> all = new ArrayList<>();
    private final Set<Values.Key> known = new HashSet<>();
    private final Map<List<String>, Index> indexes = new HashMap<>();

    MessageIndex(JsonValues values) {
        this.values = values;
    }

    boolean contains(Values.Key message) {
        return known.contains(message);
    }

    /** All messages, oldest first. */
    List<Value> all() {
        return all;
    }

    void add(Values.Key message) {
        if (known.add(message)) {
            all.add(message.value());
        }
    }

    /** The messages that agree with the reported numbers, Booleans and strings, oldest first. Other fields are ignored. */
    List<Value> like(Map<String, Object> reported) {
        Map<String, Object> scalars = new TreeMap<>(reported);
        scalars.values().removeIf(json -> !JsonValues.isScalar(json) || json.equals(JsonValues.NULL));
        if (indexes.size() > MAX_INDEXES) {
            indexes.clear();
        }
        List<String> fields = List.copyOf(scalars.keySet());
        Index index = indexes.computeIfAbsent(fields, first -> new Index());
        while (index.size < all.size()) {
            addTo(index, fields, all.get(index.size++));
        }
        return index.byFields.getOrDefault(
                scalars.values().stream().map(values::canonical).toList(), List.of());
    }

    private void addTo(Index index, List<String> fields, Value message) {
        List<Object> key = new ArrayList<>(fields.size());
        for (String field : fields) {
            Object scalar = values.scalar(Values.field(message.toRcd(), field));
            if (scalar == null) {
                return;
            }
            key.add(values.canonical(scalar));
        }
        index.byFields.computeIfAbsent(key, first -> new ArrayList<>(1)).add(message);
    }
}
