package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcConversion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.function.Predicate;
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
import tlc2.value.impl.Value;
import tools.jackson.core.io.JsonStringEncoder;

/**
 * Converts between the values of a spec and the JSON of one trace. A server or a client's value is a model value, as in a
 * model, unless the spec has a string literal with its text, or an assumption says that it is a number or a string.
 *
 * <p>JSON is represented as a tree of {@code Integer}, {@code Boolean}, {@code String}, {@code List} and {@code Map},
 * with {@link #NULL} for null.
 */
final class JsonValues {
    static final Object NULL = Optional.empty();

    private static final int MAX_SHOWN = 200;

    /** What the strings in a piece of JSON are taken to mean. */
    private enum Reading {
        /** The server, string literal or model value with that name. An unknown name is a client's value. */
        BY_NAME,
        /** A client's value, even if a server or model value has that name. The empty string is NoOp. */
        CLIENT_VALUE,
        /** A TLA+ string. */
        STRING
    }

    /** The servers by name, in the header's order. */
    final Map<String, Value> servers = new LinkedHashMap<>();

    final ClientValues clientValues;

    private final Set<String> strings;
    private final Set<String> symbols;

    /** The JSON that a trace writes for each model value, such as a server's name, or null for Nil. */
    private final IdentityHashMap<Value, Object> written = new IdentityHashMap<>();

    /** The numbers and strings that a trace may write in another way: numbered servers by name, Nil as null, NoOp as "". */
    private final Map<Object, Value> aliases = new HashMap<>();

    /**
     * @param strings the spec's string literals
     * @param symbols the names that may stand for model values
     */
    @SuppressWarnings("nullness:method.invocation") // the fields that these calls read are set first
    JsonValues(List<String> names, Set<String> strings, Set<String> symbols) {
        this.strings = new HashSet<>(strings);
        this.symbols = symbols;
        clientValues = new ClientValues(value -> matches(value, NULL) || matches(value, ""));
        written.put(Constants.atom("Nil"), NULL);
        written.put(Constants.atom("NoOp"), "");
        names.forEach(name -> servers.put(name, usualServer(name)));
        servers.forEach((name, server) -> written.put(server, name));
    }

    private Value usualServer(String name) {
        return strings.contains(name)
                ? new StringValue(name)
                : Constants.atom(symbols.contains(name) ? "server " + name : name);
    }

    /**
     * Decides what the header's names stand for, and returns the set of servers. Uses the first conversion whose set
     * the spec allows: the form that the header suggests, then numbers, strings, and model values with exactly these
     * names. If the spec allows none, uses the header's form.
     *
     * @param range the sets that the spec allows for Server; null for any
     * @param areNumbers whether the header lists numbers instead of names
     */
    Value readServers(@Nullable Value range, boolean areNumbers) {
        List<Function<String, Value>> conversions = List.of(
                areNumbers ? this::numbered : this::usualServer, this::numbered, StringValue::new, Constants::atom);
        Function<String, Value> fitting = conversions.stream()
                .filter(conversion -> range == null || Values.isIn(setOfServers(conversion), range))
                .findFirst()
                .orElse(conversions.get(0));
        servers.replaceAll((name, usual) -> fitting.apply(name));
        servers.forEach(this::alias);
        return setOfServers(fitting);
    }

    private Value numbered(String name) {
        return servers.keySet().stream().allMatch(each -> each.matches("0|[1-9]\\d{0,8}"))
                ? IntValue.gen(Integer.parseInt(name))
                : usualServer(name);
    }

    private Value setOfServers(Function<String, Value> conversion) {
        return Draws.setOf(servers.keySet().stream().map(conversion).toList());
    }

    /** Lets a trace write a value of the spec in another way, such as null for a Nil that the spec defines as 0. */
    void alias(Object json, Value value) {
        Object scalar = scalar(value);
        if (scalar != null && !scalar.equals(json)) {
            aliases.put(json, value);
        }
    }

    /**
     * Resolves an {@linkplain #alias alias}, so that all ways to write a number, Boolean, string or model value are
     * equal.
     */
    Object canonical(Object json) {
        return aliases.isEmpty() ? json : Objects.requireNonNullElse(scalar(aliases.get(json)), json);
    }

    /** Whether some JSON stands for this number, Boolean, string or model value. */
    boolean matches(Value value, Object json) {
        Object scalar = scalar(value);
        return json.equals(scalar) || canonical(json).equals(scalar);
    }

    boolean isServer(Value value) {
        Object scalar = scalar(value);
        Value server = scalar == null ? null : servers.get(scalar.toString());
        return server != null && server.getKind() == value.getKind() && Values.same(server, value);
    }

    /** Whether a string is the name of a server or of something in the spec. */
    boolean isKnown(String name) {
        return servers.containsKey(name) || strings.contains(name) || symbols.contains(name);
    }

    /** Treats the strings in a constant's value as literals of the spec. */
    void addLiterals(Value value) {
        if (value instanceof StringValue text) {
            strings.add(text.val.toString());
        } else if (value instanceof SetEnumValue) {
            Values.elements(value).forEach(this::addLiterals);
        } else if (scalar(value) == null && value.toFcnRcd() instanceof FcnRcdValue function) {
            Stream.of(function.values).forEach(this::addLiterals);
        }
    }

    private Value clientValue(String text) {
        if (text.isEmpty()) {
            return aliases.getOrDefault(text, Constants.atom("NoOp"));
        } else if (strings.contains(text)) {
            return new StringValue(text);
        }
        Value value = Constants.atom('"' + text + '"');
        written.putIfAbsent(value, text);
        return value;
    }

    /** The JSON of a number, Boolean, string or model value; null for any other. */
    @Nullable
    Object scalar(@Nullable Value value) {
        return switch (value) {
            case IntValue number -> number.val;
            case BoolValue flag -> flag.val;
            case ModelValue atom -> written.computeIfAbsent(atom, first -> TlcConversion.plain(atom.val.toString()));
            case StringValue text -> text.val.toString();
            case null, default -> null;
        };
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
                members.put(
                        scalar(domain[k]) instanceof String key ? key : jsonToText(toJson(domain[k])),
                        function.values[k]);
            }
        } else {
            return null;
        }
        return members;
    }

    Object toJson(Value value) {
        Object scalar = scalar(value);
        if (scalar != null) {
            return scalar;
        } else if (value instanceof Enumerable && Enumerator.canList(value)) {
            return Values.elements(value).stream().map(this::toJson).toList();
        } else if (value.toTuple() instanceof TupleValue tuple) {
            return Stream.of(tuple.elems).map(this::toJson).toList();
        }
        Map<String, Value> members = members(value);
        if (members == null) {
            return TlcConversion.plain(value.toString());
        }
        Map<String, Object> object = new LinkedHashMap<>();
        Stream.of("type", "term", "from", "to").filter(members::containsKey).forEach(key -> object.put(key, NULL));
        members.forEach((key, member) -> object.put(key, toJson(member)));
        return object;
    }

    /** A value of the spec or the trace as JSON on one line, shortened in the middle if it is long. */
    String toShortText(Object value) {
        String text = jsonToText(value instanceof Value ofSpec ? toJson(ofSpec) : value);
        return text.length() <= MAX_SHOWN
                ? text
                : text.substring(0, MAX_SHOWN / 2) + " ... " + text.substring(text.length() - MAX_SHOWN / 2);
    }

    private static String jsonToText(Object json) {
        return switch (json) {
            case List<?> _ ->
                items(json).stream().map(JsonValues::jsonToText).collect(Collectors.joining(",", "[", "]"));
            case Map<?, ?> _ -> {
                StringJoiner object = new StringJoiner(",", "{", "}");
                fields(json).forEach((key, member) -> object.add(jsonToText(key) + ":" + jsonToText(member)));
                yield object.toString();
            }
            case String string ->
                '"' + new String(JsonStringEncoder.getInstance().quoteAsCharArray(string)) + '"';
            default -> json.equals(NULL) ? "null" : json.toString();
        };
    }

    @SuppressWarnings("unchecked") // see VariantReplay
    static List<Object> items(Object array) {
        return (List<Object>) array;
    }

    @SuppressWarnings("unchecked") // see VariantReplay
    static Map<String, Object> fields(Object object) {
        return (Map<String, Object>) object;
    }

    /** Converts JSON whose type the spec does not give. Arrays become sets. */
    Value toValue(Object json) {
        return toValue(json, Reading.BY_NAME, true);
    }

    /**
     * Converts JSON to an element of a set, which may be infinite; null if no reading of the JSON is in the set.
     *
     * <p>An element that the set already has is preferred. Only then may the JSON add new client values to Value. That
     * second pass tries {@link Reading#CLIENT_VALUE} first, so that a client's value "n1" is not taken for the server n1.
     */
    @Nullable
    Value elementOf(Value set, Object json) {
        Value known = firstFit(json, List.of(Reading.values()), value -> Values.isIn(value, set));
        return known != null
                ? known
                : firstFit(
                        json,
                        List.of(Reading.CLIENT_VALUE, Reading.BY_NAME, Reading.STRING),
                        value -> clientValues.draw(value, set));
    }

    /**
     * Converts JSON by each reading in turn, and returns the first value that {@code fits} accepts; null if there is
     * none.
     */
    private @Nullable Value firstFit(Object json, List<Reading> readings, Predicate<Value> fits) {
        for (Reading reading : readings) {
            for (boolean arraysAreSets : isScalar(json) ? List.of(true) : List.of(true, false)) {
                Value value = toValue(json, reading, arraysAreSets);
                if (fits.test(value)) {
                    return value;
                }
            }
        }
        return null;
    }

    /** Converts JSON by one reading. Arrays become sets if {@code arraysAreSets}, and sequences otherwise. */
    private Value toValue(Object json, Reading reading, boolean arraysAreSets) {
        if (json instanceof Integer number) {
            return IntValue.gen(number);
        } else if (json instanceof Boolean flag) {
            return flag ? BoolValue.ValTrue : BoolValue.ValFalse;
        } else if (json instanceof String text) {
            return stringToValue(text, reading);
        } else if (json.equals(NULL)) {
            return aliases.getOrDefault(json, Constants.atom("Nil"));
        }
        Value[] parts = (json instanceof List ? items(json) : fields(json).values())
                .stream().map(part -> toValue(part, reading, arraysAreSets)).toArray(Value[]::new);
        if (json instanceof List) {
            return arraysAreSets ? new SetEnumValue(parts, false) : new TupleValue(parts);
        }
        Value[] keys = fields(json).keySet().stream().map(this::keyToValue).toArray(Value[]::new);
        Value function = new FcnRcdValue(keys, parts, false);
        return Stream.of(keys).allMatch(StringValue.class::isInstance) ? function.toRcd() : function;
    }

    private Value keyToValue(String key) {
        Value server = servers.get(key);
        if (server != null) {
            return server;
        }
        return key.matches("-?\\d{1,9}") ? IntValue.gen(Integer.parseInt(key)) : new StringValue(key);
    }

    private Value stringToValue(String text, Reading reading) {
        if (reading == Reading.STRING) {
            return new StringValue(text);
        } else if (reading == Reading.CLIENT_VALUE || !isKnown(text)) {
            return clientValue(text);
        }
        return servers.getOrDefault(text, strings.contains(text) ? new StringValue(text) : Constants.atom(text));
    }
}
