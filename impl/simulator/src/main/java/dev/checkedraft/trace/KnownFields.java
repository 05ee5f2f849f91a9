package dev.checkedraft.trace;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.NonNull;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The fields of a parsed JSON object, as a read-only map backed by an array, because a trace may have millions of
 * messages. The keys are ordered as in the object's {@link ObjectFormat}.
 */
public final class KnownFields extends AbstractMap<String, Object> {
    private final ObjectFormat<?> format;
    private final @Nullable Object[] values;

    KnownFields(ObjectFormat<?> format, @Nullable Object[] values) {
        this.format = format;
        this.values = values;
    }

    /** Whether this object was parsed as a message of this kind. */
    public boolean areOf(TraceMessage kind) {
        return format == EventParser.MESSAGES.get(kind);
    }

    /** The value of the field at this position, such as one of {@link TraceMessage#fields}; null if not reported. */
    public @Nullable Object at(int position) {
        return values[position];
    }

    @Override
    public int size() {
        int size = 0;
        for (Object value : values) {
            size += value == null ? 0 : 1;
        }
        return size;
    }

    @Override
    public @Nullable Object get(@Nullable Object name) {
        int position = name instanceof String field ? format.position(field) : -1;
        return position < 0 ? null : values[position];
    }

    /** The value of a field, or {@code absent} if it was not reported. */
    @SuppressWarnings("unchecked") // the object's format fixes the type of each field
    <T extends @NonNull Object> T get(String name, T absent) {
        Object value = get(name);
        return value == null ? absent : (T) value;
    }

    @Override
    @SuppressWarnings("keyfor:contracts.conditional.postcondition") // the checker cannot see that get() looks up a key
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    @SuppressWarnings("keyfor") // the checker does not see that these are the keys
    public Set<Map.Entry<String, Object>> entrySet() {
        return Collections.unmodifiableSet(copy().entrySet());
    }

    /** The fields as an ordinary map, which is faster to iterate. */
    Map<String, Object> copy() {
        Map<String, Object> copy = new LinkedHashMap<>();
        for (int position = 0; position < values.length; position++) {
            Object value = values[position];
            if (value != null) {
                copy.put(format.name(position), value);
            }
        }
        return copy;
    }
}
