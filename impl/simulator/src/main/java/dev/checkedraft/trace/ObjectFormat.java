package dev.checkedraft.trace;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * A table of the keys that one kind of object in a trace may have, each at most once and in any order.
 *
 * @param <P> the parser that reads the values
 */
final class ObjectFormat<P extends LineParser> {
    /** Reads and checks the value of a key. A result of null counts as an absent key. */
    interface Value<P> {
        @Nullable
        Object read(P parser) throws IOException;
    }

    private record Key<P>(String name, int since, Value<P> value) {}

    private final String what;

    @SuppressWarnings("unchecked") // Java cannot create a generic array, and a list is measurably slower
    private Key<P>[] keys = (Key<P>[]) new Key<?>[0];

    /** @param what describes the object in error messages */
    ObjectFormat(String what) {
        this.what = what;
    }

    /** A table with the same keys, to which others can be added. */
    ObjectFormat<P> copy() {
        ObjectFormat<P> copy = new ObjectFormat<>(what);
        copy.keys = keys;
        return copy;
    }

    /** Adds a key that every version of the trace format allows. */
    ObjectFormat<P> key(String name, Value<P> value) {
        return key(name, TraceHeader.VERSION, value);
    }

    /** Adds a key that is allowed from this version on. */
    @SuppressWarnings("nullness:assignment") // the new element is set at once
    ObjectFormat<P> key(String name, int since, Value<P> value) {
        keys = Arrays.copyOf(keys, keys.length + 1);
        keys[keys.length - 1] = new Key<>(name, since, value);

        return this;
    }

    /** Reads the object at the parser's position. */
    KnownFields read(P parser) throws IOException {
        parser.require(JsonToken.START_OBJECT, what);
        @Nullable Object[] values = new @Nullable Object[keys.length];
        JsonParser in = parser.in;
        for (String name = in.nextName(); name != null; name = in.nextName()) {
            int position = position(name);
            if (in.nextToken() != JsonToken.VALUE_NULL || LineParser.isNullAValue(name)) {
                if (position < 0 || keys[position].since > parser.version) {
                    throw parser.unknownKey(name, this);
                }
                if (values[position] != null) {
                    throw parser.repeatedKey(name);
                }
                values[position] = keys[position].value.read(parser);
            }
        }
        return new KnownFields(this, values);
    }

    /** The position of a key in the table; -1 if there is no such key. */
    @SuppressWarnings("ReferenceEquality") // callers pass constants, so most comparisons are of references
    int position(String name) {
        for (int k = 0; k < keys.length; k++) {
            if (keys[k].name == name) {
                return k;
            }
        }
        int last = keys.length - 1;
        while (last >= 0 && !keys[last].name.equals(name)) {
            last--;
        }
        return last;
    }

    String name(int position) {
        return keys[position].name;
    }

    /** The first version of the trace format that allows a key; 0 if the key is unknown. */
    int since(String name) {
        return position(name) < 0 ? 0 : keys[position(name)].since;
    }

    /** The keys that this version of the trace format allows. */
    List<String> names(int version) {
        return Arrays.stream(keys)
                .filter(key -> key.since <= version)
                .map(Key::name)
                .toList();
    }
}
