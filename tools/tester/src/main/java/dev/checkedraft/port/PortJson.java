package dev.checkedraft.port;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.text.JsonErrors;
import dev.checkedraft.text.JsonWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.io.SerializedString;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonRecyclerPools;

/**
 * Reads JSON as plain Java values: an object is a {@code Map} that keeps its order, an array a {@code List}, an integer
 * a {@code Long}; the others are {@code String}, {@code Boolean} and null. Input is limited in depth and length, and
 * may not repeat a field. {@link JsonFields} checks the values' types.
 */
public final class PortJson {
    private static final int MAX_DEPTH = 200;

    /** The maximum length of a number or field name. */
    private static final int MAX_TOKEN = 1000;

    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxNumberLength(MAX_TOKEN)
                    .maxNameLength(MAX_TOKEN)
                    .build())
            .recyclerPool(JsonRecyclerPools.threadLocalPool()) // for speed: each line needs a parser's buffers
            .build();

    private PortJson() {}

    /** Parses a line that consists of exactly one value. */
    public static @Nullable Object read(String line) throws ProtocolException {
        try (JsonParser parser = parser(line)) {
            return readSingleValue(parser, "an empty line");
        } catch (JacksonException e) {
            throw notJson(e);
        }
    }

    /** Parses bytes that consist of exactly one value. */
    public static @Nullable Object read(byte[] json) throws ProtocolException {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), json)) {
            return readSingleValue(parser, "expected JSON, found nothing");
        } catch (JacksonException e) {
            throw notJson(e);
        }
    }

    private static @Nullable Object readSingleValue(JsonParser parser, String ifEmpty) throws ProtocolException {
        if (parser.nextToken() == null) {
            throw new ProtocolException(ifEmpty);
        }
        Object value = value(parser);
        if (parser.nextToken() != null) {
            throw new ProtocolException("unexpected text after the JSON value"
                    + column(parser.currentTokenLocation().getColumnNr()));
        }
        return value;
    }

    /** Converts a parser exception to a one-line protocol error. */
    public static ProtocolException notJson(JacksonException e) {
        if (e instanceof StreamConstraintsException) {
            return new ProtocolException("the JSON exceeds a limit: a nesting depth of " + MAX_DEPTH + ", or "
                    + MAX_TOKEN + " characters in a number or a field name");
        }
        String where = e.getLocation() == null ? "" : column(e.getLocation().getColumnNr());
        return new ProtocolException("not JSON" + where + ": "
                + JsonErrors.describe(e).lines().findFirst().orElse(""));
    }

    private static String column(int column) {
        return column > 0 ? " at column " + column : "";
    }

    /**
     * Returns a streaming parser, for callers that read only some of the values and keep others as raw text. The caller
     * must catch the parser's unchecked {@link JacksonException}, which {@link #notJson} converts.
     */
    public static JsonParser parser(String text) {
        return JSON.createParser(ObjectReadContext.empty(), text);
    }

    /** Skips the value at the parser's position and returns its raw text. */
    public static String text(JsonParser json, String line) {
        int from = (int) json.currentTokenLocation().getCharOffset();
        json.skipChildren();
        json.finishToken();
        return line.substring(from, (int) json.currentLocation().getCharOffset())
                .strip();
    }

    /** Reads the value at the parser's position. */
    static @Nullable Object value(JsonParser parser) {
        return switch (parser.currentToken()) {
            case START_OBJECT -> {
                Map<String, @Nullable Object> object = new LinkedHashMap<>();
                for (String name = parser.nextName(); name != null; name = parser.nextName()) {
                    parser.nextToken();
                    object.put(name, value(parser));
                }
                yield object;
            }
            case START_ARRAY -> {
                List<@Nullable Object> array = new ArrayList<>();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    array.add(value(parser));
                }
                yield array;
            }
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> number(parser);
            case VALUE_TRUE, VALUE_FALSE -> parser.getBooleanValue();
            case VALUE_NULL -> null;
            default -> parser.getString();
        };
    }

    /** Reads 1.0 as 1, as JSON Schema does. Other non-integers keep their text, for the error message. */
    private static Object number(JsonParser parser) {
        if (parser.currentToken() == JsonToken.VALUE_NUMBER_FLOAT) {
            double number = parser.getDoubleValue();
            if (number == Math.rint(number) && Math.abs(number) <= (1L << 53)) {
                return (long) number;
            }
        } else if (parser.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
            return parser.getLongValue();
        }
        return new SerializedString(parser.getString());
    }

    /** Returns the equivalent of {@code read(write(value))}, without formatting and parsing text for the common types. */
    public static @Nullable Object copy(@Nullable Object value) throws ProtocolException {
        return switch (value) {
            case null -> null;
            case String _, Long _, Boolean _ -> value;
            case Integer number -> number.longValue();
            case Optional<?> optional -> optional.isPresent() ? copy(optional.get()) : null;
            case Entry entry when entry.voters() == null -> object("term", entry.term(), "value", entry.value());
            case LogChange log -> object("from", log.from(), "entries", copy(log.entries()));
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> object = new LinkedHashMap<>();
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    object.put(String.valueOf(field.getKey()), copy(field.getValue()));
                }
                yield object;
            }
            case Collection<?> elements -> {
                List<@Nullable Object> array = new ArrayList<>(elements.size());
                for (Object element : elements) {
                    array.add(copy(element));
                }
                yield array;
            }
            default -> read(write(value));
        };
    }

    private static Object object(String first, long number, String second, @Nullable Object value) {
        Map<String, @Nullable Object> object = new LinkedHashMap<>(4);
        object.put(first, number);
        object.put(second, value);
        return object;
    }

    /** Formats a value on one line: what {@link #read} returns, or anything else that {@link JsonWriter} accepts. */
    public static String write(@Nullable Object value) {
        return JsonWriter.text(value);
    }

    /**
     * Returns equivalent JSON without the characters at which some line readers end a line, such as Node's {@code
     * readline} and Python's {@code splitlines}. JSON allows a carriage return only between tokens, the other three only
     * within strings, and no further control characters.
     */
    public static String escapeLineEnds(String json) {
        return json.replace('\r', ' ')
                .replace("\u0085", "\\u0085")
                .replace("\u2028", "\\u2028")
                .replace("\u2029", "\\u2029");
    }
}
