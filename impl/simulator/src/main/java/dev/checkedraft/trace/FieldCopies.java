package dev.checkedraft.trace;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.PolyNull;

/** Copies the fields of an event, a header or an answer, so that the caller may reuse its maps and lists for the next one. */
public final class FieldCopies {
    private FieldCopies() {}

    /** Copies fields, with their lists, sets and maps, and keeps their order. */
    public static Map<String, Object> of(Map<String, Object> fields) {
        if (fields.isEmpty()) {
            return Map.of();
        }
        Map<String, Object> copy = fields instanceof KnownFields read ? read.copy() : new LinkedHashMap<>(fields);
        copy.replaceAll((name, value) -> ofValue(value));
        return copy;
    }

    /** Like {@link #of}, but keeps this package's own immutable maps: a trace has millions, and some readers recognize them. */
    static @PolyNull Map<String, Object> unlessImmutable(@PolyNull Map<String, Object> fields) {
        return fields == null || fields instanceof KnownFields || fields instanceof SentMessages ? fields : of(fields);
    }

    private static Object ofValue(Object value) {
        if (value instanceof List<?> list) {
            return List.copyOf(list);
        } else if (value instanceof Set<?> set) {
            return Collections.unmodifiableSet(new LinkedHashSet<>(set));
        }
        return value instanceof Map<?, ?> map ? Collections.unmodifiableMap(new LinkedHashMap<>(map)) : value;
    }
}
