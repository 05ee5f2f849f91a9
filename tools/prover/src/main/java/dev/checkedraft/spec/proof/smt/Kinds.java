package dev.checkedraft.spec.proof.smt;

import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The basic types, and a registry of a spec's record types, which are identified by their field names. */
public final class Kinds {
    public static final Kind INT = new Kind.Basic(Term.INT);
    public static final Kind BOOL = new Kind.Basic(Term.BOOL);
    public static final Kind TEXT = new Kind.Basic("Text");
    public static final Kind SERVER = new Kind.Basic("Server");
    /** A server, or Nil. */
    public static final Kind VOTE = new Kind.Basic("Vote");

    public static final Kind SERVERS = new Kind.SetOf(SERVER);
    /** The type of a log entry's value, which may be a configuration. */
    public static final Kind VALUE = new Kind.Basic("Value");

    /** The type of a value whose type depends on its context, such as {@code << >>}. */
    public static final Kind UNKNOWN = new Kind.Basic("?");

    /** The name of the one SMT sort that all unions of record types share. */
    static final String UNION = "Message";

    /**
     * Names that a record type cannot take as they are, because they already name a sort or prefix a generated symbol.
     */
    private static final Set<String> RESERVED = Set.of(
            "Server", "Servers", "Vote", "Value", "Text", "Int", "Bool", "Seq", "Elem", "Message", "mk", "for", "len",
            "at", "empty", "append", "subSeq", "concat", "same", "differ", "new", "server", "bool", "Real", "String",
            "List", "Proof", "Unicode");

    /** The sort names that Z3 predefines, besides those in {@link #RESERVED}. */
    private static final Pattern SOLVER_SORTS = Pattern.compile(
            "Array|Set|bv|BitVec|Float(16|32|64|128|ingPoint)|RoundingMode|RegEx|RegLan|StringSequence");

    /** The names of record types by their fields, as given by the spec's definitions of sets of records. */
    private final Map<Set<String>, String> names;

    private final Map<Set<String>, Kind.Rec> records = new LinkedHashMap<>();

    /** The fields of all unions of record types. These share one sort, so a field can have only one type. */
    private final Map<String, Kind> unionFields = new TreeMap<>();

    public Kinds(Map<Set<String>, String> names) {
        this.names = names;
    }

    /** The type of records with exactly these fields. */
    public Kind.Rec record(Map<String, Kind> fields) {
        Map<String, Kind> sorted = new TreeMap<>(fields);
        Kind.Rec kind = records.computeIfAbsent(
                new TreeSet<>(sorted.keySet()), k -> new Kind.Rec(name(k), sorted, Set.of(Set.copyOf(k))));
        if (!kind.fields().equals(sorted)) {
            throw new UntranslatableException("two record types with the fields " + sorted.keySet());
        }
        return kind;
    }

    /** Registers a union's fields. Rejects a field that has a different type in an earlier union. */
    public void addUnion(Kind.Rec union) {
        union.fields().forEach((name, kind) -> {
            if (!unionFields.getOrDefault(name, kind).equals(kind)) {
                throw new UntranslatableException("records whose field " + name + " has two types");
            }
        });
        unionFields.putAll(union.fields());
    }

    /**
     * The SMT sort name for records with these fields: the spec's name for the record set, or else the field names
     * joined by "+". Names cannot collide, because a definition's name has no "+", a reserved name gets a trailing "+",
     * and a single field gets a leading "+".
     */
    private String name(Set<String> fields) {
        String defined = names.get(fields);
        if (defined != null && defined.matches("\\w+")) {
            return RESERVED.contains(defined) || SOLVER_SORTS.matcher(defined).matches() ? defined + "+" : defined;
        }
        String name = String.join("+", fields);
        return fields.size() == 1 ? "+" + name : name;
    }

    /** The name of the SMT predicate that tests whether a value of a union type has exactly these fields. */
    public static String variant(Set<String> fields) {
        return UNION + ".is." + String.join("+", new TreeSet<>(fields));
    }

    public Kind.Rec record(Set<String> fields) {
        Kind.Rec kind = records.get(fields);
        if (kind == null) {
            throw new UntranslatableException("records with the fields " + fields + ", which no record set declares,");
        }
        return kind;
    }

    /** The element type of the union of two sets. Null stands for the element type of the empty set. */
    public static @Nullable Kind join(@Nullable Kind a, @Nullable Kind b) {
        return a == null ? b : b == null ? a : common(a, b);
    }

    /** The smallest type that includes both types. Rejects types that have no common supertype. */
    public static Kind common(Kind a, Kind b) {
        if (a.equals(b) || a.equals(UNKNOWN) || b.equals(UNKNOWN)) {
            return a.equals(UNKNOWN) ? b : a;
        }
        if (Set.of(a, b).equals(Set.of(Kinds.SERVER, Kinds.VOTE))) {
            return Kinds.VOTE;
        }
        if (a instanceof Kind.Rec first && b instanceof Kind.Rec second) {
            Map<String, Kind> fields = new TreeMap<>(first.fields());
            second.fields().forEach((name, kind) -> {
                Kind other = fields.put(name, kind);
                if (other != null && !other.equals(kind)) {
                    throw new UntranslatableException("records whose field " + name + " has two types");
                }
            });
            Set<Set<String>> variants = new LinkedHashSet<>(first.variants());
            variants.addAll(second.variants());
            return new Kind.Rec(UNION, fields, variants);
        }
        throw new UntranslatableException("a " + a + " and a " + b + " in one set or comparison");
    }

    /** All record types, for declaration; each has one constructor with all its fields. */
    public List<Kind.Rec> records() {
        return new ArrayList<>(records.values());
    }
}
