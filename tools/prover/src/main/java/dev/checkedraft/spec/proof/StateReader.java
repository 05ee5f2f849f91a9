package dev.checkedraft.spec.proof;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.translation.SpecConstants;
import dev.checkedraft.spec.proof.translation.TranslatedSpec;
import dev.checkedraft.spec.result.TlaValue;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Converts the solver's model of a {@link Grounding} to TLA+ values for the constants and the pre-state variables. It
 * works in two phases: the constructor adds the terms that it needs to the query, and {@link #read} decodes their
 * values after solving.
 */
final class StateReader {
    private static final TlaValue NIL = new TlaValue.Atom("Nil");
    private static final TlaValue NO_OP = new TlaValue.Atom("NoOp");
    private static final String VALUE = Kinds.VALUE.sort();

    private final Grounding query;
    private final Map<String, Supplier<TlaValue>> wanted = new LinkedHashMap<>();

    /** For each element of the sort Value, its key in the model and the TLA+ value that it stands for. */
    private final Map<String, Supplier<TlaValue>> entryValues = new LinkedHashMap<>();

    private Map<String, String> model = Map.of();

    StateReader(Grounding query, TranslatedSpec spec) {
        this.query = query;
        Map<String, Supplier<TlaValue>> known = constants();
        for (String constant : spec.tree.constants()) {
            Supplier<TlaValue> value = known.get(constant);
            if (value != null && spec.constants.isBuiltIn(constant)) {
                wanted.put(constant, value);
            }
        }
        for (Map.Entry<String, Kind> each : spec.constants.types().entrySet()) {
            String symbol = SpecConstants.PREFIX + each.getKey();
            // A set that the obligation does not mention may be empty, and the sort of its elements may be undeclared.
            boolean isFree = each.getValue() instanceof Kind.SetOf && !query.declares(symbol);
            wanted.put(
                    each.getKey(),
                    isFree ? () -> set(List.of()) : variable(each.getValue(), symbol, List.of(), List.of()));
        }
        for (Map.Entry<String, Kind> each : spec.variables().entrySet()) {
            wanted.put(each.getKey(), variable(each.getValue(), each.getKey(), List.of(), List.of()));
        }
    }

    /** Decodes the constants and variables from the solver's model, and returns them by name. */
    Map<String, TlaValue> read(Map<String, String> values) {
        model = values;
        Map<String, TlaValue> state = new LinkedHashMap<>();
        wanted.forEach((name, value) -> state.put(name, value.get()));
        return state;
    }

    // --------------------------------------------------------------------------------------------------------
    // constants

    /**
     * The values of the built-in constants. It also constrains the query's quorum sizes to be
     * majorities.
     */
    private Map<String, Supplier<TlaValue>> constants() {
        int servers = query.size.servers();
        TlaValue everyone =
                set(query.domain("Server").stream().map(StateReader::server).toList());
        Map<TlaValue, TlaValue> majorities = new LinkedHashMap<>();
        for (int size = 1; size <= servers; size++) {
            majorities.put(new TlaValue.Int(size), new TlaValue.Int(size / 2 + 1));
            for (String quorum : List.of("ElectionQuorum", "CommitQuorum")) {
                if (query.declares(quorum)) {
                    query.assume("(= (" + quorum + " " + size + ") " + (size / 2 + 1) + ")");
                }
            }
        }
        Map<String, Supplier<TlaValue>> constants = new LinkedHashMap<>();
        constants.put("Server", () -> everyone);
        constants.put("Nil", () -> NIL);
        constants.put("NoOp", () -> NO_OP);
        constants.put("Majority", () -> new TlaValue.Int(servers / 2 + 1));
        constants.put("ElectionQuorum", () -> new TlaValue.Function(majorities));
        constants.put("CommitQuorum", () -> new TlaValue.Function(majorities));
        constants.put("OnAppend", term(Kinds.BOOL, query.term("OnAppend", List.of(), List.of(), Term.BOOL)));
        constants.put("Value", () -> set(List.of()));
        constants.put("Configurations", () -> set(List.of()));
        constants.put("Initial", () -> set(List.of(everyone)));
        if (query.hasSort(VALUE)) {
            entryValues(constants);
        }
        return constants;
    }

    /**
     * Fixes the meaning of the sort Value's elements. The first is the no-op, and the second a client's value. The
     * others are configurations if the query mentions voters, and otherwise more client values.
     */
    private void entryValues(Map<String, Supplier<TlaValue>> constants) {
        List<String> all = query.domain(VALUE);
        query.assume("(distinct " + String.join(" ", all) + ")");
        query.assume("(= " + query.term("noOp", List.of(), List.of(), VALUE) + " " + all.get(0) + ")");
        boolean hasVoters = query.declares("voters");
        List<TlaValue> proposed = new ArrayList<>();
        Map<BooleanSupplier, Supplier<TlaValue>> configurations = new LinkedHashMap<>();
        for (int k = 0; k < all.size(); k++) {
            String value = all.get(k);
            boolean isConfiguration = hasVoters && k > 1;
            boolean isProposed = k > 0 && !isConfiguration;
            TlaValue name = k == 0 ? NO_OP : new TlaValue.Atom("v" + k);
            query.assume("(= " + applyPredicate("isValue", value) + " " + isProposed + ")");
            Supplier<TlaValue> meaning = isConfiguration ? voters(value) : () -> name;
            entryValues.put(query.show(value, VALUE), meaning);
            if (isConfiguration) {
                configurations.put(flag(applyPredicate("isConfiguration", value)), meaning);
            } else {
                query.assume("(not " + applyPredicate("isConfiguration", value) + ")");
            }
            if (isProposed) {
                proposed.add(name);
            }
        }
        constants.put("Value", () -> set(proposed));
        constants.put("Configurations", () -> set(present(configurations)));
        if (hasVoters) {
            query.assume("(= " + query.term("Initial", List.of(), List.of(), VALUE) + " " + all.get(2) + ")");
            constants.put("Initial", voters(all.get(2)));
        }
    }

    private String applyPredicate(String predicate, String value) {
        return query.term(predicate, List.of(VALUE), List.of(value), Term.BOOL);
    }

    private Supplier<TlaValue> voters(String configuration) {
        Map<BooleanSupplier, Supplier<TlaValue>> sets = new LinkedHashMap<>();
        for (String set : query.domain("Servers")) {
            sets.put(flag("(voters " + configuration + " " + set + ")"), term(Kinds.SERVERS, set));
        }
        return () -> set(present(sets));
    }

    // --------------------------------------------------------------------------------------------------------
    // variables

    /**
     * Requests a variable's value from the model, and returns its decoder. The translation represents sets and
     * functions by SMT functions, so {@code arguments} holds the indexes applied so far, with their {@code sorts}.
     */
    private Supplier<TlaValue> variable(Kind kind, String name, List<String> sorts, List<String> arguments) {
        if (kind instanceof Kind.SetOf set) {
            Map<BooleanSupplier, Supplier<TlaValue>> elements = new LinkedHashMap<>();
            List<String> all = Lists.join(sorts, sorts(set.element()));
            for (List<String> element : query.tuples(sorts(set.element()))) {
                String isIn = query.term(name, all, Lists.join(arguments, element), Term.BOOL);
                elements.put(flag(isIn), terms(set.element(), element.iterator()));
            }
            return () -> set(present(elements));
        } else if (kind instanceof Kind.Fun function) {
            Map<BooleanSupplier, Supplier<List<TlaValue>>> pairs = new LinkedHashMap<>();
            List<String> all = Lists.join(sorts, sorts(function.argument()));
            for (List<String> argument : query.tuples(sorts(function.argument()))) {
                List<String> more = Lists.join(arguments, argument);
                Supplier<TlaValue> key = terms(function.argument(), argument.iterator());
                Supplier<TlaValue> value = variable(function.result(), name, all, more);
                String isIn = function.partial() ? query.term(name + ".domain", all, more, Term.BOOL) : "true";
                pairs.put(flag(isIn), () -> List.of(key.get(), value.get()));
            }
            return () -> {
                Map<TlaValue, TlaValue> values = new LinkedHashMap<>();
                present(pairs).forEach(pair -> values.put(pair.get(0), pair.get(1)));
                return new TlaValue.Function(values);
            };
        }
        return term(kind, query.term(name, sorts, arguments, kind.sort()));
    }

    private static List<String> sorts(Kind kind) {
        return kind.flat().stream().map(Kind::sort).toList();
    }

    private Supplier<TlaValue> terms(Kind kind, Iterator<String> terms) {
        if (!(kind instanceof Kind.Tuple tuple)) {
            return term(kind, terms.next());
        }
        List<Supplier<TlaValue>> parts = new ArrayList<>();
        tuple.parts().forEach(part -> parts.add(terms(part, terms)));
        return () -> new TlaValue.Tuple(parts.stream().map(Supplier::get).toList());
    }

    private Supplier<TlaValue> term(Kind kind, String term) {
        if (kind instanceof Kind.Seq sequence) {
            return sequence(sequence, term);
        } else if (kind instanceof Kind.Rec record) {
            return record(record, term);
        } else if (kind instanceof Kind.SetOf) {
            Map<BooleanSupplier, Supplier<TlaValue>> members = new LinkedHashMap<>();
            for (String server : query.domain("Server")) {
                String isIn = query.term("member", List.of("Server", "Servers"), List.of(server, term), Term.BOOL);
                members.put(flag(isIn), () -> server(server));
            }
            return () -> set(present(members));
        }
        String key = query.show(term, kind.sort());
        if (kind.equals(Kinds.TEXT) || kind.equals(Kinds.VALUE)) {
            Map<String, Supplier<TlaValue>> meanings = kind.equals(Kinds.TEXT) ? strings() : entryValues;
            return () -> meanings.entrySet().stream()
                    .filter(meaning -> value(meaning.getKey()).equals(value(key)))
                    .map(meaning -> meaning.getValue().get())
                    .findFirst()
                    .orElse(NIL);
        }
        return () -> switch (kind.sort()) {
            case Term.INT -> new TlaValue.Int(Integer.parseInt(value(key)));
            case Term.BOOL -> new TlaValue.Bool(value(key).equals("true"));
            default -> value(key).equals("nil") ? NIL : server(value(key));
        };
    }

    private Map<String, Supplier<TlaValue>> strings() {
        Map<String, Supplier<TlaValue>> strings = new LinkedHashMap<>();
        for (String string : query.strings()) {
            strings.put(query.show(Term.symbol(string), Kinds.TEXT.sort()), () -> TlaValue.parse(string));
        }
        return strings;
    }

    private Supplier<TlaValue> sequence(Kind.Seq kind, String term) {
        String of = kind.element().sort();
        String length = query.term("len." + of, List.of(kind.sort()), List.of(term), Term.INT);
        Map<BooleanSupplier, Supplier<TlaValue>> elements = new LinkedHashMap<>();
        for (int k = 1; k <= query.size.most(); k++) {
            String element = query.term("at." + of, List.of(kind.sort(), Term.INT), List.of(term, "" + k), of);
            elements.put(flag("(<= " + k + " " + length + ")"), term(kind.element(), element));
        }
        return () -> new TlaValue.Tuple(present(elements));
    }

    private Supplier<TlaValue> record(Kind.Rec kind, String term) {
        List<String> sort = List.of(kind.sort());
        Map<String, Supplier<TlaValue>> fields = new TreeMap<>();
        kind.fields()
                .forEach((name, field) -> fields.put(
                        name, term(field, query.term(kind.name() + "." + name, sort, List.of(term), field.sort()))));
        Map<BooleanSupplier, Supplier<Set<String>>> variants = new LinkedHashMap<>();
        List<String> earlier = new ArrayList<>();
        for (Set<String> variant : kind.variants()) {
            String is = kind.isUnion() ? query.term(Kinds.variant(variant), sort, List.of(term), Term.BOOL) : "true";
            variants.put(flag(is), () -> variant);
            // A record has only one set of fields. The obligation does not say so, because no proof needs it.
            earlier.forEach(other -> query.assume("(not (and " + is + " " + other + "))"));
            earlier.add(is);
        }
        return () -> {
            Map<String, TlaValue> values = new LinkedHashMap<>();
            Set<String> names = present(variants).stream().findFirst().orElse(Set.of());
            fields.forEach((name, value) -> {
                if (names.contains(name)) {
                    values.put(name, value.get());
                }
            });
            return new TlaValue.Struct(values);
        };
    }

    // -----------------------------------------------------------------------------------------------------------
    // values

    private String value(String key) {
        return model.getOrDefault(key, "0");
    }

    /**
     * Requests a formula's truth value from the model. Each call returns a distinct object, so the results can be map
     * keys.
     */
    private BooleanSupplier flag(String formula) {
        String key = query.show(formula, Term.BOOL);
        return () -> value(key).equals("true");
    }

    private static <T> List<T> present(Map<BooleanSupplier, Supplier<T>> candidates) {
        return candidates.entrySet().stream()
                .filter(candidate -> candidate.getKey().getAsBoolean())
                .map(candidate -> candidate.getValue().get())
                .toList();
    }

    private static TlaValue set(List<TlaValue> elements) {
        return new TlaValue.Set(new LinkedHashSet<>(elements));
    }

    /** The TLA+ model value for a server term, such as {@code s2} for {@code server.2} or {@code (for server.2)}. */
    private static TlaValue server(String term) {
        return new TlaValue.Atom("s" + term.replaceAll("\\D", ""));
    }
}
