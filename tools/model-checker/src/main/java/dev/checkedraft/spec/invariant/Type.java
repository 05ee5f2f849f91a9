package dev.checkedraft.spec.invariant;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The inferred type of an expression, possibly with unknown parts. Types are merged by {@link #unify}, as in union-find. */
final class Type {
    enum Kind {
        UNKNOWN,
        BOOLEAN,
        NUMBER,
        STRING,
        SERVER,
        /** The value of an entry. */
        VALUE,
        /** The value of an entry with membership changes, where it may be a set of sets of voters. */
        VALUE_OR_CONFIGURATION,
        /** A set. Its only part is the element type. */
        SET,
        /** A function. Its parts are the argument type and the result type. A sequence is a function from numbers. */
        FUNCTION,
        TUPLE,
        RECORD
    }

    private Kind kind;
    private List<Type> parts;
    private final Map<String, Type> fields = new TreeMap<>();
    private final Set<String> strings = new TreeSet<>();

    /** Whether the type can have no further strings or record fields. The types of the spec's variables are closed. */
    private boolean isClosed;

    /** The type that this type was unified with; null if this type is the representative. */
    private @Nullable Type same;

    private Type(Kind kind, List<Type> parts) {
        this.kind = kind;
        this.parts = parts;
    }

    static Type of(Kind kind, Type... parts) {
        return new Type(kind, List.of(parts));
    }

    static Type unknown() {
        return of(Kind.UNKNOWN);
    }

    static Type set(Type element) {
        return of(Kind.SET, element);
    }

    static Type sequence(Type element) {
        return of(Kind.FUNCTION, of(Kind.NUMBER), element);
    }

    static Type tuple(List<Type> parts) {
        return parts.isEmpty() ? sequence(unknown()) : new Type(Kind.TUPLE, parts);
    }

    static Type record(Map<String, Type> fields) {
        Type record = of(Kind.RECORD);
        record.fields.putAll(fields);
        return record;
    }

    static Type string(Set<String> strings) {
        Type string = of(Kind.STRING);
        string.strings.addAll(strings);
        return string;
    }

    private Type root() {
        Type root = this;
        for (Type next = same; next != null; next = next.same) {
            root = next;
        }
        return root;
    }

    Kind kind() {
        return root().kind;
    }

    List<Type> parts() {
        return root().parts;
    }

    boolean isClosed() {
        return root().isClosed;
    }

    /** The strings that have this type, or the names of a record's fields. */
    Set<String> names() {
        return kind() == Kind.RECORD ? root().fields.keySet() : root().strings;
    }

    /** Closes this type and the types nested in it: they accept no new strings or fields. Returns this type. */
    Type close() {
        root().isClosed = true;
        root().within().forEach(Type::close);
        return this;
    }

    private List<Type> within() {
        List<Type> all = new ArrayList<>(parts);
        all.addAll(fields.values());
        return all;
    }

    @SuppressWarnings("ReferenceEquality") // a type has no equality but identity
    private boolean contains(Type other) {
        return within().stream().map(Type::root).anyMatch(part -> part == other || part.contains(other));
    }

    /** Unifies this type with another. Returns false if they are incompatible. */
    @SuppressWarnings("ReferenceEquality") // a type has no equality but identity
    boolean unify(Type other) {
        Type a = root();
        Type b = other.root();
        if (a == b) {
            return true;
        } else if (a.contains(b) || b.contains(a)) {
            return false;
        }
        // Merge the less specific type into the more specific one.
        boolean saysLess = a.kind == b.kind ? !a.isClosed : a.kind.compareTo(b.kind) < 0;
        return saysLess ? a.become(b) : b.become(a);
    }

    private boolean become(Type other) {
        if (kind == Kind.VALUE_OR_CONFIGURATION && other.kind == Kind.SET) {
            return other.unify(set(set(of(Kind.SERVER))));
        } else if (other.kind == Kind.TUPLE && (kind == Kind.FUNCTION || isTupleOfOtherLength(other))) {
            Type element = unknown();
            if (!other.parts.stream().allMatch(element::unify)) {
                return false;
            }
            other.kind = Kind.FUNCTION;
            other.parts = List.of(of(Kind.NUMBER), element);
            return unify(other);
        } else if (!fits(other)) {
            return false;
        }
        if (!other.isClosed) {
            other.strings.addAll(strings);
        }
        same = other;
        return true;
    }

    private boolean isTupleOfOtherLength(Type other) {
        return kind == Kind.TUPLE && parts.size() != other.parts.size();
    }

    private boolean fits(Type other) {
        if (kind == Kind.STRING && other.kind == Kind.STRING) {
            return !isClosed || strings.equals(other.strings);
        } else if (kind == Kind.STRING) {
            return !isClosed
                    && Set.of(Kind.SERVER, Kind.VALUE, Kind.VALUE_OR_CONFIGURATION)
                            .contains(other.kind);
        } else if (kind != other.kind) {
            return kind == Kind.UNKNOWN;
        }
        for (int k = 0; k < parts.size(); k++) {
            if (!parts.get(k).unify(other.parts.get(k))) {
                return false;
            }
        }
        return fields.entrySet().stream().allMatch(field -> {
            Type its = other.field(field.getKey());
            return its != null && its.unify(field.getValue());
        });
    }

    /** The type of a field of this record; null if it has no such field. */
    @Nullable
    Type field(String name) {
        Type record = root();
        return record.isClosed ? record.fields.get(name) : record.fields.computeIfAbsent(name, first -> unknown());
    }

    @Override
    public String toString() {
        return switch (kind()) {
            case UNKNOWN -> "anything";
            case BOOLEAN -> "TRUE or FALSE";
            case NUMBER -> "a number";
            case STRING ->
                isClosed()
                        ? names().stream()
                                .map(name -> '"' + name + '"')
                                .collect(Collectors.joining(", ", "one of ", ""))
                        : "a string";
            case SERVER -> "a server";
            case VALUE, VALUE_OR_CONFIGURATION -> "the value of an entry";
            case SET -> "a set" + ofWhat(" of ", parts().get(0));
            case FUNCTION ->
                parts().get(0).kind() == Kind.NUMBER
                        ? "a sequence" + ofWhat(" of ", parts().get(1))
                        : "a function" + ofWhat(" from ", parts().get(0)) + ofWhat(" to ", parts().get(1));
            case TUPLE -> "a tuple of " + parts().stream().map(Type::toString).collect(Collectors.joining(" and "));
            case RECORD -> "a record" + (names().isEmpty() ? "" : " with the fields " + String.join(", ", names()));
        };
    }

    /** {@code words} followed by the plural of a type, such as " of servers"; empty if the type is unknown. */
    private static String ofWhat(String words, Type type) {
        return switch (type.kind()) {
            case UNKNOWN -> "";
            case BOOLEAN -> words + "truth values";
            case STRING -> words + "strings";
            case VALUE, VALUE_OR_CONFIGURATION -> words + "values of entries";
            default -> words + type.toString().replaceFirst("^a (\\w+)", "$1s");
        };
    }
}
