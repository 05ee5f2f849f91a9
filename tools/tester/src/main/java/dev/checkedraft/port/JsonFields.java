package dev.checkedraft.port;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JsonParser;

/** Typed access to the fields of a JSON object. A missing or mistyped field throws an exception with its path. */
public final class JsonFields {
    /** The largest integer that JavaScript and others with 64-bit floating-point numbers represent exactly. */
    private static final long MAX_INTEGER = (1L << 53) - 1;

    /** The fields in which null is a value. In all other fields, null means that the field is absent. */
    private static final List<String> NULLABLE_FIELDS = List.of("action", "votedFor");

    private final String path;
    private final Map<?, ?> object;

    private JsonFields(String path, Map<?, ?> object) {
        this.path = path;
        this.object = object;
    }

    /**
     * Returns the fields of a value that must be an object.
     *
     * @param path the value's position in error messages, such as {@code send[0]}; empty for the whole line
     */
    public static JsonFields of(@Nullable Object value, String path) throws ProtocolException {
        if (value instanceof Map<?, ?> object) {
            return new JsonFields(path, object);
        }
        throw new ProtocolException((path.isEmpty() ? "the line" : path) + " must be an object, not " + show(value));
    }

    /** Parses bytes that must be an object; {@code what} is its name in error messages. */
    public static JsonFields read(byte[] json, String what) throws ProtocolException {
        return of(PortJson.read(json), what);
    }

    /**
     * Reads the object at the parser's position, omitting null fields.
     *
     * @param asText the fields whose values are kept as raw JSON text
     */
    public static JsonFields read(JsonParser json, String line, Set<String> asText, String path) {
        Map<String, Object> object = new LinkedHashMap<>();
        for (String name = json.nextName(); name != null; name = json.nextName()) {
            json.nextToken();
            Object value = asText.contains(name) ? PortJson.text(json, line) : PortJson.value(json);
            if (value != null) {
                object.put(name, value);
            }
        }
        return new JsonFields(path, object);
    }

    /** Rejects any field that is not listed. */
    public JsonFields only(List<String> names) throws ProtocolException {
        int position = 0;
        for (Object name : object.keySet()) {
            // Fields are usually in the listed order, which saves the search.
            boolean isInPlace = position < names.size() && names.get(position).equals(name);
            position++;
            if (!isInPlace && !names.contains(String.valueOf(name))) {
                throw new ProtocolException("unknown field " + path(ShortText.of(String.valueOf(name)))
                        + "; expected one of " + String.join(", ", names));
            }
        }
        return this;
    }

    public List<String> names() {
        List<String> names = new ArrayList<>(object.size());
        for (Object name : object.keySet()) {
            names.add(String.valueOf(name));
        }
        return names;
    }

    /** Whether the field is present. Null counts as absent, except in nullable fields. */
    public boolean has(String name) {
        return object.get(name) != null || (object.containsKey(name) && NULLABLE_FIELDS.contains(name));
    }

    public JsonFields object(String name) throws ProtocolException {
        return of(value(name), path(name));
    }

    /** A term or an index: an integer from {@code min} to 2^53 - 1. */
    public long number(String name, int min) throws ProtocolException {
        return number(name, min, MAX_INTEGER);
    }

    /** A non-negative 64-bit integer; 0 if the field is absent. */
    public long numberOrZero(String name) throws ProtocolException {
        return object.containsKey(name) ? number(name, 0, Long.MAX_VALUE) : 0;
    }

    /** A positive number of ticks or entries. */
    int count(String name) throws ProtocolException {
        return (int) number(name, 1, Integer.MAX_VALUE);
    }

    public long number(String name, int min, long max) throws ProtocolException {
        if (value(name) instanceof Long number && number >= min && number <= max) {
            return number;
        }
        throw typeError(name, "an integer from " + min + " to " + max);
    }

    /** A 64-bit integer. */
    public long integer(String name) throws ProtocolException {
        return value(name, Long.class, "an integer");
    }

    public boolean flag(String name) throws ProtocolException {
        return value(name, Boolean.class, "true or false");
    }

    /** A flag that is false if it is missing. */
    public boolean isTrue(String name) throws ProtocolException {
        return has(name) && flag(name);
    }

    public String string(String name) throws ProtocolException {
        return value(name, String.class, "a string");
    }

    /** A string that UTF-8 can encode; null if the field is missing. */
    public @Nullable String textOrNull(String name) throws ProtocolException {
        String text = has(name) ? string(name) : null;
        if (text != null && !StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw new ProtocolException(path(name) + " must be text, but has an unpaired surrogate");
        }
        return text;
    }

    public String oneOf(String name, List<String> strings) throws ProtocolException {
        String string = string(name);
        if (!strings.contains(string)) {
            throw typeError(name, "one of " + String.join(", ", strings));
        }
        return string;
    }

    /** A string, or null if that is the field's value. */
    public @Nullable String stringOrNull(String name) throws ProtocolException {
        if (!has(name)) {
            throw missing(name);
        }
        return isNull(name) ? null : value(name, String.class, "a string or null");
    }

    boolean isNull(String name) {
        return object.get(name) == null;
    }

    public List<String> strings(String name) throws ProtocolException {
        return list(name, String.class, "an array of strings");
    }

    List<Long> numbers(String name) throws ProtocolException {
        return list(name, Long.class, "an array of integers");
    }

    List<?> list(String name) throws ProtocolException {
        return value(name, List.class, "an array");
    }

    private <T> List<T> list(String name, Class<T> type, String expected) throws ProtocolException {
        List<T> elements = new ArrayList<>();
        for (Object element : list(name)) {
            if (!type.isInstance(element)) {
                throw typeError(name, expected);
            }
            elements.add(type.cast(element));
        }
        return elements;
    }

    public List<JsonFields> objects(String name) throws ProtocolException {
        List<JsonFields> objects = new ArrayList<>();
        for (Object element : list(name)) {
            objects.add(of(element, path(name) + "[" + objects.size() + "]"));
        }
        return objects;
    }

    public List<List<String>> stringLists(String name) throws ProtocolException {
        List<List<String>> lists = new ArrayList<>();
        for (Object element : list(name)) {
            if (!(element instanceof List<?> strings) || !strings.stream().allMatch(String.class::isInstance)) {
                throw typeError(name, "an array of arrays of strings");
            }
            lists.add(strings.stream().map(String::valueOf).toList());
        }
        return lists;
    }

    /** Returns a field of any type, which must not be null. */
    public Object value(String name) throws ProtocolException {
        Object value = object.get(name);
        if (value == null) {
            throw object.containsKey(name) ? new ProtocolException(path(name) + " must not be null") : missing(name);
        }
        return value;
    }

    private <T> T value(String name, Class<T> type, String expected) throws ProtocolException {
        Object value = value(name);
        if (!type.isInstance(value)) {
            throw typeError(name, expected);
        }
        return type.cast(value);
    }

    private ProtocolException missing(String name) {
        return new ProtocolException((path.isEmpty() ? "the line" : path) + " has no field " + name);
    }

    private ProtocolException typeError(String name, String expected) {
        return new ProtocolException(path(name) + " must be " + expected + ", not " + show(object.get(name)));
    }

    /** The position of a field, for error messages. */
    String path(String name) {
        return path.isEmpty() ? name : path + "." + name;
    }

    private static String show(@Nullable Object value) {
        return ShortText.of(PortJson.write(value));
    }
}
