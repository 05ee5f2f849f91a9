package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Symbols;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.translation.Translation.Interval;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Creates, compares and converts translated TLA+ values according to their types. */
public final class TypedValues {
    static final Term NIL = Term.apply("nil", "Vote");

    final Kinds kinds;
    private final Symbols symbols;

    public TypedValues(Symbols symbols, Kinds kinds) {
        this.symbols = symbols;
        this.kinds = kinds;
    }

    // ----------------------------------------------------------------------------------------------------- SMT terms

    /**
     * An arbitrary value of this type, represented by uninterpreted functions of {@code arguments}. The functions'
     * names start with {@code name}.
     */
    public Translation reified(Kind kind, String name, List<Term> arguments) {
        BiFunction<Translation, Kind, List<Term>> with = (value, type) -> Lists.join(arguments, flat(value, type));
        if (kind instanceof Kind.SetOf set) {
            Kind element = set.element();
            return new Translation.Set(
                    element,
                    element.equals(Kinds.SERVER),
                    value -> symbols.declared(name, with.apply(value, element), Term.BOOL));
        }
        if (kind instanceof Kind.Fun function) {
            Kind argument = function.argument();
            Translation.Set domain = function.partial()
                    ? set(reified(new Kind.SetOf(argument), name + ".domain", arguments))
                    : new Translation.Set(argument, argument.equals(Kinds.SERVER), value -> hasType(value, argument));
            return new Mapping(domain, value -> reified(function.result(), name, with.apply(value, argument)), true);
        }
        return new Scalar(symbols.declared(name, arguments, kind.sort()), kind);
    }

    /**
     * The part of a value's type condition that its SMT sort does not guarantee: a total function is defined for all
     * arguments, a server is not Nil, and a value used as a set really is a set.
     */
    Term fits(Translation value, Kind kind) {
        if (kind instanceof Kind.SetOf) {
            return isSet(value);
        }
        if (!(kind instanceof Kind.Fun function)) {
            // Other values need no condition: the equation that assigns one converts it to the type or rejects it.
            return value instanceof Scalar || value instanceof Translation.Set ? hasType(value, kind) : Term.TRUE;
        }
        if (!(value instanceof Mapping mapping)) {
            // The value is << >>, the empty function, which belongs only to a type of partial functions.
            return function.partial() ? Term.TRUE : Term.FALSE;
        }
        return all("x", function.argument(), x -> {
            Term inside = mapping.domain().has(x);
            Term fits = fits(mapping.at(x), function.result());
            return function.partial() ? Term.implies(inside, fits) : Term.and(inside, fits);
        });
    }

    /**
     * The formula that a value belongs to a type. It is TRUE unless the type is Server and the value may be Nil. A
     * value that cannot be converted to the type is rejected.
     */
    private Term hasType(Translation value, Kind kind) {
        if (kind.equals(Kinds.SERVER)
                && value instanceof Scalar vote
                && vote.kind().equals(Kinds.VOTE)) {
            return Term.not(Term.equal(vote.term(), NIL));
        }
        flat(value, kind);
        return Term.TRUE;
    }

    /** Flattens a value of this type into terms: one per tuple component, or a single term for any other type. */
    public List<Term> flat(Translation value, Kind kind) {
        if (kind instanceof Kind.Tuple tuple) {
            if (!(value instanceof Translation.Tuple parts)
                    || parts.parts().size() != tuple.parts().size()) {
                throw new UntranslatableException(
                        "a value that is not a tuple of " + tuple.parts().size());
            }
            return Lists.zip(parts.parts(), tuple.parts(), this::flat).stream()
                    .flatMap(List::stream)
                    .toList();
        }
        return List.of(term(value, kind));
    }

    /** The inverse of {@link #flat}: builds a value of this type from the next terms of an iterator. */
    public static Translation unflat(Kind kind, Iterator<? extends Term> terms) {
        if (kind instanceof Kind.Tuple tuple) {
            return new Translation.Tuple(
                    tuple.parts().stream().map(part -> unflat(part, terms)).toList());
        }
        return new Scalar(terms.next(), kind);
    }

    /** Fresh SMT variables for a bound identifier of this type, one per flattened component. */
    public List<Variable> variables(String name, Kind kind) {
        return kind.flat().stream().map(part -> symbols.variable(name, part)).toList();
    }

    /** Builds a formula over fresh variables of this type, and then substitutes {@code value} for the variables. */
    Term of(Translation value, Kind kind, Function<List<Variable>, Term> formula) {
        List<Variable> variables = variables("e", kind);
        List<Term> terms = flat(value, kind);
        return Term.substitute(formula.apply(variables), variables, terms);
    }

    // ---------------------------------------------------------------------------------------------------- conversions

    /** Converts a value to a single term of this type. */
    public Term term(Translation value, Kind kind) {
        if (value instanceof Scalar scalar) {
            if (scalar.kind().equals(kind)) {
                return scalar.term();
            }
            if (scalar.kind().equals(Kinds.SERVER) && kind.equals(Kinds.VOTE)) {
                return Term.apply("for", "Vote", scalar.term());
            }
        }
        if (kind instanceof Kind.Seq sequence) {
            if (value instanceof Translation.Tuple tuple) {
                Term term = Term.apply("empty." + sequence.element().sort(), kind.sort());
                for (Translation part : tuple.parts()) {
                    term = Term.apply(
                            "append." + sequence.element().sort(), kind.sort(), term, term(part, sequence.element()));
                }
                return term;
            }
            if (value instanceof Mapping mapping && mapping.domain().interval() != null) {
                return sequence(mapping, mapping.domain().interval(), sequence);
            }
        }
        if (kind instanceof Kind.Rec record
                && !record.isUnion()
                && value instanceof Translation.Rec fields
                && fields.fields().keySet().equals(record.fields().keySet())) {
            List<Term> terms = new ArrayList<>();
            record.fields().forEach((name, part) -> terms.add(term(field(fields, name), part)));
            return new Term.Apply("mk." + record.name(), terms, record.name());
        }
        if (kind instanceof Kind.Rec union && union.isUnion() && value instanceof Translation.Rec fields) {
            return record(fields, union);
        }
        if (kind.equals(Kinds.SERVERS) && value instanceof Translation.Set set) {
            return servers(set);
        }
        String what = describe(value);
        throw new UntranslatableException(
                what.equals("a " + kind) ? what + " in this context" : what + " where a " + kind + " is expected");
    }

    /**
     * Converts the sets and functions in a value to single terms. Otherwise their expressions are translated anew for
     * each argument, and an undefined expression could get a different unconstrained value each time.
     */
    public Translation fixed(Translation value) {
        if (value instanceof Translation.Rec record) {
            return Translation.Rec.of(record.fields(), (name, field) -> fixed(field));
        }
        if (value instanceof Translation.Tuple tuple) {
            return new Translation.Tuple(tuple.parts().stream().map(this::fixed).toList());
        }
        Kind kind = value instanceof Translation.Set ? Kinds.SERVERS : kind(value);
        return new Scalar(term(value, kind), kind);
    }

    /** The type of a value, for messages. */
    private String describe(Translation value) {
        Kind kind = kind(value);
        return kind.equals(Kinds.UNKNOWN) ? "a value of another type" : "a " + kind;
    }

    /** Converts a set of servers to a term: a new symbol, defined by its elements. */
    private Term servers(Translation.Set set) {
        if (set.element() != null && !set.element().equals(Kinds.SERVER)) {
            throw new UntranslatableException("a set of " + set.element() + " where a set of server is expected");
        }
        Variable server = symbols.variable("server", Kinds.SERVER);
        Term inside = set.element() == null ? Term.FALSE : set.has(new Scalar(server, Kinds.SERVER));
        if (inside.equals(Term.TRUE)) {
            return Term.apply("everyone", Kinds.SERVERS.sort());
        }
        if (inside instanceof Term.Apply member
                && member.is("member")
                && member.argument(0).equals(server)
                && !member.argument(1).free().contains(server)) {
            return member.argument(1);
        }
        List<Variable> free = Lists.without(inside.free(), server);
        Term key = Term.forall(List.of(server), Term.apply("in", Term.BOOL, server, inside));
        return symbols.named(Symbols.SET, free, Kinds.SERVERS.sort(), key, name -> {
            Term member = Term.apply("member", Term.BOOL, server, name);
            return new Term.Quantified(true, List.of(server), Term.equal(member, inside), List.of(List.of(member)));
        });
    }

    /**
     * The condition that a value is a set, so that {@link #set} describes it correctly. A log entry's value is a set
     * only if it is a configuration.
     */
    static Term isSet(Translation value) {
        if (value instanceof Translation.Set set) {
            return set.isSet();
        }
        return value instanceof Scalar scalar && scalar.kind().equals(Kinds.VALUE)
                ? Term.or(
                        Term.equal(scalar.term(), Term.apply("Initial", Kinds.VALUE.sort())),
                        Term.apply("isConfiguration", Term.BOOL, scalar.term()))
                : Term.TRUE;
    }

    /**
     * Views a value as a set with a membership predicate. A term of sort Servers contains servers, and a configuration
     * contains sets of voters.
     */
    Translation.Set set(Translation value) {
        if (value instanceof Translation.Set set) {
            return set;
        }
        if (value instanceof Scalar servers && servers.kind().equals(Kinds.SERVERS)) {
            return new Translation.Set(
                    Kinds.SERVER,
                    true,
                    server -> Term.apply("member", Term.BOOL, term(server, Kinds.SERVER), servers.term()));
        }
        if (value instanceof Scalar config && config.kind().equals(Kinds.VALUE)) {
            return new Translation.Set(
                    Kinds.SERVERS,
                    false,
                    voters -> Term.apply("voters", Term.BOOL, config.term(), term(voters, Kinds.SERVERS)));
        }
        throw new UntranslatableException(describe(value) + " where a set is expected");
    }

    /** Converts to a record of a union type: a new symbol, defined by its fields. */
    private Term record(Translation.Rec fields, Kind.Rec kind) {
        if (!kind.variants().contains(fields.fields().keySet())) {
            throw new UntranslatableException(
                    "a record with the fields " + fields.fields().keySet() + " where different fields are expected");
        }
        Map<String, Term> terms = new TreeMap<>();
        kind.fields().forEach((name, field) -> {
            Translation value = fields.fields().get(name);
            if (value != null) {
                terms.put(name, term(value, field));
            }
        });
        Term key = new Term.Apply(String.join("+", terms.keySet()), List.copyOf(terms.values()), kind.sort());
        return symbols.named(Symbols.RECORD, List.copyOf(key.free()), kind.sort(), key, name -> {
            List<Term> equations = new ArrayList<>();
            equations.add(symbols.is(Kinds.variant(Set.copyOf(fields.fields().keySet())), name));
            terms.forEach((field, value) -> {
                if (field(new Scalar(name, kind), field) instanceof Scalar scalar) {
                    equations.add(Term.equal(scalar.term(), value));
                }
            });
            return Term.and(equations);
        });
    }

    /** Converts a value to a single term if it is a sequence; otherwise null. */
    @Nullable
    Scalar sequence(Translation value) {
        if (value instanceof Scalar scalar) {
            return scalar.kind() instanceof Kind.Seq ? scalar : null;
        }
        if (value instanceof Mapping mapping && mapping.domain().interval() != null) {
            Variable index = symbols.variable("index", Kinds.INT);
            Kind element = kind(mapping.at(Translation.integer(index)));
            if (!element.equals(Kinds.UNKNOWN)) {
                Kind kind = new Kind.Seq(element);
                return new Scalar(term(value, kind), kind);
            }
        }
        return null;
    }

    /** Converts a sequence given by its length and elements: a new symbol, defined by them. */
    private Term sequence(Mapping mapping, Interval interval, Kind.Seq kind) {
        if (!interval.low().equals(Term.number(1))) {
            throw new UntranslatableException("a function whose integer domain does not start at 1");
        }
        Variable index = symbols.variable("index", Kinds.INT);
        Term entry = term(mapping.at(Translation.integer(index)), kind.element());
        Term high = interval.high();
        Term key = Term.apply("given", kind.sort(), high, entry);
        return symbols.named(Symbols.SEQUENCE, Lists.without(key.free(), index), kind.sort(), key, name -> {
            Term length = Term.ite(Term.atMost(Term.number(0), high), high, Term.number(0));
            Term here = Term.between(Term.number(1), index, high);
            return Term.and(
                    Term.equal(length(name, kind), length),
                    Term.forall(List.of(index), Term.implies(here, Term.equal(at(name, index, kind), entry))));
        });
    }

    public static Term length(Term sequence, Kind.Seq kind) {
        return Term.apply("len." + kind.element().sort(), Term.INT, sequence);
    }

    public static Term at(Term sequence, Term index, Kind.Seq kind) {
        return Term.apply("at." + kind.element().sort(), kind.element().sort(), sequence, index);
    }

    /** A field of a record, in any representation. */
    public Translation field(Translation value, String name) {
        if (value instanceof Translation.Rec record) {
            Translation field = record.fields().get(name);
            if (field == null) {
                throw new UntranslatableException("selecting the missing record field " + name);
            }
            return field;
        }
        if (value instanceof Scalar scalar && scalar.kind() instanceof Kind.Rec kind) {
            Kind field = kind.fields().get(name);
            if (field != null) {
                if (kind.isUnion()) {
                    kinds.addUnion(kind);
                    symbols.declare(kind.name() + "." + name, List.of(kind.name()), field.sort());
                }
                return new Scalar(Term.apply(kind.name() + "." + name, field.sort(), scalar.term()), field);
            }
        }
        throw new UntranslatableException("the field " + name + " of " + describe(value));
    }

    // ----------------------------------------------------------------------------------------------------- comparing

    public Term equal(Translation a, Translation b) {
        if (a instanceof Scalar x && b instanceof Scalar y) {
            Kind kind = Kinds.common(x.kind(), y.kind());
            if (kind instanceof Kind.Seq sequence) {
                return x.term().equals(y.term())
                        ? Term.TRUE
                        : Term.apply("same." + sequence.element().sort(), Term.BOOL, x.term(), y.term());
            }
            return Term.equal(term(x, kind), term(y, kind));
        }
        if (a instanceof Scalar x && isEveryone(b)) {
            // Use a plain equation between terms, which can eliminate a quantified variable.
            return Term.equal(x.term(), term(b, x.kind()));
        }
        if (a instanceof Translation.Set || b instanceof Translation.Set) {
            return given(Term.and(isSet(a), isSet(b)), equalSets(set(a), set(b)));
        }
        if (b instanceof Scalar) {
            return equal(b, a);
        }
        if (a instanceof Scalar x) {
            return equal(a, new Scalar(term(b, x.kind()), x.kind()));
        }
        if (a instanceof Mapping x && b instanceof Mapping y) {
            Scalar first = sequence(x);
            Scalar second = sequence(y);
            if (first != null && second != null) {
                return equal(first, second);
            }
            Kind kind = Kinds.join(x.domain().element(), y.domain().element());
            if (kind == null || kind.equals(Kinds.UNKNOWN)) {
                throw new UntranslatableException("a comparison of functions without arguments");
            }
            return Term.and(
                    equal(x.domain(), y.domain()),
                    all("x", kind, value -> Term.implies(x.domain().has(value), equal(x.at(value), y.at(value)))));
        }
        if (a instanceof Mapping x
                && b instanceof Translation.Tuple tuple
                && tuple.parts().isEmpty()) {
            return equal(x.domain(), Translation.Set.EMPTY);
        }
        if (a instanceof Translation.Rec x
                && b instanceof Translation.Rec y
                && x.fields().keySet().equals(y.fields().keySet())) {
            return Term.and(x.fields().keySet().stream()
                    .map(name -> equal(field(x, name), field(y, name)))
                    .toList());
        }
        if (a instanceof Translation.Rec && b instanceof Translation.Rec) {
            // Records with different fields are functions with different domains.
            return Term.FALSE;
        }
        if (a instanceof Translation.Tuple x
                && b instanceof Translation.Tuple y
                && x.parts().size() == y.parts().size()) {
            return Term.and(Lists.zip(x.parts(), y.parts(), this::equal));
        }
        throw new UntranslatableException("a comparison of " + describe(a) + " and " + describe(b));
    }

    /** Whether a value is the set of all servers. */
    private boolean isEveryone(Translation value) {
        return value instanceof Translation.Set set
                && Kinds.SERVER.equals(set.element())
                && term(set, Kinds.SERVERS).equals(Term.apply("everyone", Kinds.SERVERS.sort()));
    }

    private Term equalSets(Translation.Set a, Translation.Set b) {
        Kind kind = Kinds.join(a.element(), b.element());
        return kind == null ? Term.TRUE : all("x", kind, value -> Term.equal(a.has(value), b.has(value)));
    }

    /** The formula that {@code body} holds for all values of a type. */
    public Term all(String name, Kind kind, Function<Translation, Term> body) {
        if (kind.equals(Kinds.UNKNOWN)) {
            throw new UntranslatableException("a set whose elements have no known type");
        }
        List<Variable> variables = variables(name, kind);
        return Term.forall(variables, body.apply(unflat(kind, variables.iterator())));
    }

    /** A conditional. Its type is the common type of both arms, even if the condition simplifies to a constant. */
    public Translation ite(Term condition, Translation a, Translation b) {
        if (condition.equals(Term.TRUE) || condition.equals(Term.FALSE)) {
            return condition.equals(Term.TRUE) ? widened(a, b) : widened(b, a);
        }
        if (a instanceof Mapping x && b instanceof Mapping y) {
            return new Mapping(
                    (Translation.Set) ite(condition, x.domain(), y.domain()),
                    value -> ite(condition, x.at(value), y.at(value)));
        }
        if (a instanceof Translation.Set || b instanceof Translation.Set) {
            Translation.Set x = set(a);
            Translation.Set y = set(b);
            return new Translation.Set(
                    Kinds.join(x.element(), y.element()),
                    x.finite() && y.finite(),
                    value -> Term.ite(condition, x.has(value), y.has(value)),
                    Objects.equals(x.interval(), y.interval()) ? x.interval() : null,
                    Term.ite(condition, isSet(a), isSet(b)));
        }
        if (a instanceof Translation.Rec x
                && b instanceof Translation.Rec y
                && x.fields().keySet().equals(y.fields().keySet())) {
            return Translation.Rec.of(x.fields(), (name, value) -> ite(condition, value, field(y, name)));
        }
        Kind kind = kindOfArms(a, b);
        return new Scalar(Term.ite(condition, term(a, kind), term(b, kind)), kind);
    }

    private Kind kindOfArms(Translation a, Translation b) {
        Kind kind = Kinds.common(kind(a), kind(b));
        if (kind.equals(Kinds.UNKNOWN)) {
            throw new UntranslatableException("an IF whose branches have no known type");
        }
        return kind;
    }

    /** Converts the selected arm of a conditional to the common type of both arms. */
    private Translation widened(Translation arm, Translation other) {
        if (arm instanceof Mapping x && other instanceof Mapping y) {
            return new Mapping(
                    set(widened(x.domain(), y.domain())), value -> widened(x.at(value), y.at(value)), x.isOpen());
        }
        if (arm instanceof Translation.Rec x
                && other instanceof Translation.Rec y
                && x.fields().keySet().equals(y.fields().keySet())) {
            return Translation.Rec.of(x.fields(), (name, value) -> widened(value, field(y, name)));
        }
        if (arm instanceof Translation.Set || other instanceof Translation.Set) {
            Translation.Set set = set(arm);
            Kind element = Kinds.join(set.element(), set(other).element());
            return new Translation.Set(element, set.finite(), set.has(), set.interval(), isSet(arm));
        }
        if (arm instanceof Translation.Tuple tuple
                && (other instanceof Translation.Tuple || !tuple.parts().isEmpty())) {
            // No conversion is needed: a conditional with these arms is rejected unless its condition is constant, so
            // no other translation of it has a different type.
            return arm;
        }
        Kind kind = kindOfArms(arm, other);
        return new Scalar(term(arm, kind), kind);
    }

    /** A value that equals {@code value} if the condition holds, and is otherwise unconstrained. */
    Translation given(Term condition, Translation value) {
        if (condition.equals(Term.TRUE)) {
            return value;
        }
        return switch (value) {
            case Scalar scalar -> new Scalar(given(condition, scalar.term()), scalar.kind());
            case Translation.Set set ->
                new Translation.Set(set.element(), false, x -> given(condition, set.has(x)), null, set.isSet());
            case Mapping mapping -> {
                Translation.Set domain = (Translation.Set) given(condition, mapping.domain());
                yield new Mapping(domain, x -> given(condition, mapping.at(x)));
            }
            case Translation.Rec record ->
                Translation.Rec.of(record.fields(), (name, field) -> given(condition, field));
            case Translation.Tuple(List<Translation> parts) ->
                new Translation.Tuple(
                        parts.stream().map(part -> given(condition, part)).toList());
        };
    }

    Term given(Term condition, Term value) {
        if (condition.equals(Term.TRUE)) {
            return value;
        }
        Set<Variable> free = new LinkedHashSet<>(condition.free());
        free.addAll(value.free());
        return Term.ite(condition, value, symbols.open(value.sort(), free));
    }

    /**
     * The type of a value. If it cannot be determined, the result is {@link Kinds#UNKNOWN}, which unifies with any
     * type.
     */
    Kind kind(Translation value) {
        if (value instanceof Scalar scalar) {
            return scalar.kind();
        }
        if (value instanceof Translation.Tuple tuple && !tuple.parts().isEmpty()) {
            List<Kind> parts = new ArrayList<>();
            for (Translation part : tuple.parts()) {
                Kind kind = kind(part);
                if (kind.equals(Kinds.UNKNOWN)) {
                    throw new UntranslatableException("a tuple with a component of unknown type, such as {} or << >>,");
                }
                parts.add(kind);
            }
            return new Kind.Tuple(parts);
        }
        if (value instanceof Translation.Rec record) {
            return kinds.record(Set.copyOf(record.fields().keySet()));
        }
        if (value instanceof Translation.Set set && set.element() != null) {
            return new Kind.SetOf(set.element());
        }
        Scalar sequence = value instanceof Mapping ? sequence(value) : null;
        return sequence == null ? Kinds.UNKNOWN : sequence.kind();
    }
}
