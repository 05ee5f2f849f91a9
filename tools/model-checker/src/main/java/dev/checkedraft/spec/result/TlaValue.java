package dev.checkedraft.spec.result;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A TLA+ value as printed by TLC. Equality is that of TLA+, with one exception: a function over {@code 1..n} does not
 * equal the corresponding tuple. TLC prints both as the tuple.
 *
 * <p>{@code toString()} returns TLA+ syntax on one line.
 */
public sealed interface TlaValue {

    /** Parses a value. Text that cannot be parsed is kept as {@link Opaque}, since TLC prints some sets unevaluated. */
    static TlaValue parse(String text) {
        try {
            return TlaParser.parse(text);
        } catch (IllegalArgumentException e) {
            return new Opaque(text.strip().replaceAll("\\s+", " "));
        }
    }

    /** The plain text of a server or a client's value, which may be a model value, a string or a number; empty for null. */
    static String plainText(@Nullable TlaValue value) {
        return value instanceof Str string ? string.value() : Objects.toString(value, "");
    }

    /** The values of a function by the {@link #plainText} of its arguments, in any form in which TLC prints functions. */
    static Map<String, TlaValue> byArgument(@Nullable TlaValue value) {
        Map<String, TlaValue> values = new LinkedHashMap<>();
        if (value instanceof Function function) {
            function.values().forEach((argument, its) -> values.put(plainText(argument), its));
        } else if (value instanceof Struct struct) {
            values.putAll(struct.fields());
        } else if (value instanceof Tuple tuple) {
            tuple.elements().forEach(element -> values.put(Integer.toString(values.size() + 1), element));
        }
        return values;
    }

    /** An integer; TLC uses 32 bits. */
    record Int(int value) implements TlaValue {
        @Override
        public String toString() {
            return Integer.toString(value);
        }
    }

    /** TRUE or FALSE. */
    record Bool(boolean value) implements TlaValue {
        @Override
        public String toString() {
            return value ? "TRUE" : "FALSE";
        }
    }

    /** A string, without quotes. */
    record Str(String value) implements TlaValue {
        @Override
        public String toString() {
            return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
        }
    }

    /** A model value: a constant that equals only itself, such as a server. */
    record Atom(String name) implements TlaValue {
        @Override
        public String toString() {
            return name;
        }
    }

    /** A finite set in TLC's order, which equality ignores. */
    record Set(java.util.Set<TlaValue> elements) implements TlaValue {
        public Set {
            elements = Collections.unmodifiableSet(new LinkedHashSet<>(elements));
        }

        @Override
        public String toString() {
            return elements.stream().map(TlaValue::toString).collect(Collectors.joining(", ", "{", "}"));
        }
    }

    /** A tuple or sequence, indexed from 1. */
    record Tuple(List<TlaValue> elements) implements TlaValue {
        public Tuple {
            elements = List.copyOf(elements);
        }

        @Override
        public String toString() {
            return elements.stream().map(TlaValue::toString).collect(Collectors.joining(", ", "<<", ">>"));
        }
    }

    /** A record with its fields in TLC's order, which equality ignores. */
    record Struct(Map<String, TlaValue> fields) implements TlaValue {
        public Struct {
            fields = Collections.unmodifiableMap(new LinkedHashMap<>(fields));
        }

        @Override
        public String toString() {
            StringJoiner joiner = new StringJoiner(", ", "[", "]");
            fields.forEach((name, value) -> joiner.add(name + " |-> " + value));
            return joiner.toString();
        }
    }

    /** A function that is neither a tuple nor a record, with its arguments in TLC's order. */
    record Function(Map<TlaValue, TlaValue> values) implements TlaValue {
        public Function {
            values = Collections.unmodifiableMap(new LinkedHashMap<>(values));
        }

        @Override
        public String toString() {
            StringJoiner joiner = new StringJoiner(" @@ ", "(", ")");
            values.forEach((argument, value) -> joiner.add(argument + " :> " + value));
            return joiner.toString();
        }
    }

    /** Text printed by TLC that was not parsed. */
    record Opaque(String text) implements TlaValue {
        @Override
        public String toString() {
            return text;
        }
    }
}
