package dev.checkedraft.trace;

import dev.checkedraft.text.LineReader;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JsonToken;

/** Parses untyped JSON values for traces of an edited spec, where only the spec knows each value's type. */
abstract class TreeParser extends LineParser {
    TreeParser(LineReader lines, String name, TraceLimits limits) {
        super(lines, name, limits);
    }

    /**
     * Reads any value, as an {@code Integer}, {@code Boolean}, {@code String}, {@code List} or {@code Map}, or an empty
     * {@code Optional} for null.
     *
     * @param skipsNulls if the value is an object, whether its keys with null values are left out
     */
    Object tree(boolean skipsNulls) throws IOException {
        if (is(JsonToken.START_OBJECT)) {
            return members(key -> skipsNulls && is(JsonToken.VALUE_NULL) ? null : tree(false));
        } else if (is(JsonToken.START_ARRAY)) {
            return list("an array", () -> tree(false));
        } else if (is(JsonToken.VALUE_NUMBER_INT) || is(JsonToken.VALUE_NUMBER_FLOAT)) {
            double number = in.getValueAsDouble();
            if (number != Math.rint(number) || Math.abs(number) > TraceEvent.MAX_NUMBER) {
                throw expected("an integer from -" + TraceEvent.MAX_NUMBER + " to " + TraceEvent.MAX_NUMBER);
            }
            return (int) number;
        } else if (is(JsonToken.VALUE_STRING)) {
            return in.getString();
        }
        return is(JsonToken.VALUE_NULL) ? Optional.empty() : bool();
    }

    /**
     * Reads an object with the {@code known} keys, whose values are untyped {@linkplain #tree trees}.
     *
     * @param builtIn the keys of the standard trace format, for which null has its usual meaning: mostly an absent key.
     *     For the other known keys, null is a value
     */
    Map<String, Object> object(String what, Collection<String> known, Collection<String> builtIn) throws IOException {
        require(JsonToken.START_OBJECT, what);
        return members(key -> {
            boolean isNull = is(JsonToken.VALUE_NULL);
            if (isNull && !isNullAValue(key) && (builtIn.contains(key) || !known.contains(key))) {
                return null;
            } else if (!known.contains(key)) {
                throw unknownKey(key, known.isEmpty() ? "[]" : String.join(", ", known));
            } else if (isNull && builtIn.contains(key) && !key.equals("votedFor")) {
                require(JsonToken.START_ARRAY, "an array");
            }
            return tree(builtIn.contains(key));
        });
    }

    /** Reads an object, without the keys for which {@code value} returns null. */
    private Map<String, Object> members(KeyedValue<String, @Nullable Object> value) throws IOException {
        Map<String, Object> members = new LinkedHashMap<>();
        while (in.nextToken() == JsonToken.PROPERTY_NAME) {
            String key = in.getString();
            in.nextToken();
            if (members.containsKey(key)) {
                throw repeatedKey(key);
            }
            Object read = value.read(key);
            if (read != null) {
                members.put(key, read);
            }
        }
        return members;
    }
}
