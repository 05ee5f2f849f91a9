package dev.checkedraft.spec.variant.search;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import dev.checkedraft.spec.evaluation.TlcConversion;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.RecordValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.UserObj;
import tlc2.value.impl.UserValue;
import tlc2.value.impl.Value;

/** Converts between the values of a spec and the JSON of one trace. Servers and clients' values are model values, as in a model. */
final class JsonValues {
    static final Object NULL = Optional.empty();

    private static final int MAX_SHOWN = 200;

    /** How a string in a trace can be read. */
    private enum Reading {
        BY_NAME,
        CLIENT_VALUE,
        STRING
    }

    /** The servers by name, in the header's order. */
    final Map<String, Value> servers = new LinkedHashMap<>();
    /** The constant Value in an action: the set of all nonempty strings, which cannot be listed. */
    final Value anyValue = new UserValue(new ClientValues());

    private final Set<String> strings;
    private final Set<String> symbols;
    private final IdentityHashMap<Value, Object> written = new IdentityHashMap<>();
    private final List<Value> clientValues = new ArrayList<>(List.of(Constants.atom("another value")));
    private Value seen = SetEnumValue.EmptySet;

    /**
     * @param strings the spec's string literals
     * @param symbols the names that may stand for model values
     */
    JsonValues(List<String> names, Set<String> strings, Set<String> symbols) {
        this.strings = strings;
        this.symbols = symbols;
        written.put(Constants.atom("Nil"), NULL);
        written.put(Constants.atom("NoOp"), "");
        for (String name : names) {
            Value server = Constants.atom(symbols.contains(name) ? "server " + name : name);
            servers.put(name, server);
            written.put(server, name);
        }
    }

    boolean isServer(Value value) {
        return written.get(value) instanceof String name
                && Values.same(value, servers.getOrDefault(name, BoolValue.ValFalse));
    }

    /** Whether a string is the name of a server or of something in the spec. */
    boolean isKnown(String name) {
        return servers.containsKey(name) || strings.contains(name) || symbols.contains(name);
    }

    /** The constant Value in a property: those seen so far, and one more, so that no quantifier is vacuous. */
    Value seenValues() {
        if (seen.size() < clientValues.size()) {
            seen = Draws.setOf(clientValues);
        }
        return seen;
    }

    Value clientValue(String text) {
        Value value = Constants.atom(text.isEmpty() ? "NoOp" : '"' + text + '"');
        if (written.putIfAbsent(value, text) == null) {
            clientValues.add(value);
        }
        return value;
    }

    /** The JSON of a number, Boolean, string or model value; null for any other. */
    @Nullable
    Object scalar(@Nullable Value value) {
        if (value instanceof IntValue number) {
            return number.val;
        } else if (value instanceof BoolValue flag) {
            return flag.val;
        } else if (value instanceof ModelValue atom) {
            return written.computeIfAbsent(atom, first -> TlcConversion.plain(atom.val.toString()));
        }
        return value instanceof StringValue text ? text.val.toString() : null;
    }

    static boolean isScalar(Object json) {
        return !(json instanceof List || json instanceof Map);
    }

    /** The values of a record or function by their keys in JSON; null for any other value. */
    @Nullable
    Map<String, Value> members(Value value) {
        Map<String, Value> members = new LinkedHashMap<>();
        if (value instanceof RecordValue fields) {
            for (int k = 0; k < fields.names.length; k++) {
                members.put(fields.names[k].toString(), fields.values[k]);
            }
        } else if (scalar(value) == null && value.toFcnRcd() instanceof FcnRcdValue function) {
            Value[] domain = function.getDomainAsValues();
            for (int k = 0; k < domain.length; k++) {
                members.put(scalar(domain[k]) instanceof String key ? key : text(json(domain[k])), function.values[k]);
            }
        } else {
            return null;
        }
        return members;
    }

    Object json(Value value) {
        Object scalar = scalar(value);
        if (scalar != null) {
            return scalar;
        } else if (value instanceof Enumerable && Enumerator.canList(value)) {
            return Values.elements(value).stream().map(this::json).toList();
        } else if (value.toTuple() instanceof TupleValue tuple) {
            return Stream.of(tuple.elems).map(this::json).toList();
        }
        Map<String, Value> members = members(value);
        if (members == null) {
            return TlcConversion.plain(value.toString());
        }
        Map<String, Object> object = new LinkedHashMap<>();
        Stream.of("type", "term", "from", "to").filter(members::containsKey).forEach(key -> object.put(key, NULL));
        members.forEach((key, member) -> object.put(key, json(member)));
        return object;
    }

    /** A value of the spec or the trace as JSON on one line, shortened in the middle if it is long. */
    String shown(Object value) {
        String text = text(value instanceof Value ofSpec ? json(ofSpec) : value);
        return text.length() <= MAX_SHOWN
                ? text
                : text.substring(0, MAX_SHOWN / 2) + " ... " + text.substring(text.length() - MAX_SHOWN / 2);
    }

    private static String text(Object json) {
        if (json instanceof List) {
            return items(json).stream().map(JsonValues::text).collect(Collectors.joining(",", "[", "]"));
        } else if (json instanceof Map) {
            StringJoiner object = new StringJoiner(",", "{", "}");
            fields(json).forEach((key, member) -> object.add(text(key) + ":" + text(member)));
            return object.toString();
        } else if (json instanceof String string) {
            return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(string)) + '"';
        }
        return json.equals(NULL) ? "null" : json.toString();
    }

    @SuppressWarnings("unchecked") // see VariantReplay
    static List<Object> items(Object array) {
        return (List<Object>) array;
    }

    @SuppressWarnings("unchecked") // see VariantReplay
    static Map<String, Object> fields(Object object) {
        return (Map<String, Object>) object;
    }

    /** The likeliest meaning of some JSON, in which arrays are sets. */
    Value value(Object json) {
        return value(json, Reading.BY_NAME, true);
    }

    /** The element of a set, which may be infinite, that some JSON stands for; null if none is found. */
    @Nullable
    Value elementOf(Value set, Object json) {
        for (Reading reading : Reading.values()) {
            for (boolean hasSets : List.of(true, false)) {
                Value value = value(json, reading, hasSets);
                if (Move.isIn(value, set)) {
                    return value;
                }
            }
        }
        return null;
    }

    private Value value(Object json, Reading reading, boolean hasSets) {
        if (json instanceof Integer number) {
            return IntValue.gen(number);
        } else if (json instanceof Boolean flag) {
            return flag ? BoolValue.ValTrue : BoolValue.ValFalse;
        } else if (json instanceof String text) {
            return string(text, reading);
        } else if (json.equals(NULL)) {
            return Constants.atom("Nil");
        }
        Value[] parts = (json instanceof List ? items(json) : fields(json).values())
                .stream().map(part -> value(part, reading, hasSets)).toArray(Value[]::new);
        if (json instanceof List) {
            return hasSets ? new SetEnumValue(parts, false) : new TupleValue(parts);
        }
        Value function =
                new FcnRcdValue(fields(json).keySet().stream().map(this::key).toArray(Value[]::new), parts, false);
        return fields(json).keySet().stream().map(this::key).allMatch(StringValue.class::isInstance)
                ? function.toRcd()
                : function;
    }

    private Value key(String key) {
        Value server = servers.get(key);
        if (server != null) {
            return server;
        }
        return key.matches("-?\\d{1,9}") ? IntValue.gen(Integer.parseInt(key)) : new StringValue(key);
    }

    private Value string(String text, Reading reading) {
        if (reading == Reading.STRING) {
            return new StringValue(text);
        } else if (reading == Reading.CLIENT_VALUE || !isKnown(text)) {
            return clientValue(text);
        }
        return servers.getOrDefault(text, strings.contains(text) ? new StringValue(text) : Constants.atom(text));
    }

    private static final class ClientValues extends UserObj {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean member(Value element) {
            return element instanceof ModelValue atom && atom.val.toString().endsWith("\"");
        }

        @Override
        public int compareTo(Value other) {
            throw new IllegalStateException("a trace does not determine the set Value");
        }

        @Override
        public boolean isFinite() {
            return false;
        }

        @Override
        @SuppressWarnings("JdkObsolete") // TLC's signature
        public StringBuffer toString(StringBuffer buffer, int offset, boolean swallow) {
            return buffer.append("Value (to list it, add it to \"constants\" in the header)");
        }
    }
}
