package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.translation.Translation.Interval;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;

/** Translates sets, bounded quantifiers and other constructs that bind variables to the elements of a set. */
final class SetTranslator {
    private final Translator translator;
    private final TypedValues values;

    SetTranslator(Translator translator) {
        this.translator = translator;
        this.values = translator.values;
    }

    Translation builtIn(String name, OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        return switch (name) {
            case "$BoundedForall", "$BoundedExists" ->
                Translation.bool(quantified(name.equals("$BoundedForall"), node, env));
            case "$BoundedChoose" -> new ChooseExpression(translator, node, env).translate();
            case "$SubsetOf" -> filtered(node, env);
            case "$SetOfAll" -> mapped(node, env);
            case "$FcnConstructor" -> function(node, env);
            case "$SetEnumerate" -> enumerated(args, env);
            case "$SetOfRcds" -> records(node, env);
            case "$SetOfFcns" -> functions(set(args[0], env), set(args[1], env));
            case "$CartesianProd" -> product(args, env);
            case "\\in" -> Translation.bool(in(args, true, env));
            case "\\notin" -> Translation.bool(in(args, false, env));
            case "\\subseteq" -> Translation.bool(subset(translator.eval(args[0], env), set(args[1], env)));
            case "\\union", "\\cup", "\\intersect", "\\cap", "\\" ->
                combined(name, set(args[0], env), set(args[1], env));
            case "SUBSET" -> {
                Translation.Set all = set(args[0], env);
                yield new Translation.Set(
                        new Kind.SetOf(element(all, "the subsets of a set")),
                        all.finite(),
                        value -> subset(value, all));
            }
            case "DOMAIN" -> {
                if (!translator.isAssumption && translator.isConstant(args[0], env)) {
                    throw Nodes.unknown(node, "DOMAIN of a constant outside of an ASSUME");
                }
                yield domain(translator.eval(args[0], env));
            }
            case "BOOLEAN" ->
                new Translation.Set(Kinds.BOOL, true, value -> {
                    values.term(value, Kinds.BOOL);
                    return Term.TRUE;
                });
            default -> throw Nodes.unknown(node, Nodes.notation(name));
        };
    }

    Translation standard(String name, OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        return switch (name) {
            case "Nat" ->
                new Translation.Set(
                        Kinds.INT, false, value -> Term.atMost(Term.number(0), values.term(value, Kinds.INT)));
            case "Int" ->
                new Translation.Set(Kinds.INT, false, value -> {
                    values.term(value, Kinds.INT);
                    return Term.TRUE;
                });
            case ".." -> interval(translator.integer(args[0], env), translator.integer(args[1], env));
            case "Seq" -> sequences(set(args[0], env));
            case "Cardinality" ->
                Translation.integer(Term.apply("card", Term.INT, values.term(set(args[0], env), Kinds.SERVERS)));
            case "IsFiniteSet" -> {
                if (!set(args[0], env).finite()) {
                    throw Nodes.unknown(node, "IsFiniteSet of a set that may be infinite");
                }
                yield Translation.bool(Term.TRUE);
            }
            default -> throw Nodes.unknown(node, Nodes.notation(name));
        };
    }

    private Translation.Set set(SemanticNode node, Environment env) {
        return translator.set(node, env);
    }

    private Term in(SemanticNode[] args, boolean isIn, Environment env) {
        Translation.Set set = set(args[1], env);
        Term in = set.has(translator.eval(args[0], env));
        return isIn ? in : Term.not(in);
    }

    // ---------------------------------------------------------------------------------------------------------- sets

    /** A set's element type. Rejects a set whose element type is unknown, such as {@code {}}. */
    private static Kind element(Translation.Set set, String of) {
        Kind element = set.element();
        if (element == null || element.equals(Kinds.UNKNOWN)) {
            throw new UntranslatableException(of + " whose elements have no known type");
        }
        return element;
    }

    private Translation.Set interval(Term low, Term high) {
        return new Translation.Set(
                Kinds.INT,
                true,
                value -> Term.between(low, values.term(value, Kinds.INT), high),
                new Interval(low, high),
                Term.TRUE);
    }

    private Translation.Set domain(Translation function) {
        if (function instanceof Mapping mapping) {
            return mapping.domain();
        }
        if (function instanceof Scalar scalar && scalar.kind() instanceof Kind.Seq kind) {
            return interval(Term.number(1), TypedValues.length(scalar.term(), kind));
        }
        throw new UntranslatableException("DOMAIN of a record or tuple");
    }

    private Translation.Set sequences(Translation.Set elements) {
        Kind.Seq kind = new Kind.Seq(element(elements, "sequences"));
        return new Translation.Set(kind, false, value -> {
            Scalar sequence = new Scalar(values.term(value, kind), kind);
            return values.all(
                    "k",
                    Kinds.INT,
                    k -> Term.implies(domain(sequence).has(k), elements.has(translator.at(sequence, k))));
        });
    }

    private Translation.Set enumerated(SemanticNode[] args, Environment env) {
        List<Translation> elements = new ArrayList<>();
        Kind kind = null;
        for (SemanticNode arg : args) {
            Translation element = translator.eval(arg, env);
            elements.add(element);
            kind = Kinds.join(kind, values.kind(element));
        }
        if (elements.isEmpty()) {
            return Translation.Set.EMPTY;
        }
        return new Translation.Set(
                kind,
                true,
                value -> Term.or(
                        elements.stream().map(e -> values.equal(value, e)).toList()));
    }

    private static Translation.Set combined(String name, Translation.Set a, Translation.Set b) {
        boolean union = name.equals("\\union") || name.equals("\\cup");
        boolean without = name.equals("\\");
        return new Translation.Set(
                without ? a.element() : Kinds.join(a.element(), b.element()),
                union ? a.finite() && b.finite() : a.finite() || (!without && b.finite()),
                value -> {
                    Term in = a.has(value);
                    Term other = b.has(value);
                    return union ? Term.or(in, other) : Term.and(in, without ? Term.not(other) : other);
                });
    }

    private Term subset(Translation part, Translation.Set whole) {
        Translation.Set set = values.set(part);
        Kind kind = set.element();
        if (!TypedValues.isSet(part).equals(Term.TRUE)) {
            // If the left side is not a set, the result is unspecified, but depends only on which sets of servers the
            // right side contains. So the right side must have no other type of element.
            kind = Kinds.join(kind, whole.element());
        }
        Term isSubset = kind == null ? Term.TRUE : values.all("x", kind, x -> Term.implies(set.has(x), whole.has(x)));
        return values.given(TypedValues.isSet(part), isSubset);
    }

    private Translation.Set records(OpApplNode node, Environment env) {
        Map<String, Translation.Set> sets = new LinkedHashMap<>();
        Map<String, Kind> fields = new LinkedHashMap<>();
        Nodes.fields(node).forEach((name, field) -> {
            Translation.Set set = set(field, env);
            sets.put(name, set);
            fields.put(name, element(set, "records with a field"));
        });
        return new Translation.Set(values.kinds.record(fields), false, value -> {
            Term same = hasFields(value, Set.copyOf(sets.keySet()));
            if (same.equals(Term.FALSE)) {
                return same;
            }
            List<Term> terms = new ArrayList<>(List.of(same));
            sets.forEach((name, set) -> terms.add(set.has(values.field(value, name))));
            return Term.and(terms);
        });
    }

    /** The formula that a record has exactly these fields. */
    private Term hasFields(Translation value, Set<String> fields) {
        if (value instanceof Scalar scalar && scalar.kind() instanceof Kind.Rec record) {
            return !record.variants().contains(fields)
                    ? Term.FALSE
                    : record.isUnion() ? translator.symbols.is(Kinds.variant(fields), scalar.term()) : Term.TRUE;
        }
        if (value instanceof Translation.Rec record) {
            return Term.bool(record.fields().keySet().equals(fields));
        }
        throw new UntranslatableException("testing a non-record for membership in a set of records");
    }

    private Translation.Set functions(Translation.Set from, Translation.Set to) {
        Kind argument = element(from, "functions on a set");
        Kind result = element(to, "functions to a set");
        boolean isTotal = values.all("x", argument, from::has).equals(Term.TRUE);
        return new Translation.Set(new Kind.Fun(argument, result, !isTotal), false, value -> {
            if (!(value instanceof Mapping mapping)) {
                throw new UntranslatableException("testing a non-function for membership in a set of functions");
            }
            return Term.and(
                    values.equal(mapping.domain(), from),
                    values.all("x", argument, x -> Term.implies(from.has(x), to.has(mapping.at(x)))));
        });
    }

    private Translation.Set product(SemanticNode[] args, Environment env) {
        List<Translation.Set> sets = new ArrayList<>();
        List<Kind> parts = new ArrayList<>();
        for (SemanticNode arg : args) {
            Translation.Set set = set(arg, env);
            Kind kind = set.element();
            if (kind == null) {
                return Translation.Set.EMPTY;
            }
            sets.add(set);
            parts.add(kind);
        }
        return new Translation.Set(new Kind.Tuple(parts), sets.stream().allMatch(Translation.Set::finite), value -> {
            if (!(value instanceof Translation.Tuple tuple) || tuple.parts().size() != sets.size()) {
                throw new UntranslatableException(
                        "testing a value for membership in a set of tuples of a different shape");
            }
            return Term.and(Lists.zip(sets, tuple.parts(), (set, part) -> set.has(part)));
        });
    }

    // -------------------------------------------------------------------------------------------------------- binding

    /**
     * The result of binding a quantifier's identifiers.
     *
     * @param terms the SMT variables or constants that represent the identifiers
     * @param guard the formula that each identifier is in its set
     */
    private record Binding<T extends Term>(Environment env, List<T> terms, Term guard) {}

    /**
     * Skolemizes an existential quantifier: returns an environment that binds its identifiers to fresh constants.
     *
     * @param guard receives the formula that the constants are in their sets
     */
    Environment instance(OpApplNode node, Environment env, Consumer<Term> guard) {
        Binding<Term> bound = bind(node, env, (name, kind) -> {
            Term constant = translator.symbols.constant(name, kind.sort());
            translator.constantNames.put(name, new Scalar(constant, kind));
            return List.of(constant);
        });
        guard.accept(bound.guard);
        return bound.env;
    }

    private <T extends Term> Binding<T> bind(
            OpApplNode node, Environment env, BiFunction<String, Kind, List<T>> create) {
        List<T> terms = new ArrayList<>();
        FormalParamNode[][] groups = node.getBdedQuantSymbolLists();
        List<Term> guards = new ArrayList<>();
        Environment inner = env;
        for (int group = 0; group < groups.length; group++) {
            Translation.Set set = set(node.getBdedQuantBounds()[group], env);
            boolean tuple = node.isBdedQuantATuple()[group];
            int count = tuple ? 1 : groups[group].length;
            for (int k = 0; k < count; k++) {
                Kind kind = set.element();
                if (kind == null) {
                    guards.add(Term.FALSE);
                    kind = Kinds.INT;
                }
                if (kind.equals(Kinds.UNKNOWN)) {
                    throw Nodes.unknown(node, "a set whose elements have no known type");
                }
                String name = groups[group][k].getName().toString();
                List<T> own = create.apply(name, kind);
                terms.addAll(own);
                Translation value = TypedValues.unflat(kind, own.iterator());
                guards.add(set.has(value));
                if (!tuple) {
                    inner = inner.with(groups[group][k], value);
                } else if (!(value instanceof Translation.Tuple parts)
                        || parts.parts().size() != groups[group].length) {
                    throw Nodes.unknown(node, "a tuple pattern whose length differs from that of the set's elements");
                } else {
                    for (int part = 0; part < groups[group].length; part++) {
                        inner = inner.with(groups[group][part], parts.parts().get(part));
                    }
                }
            }
        }
        return new Binding<>(inner, terms, Term.and(guards));
    }

    private Term quantified(boolean forall, OpApplNode node, Environment env) {
        Binding<Variable> bound = bind(node, env, values::variables);
        if (bound.guard.equals(Term.FALSE)) {
            return Term.bool(forall);
        }
        Term body = translator.formula(node.getArgs()[0], bound.env);
        return forall
                ? Term.forall(bound.terms, Term.implies(bound.guard, body))
                : Term.exists(bound.terms, Term.and(bound.guard, body));
    }

    /**
     * The formula that a condition holds for all values of the identifiers that a node binds.
     *
     * @param condition builds the condition from the formula that the identifiers are in their sets, and the
     *     environment that binds them
     */
    Term forEach(OpApplNode node, Environment env, BiFunction<Term, Environment, Term> condition) {
        Binding<Variable> bound = bind(node, env, values::variables);
        return bound.guard.equals(Term.FALSE)
                ? Term.TRUE
                : Term.forall(bound.terms, condition.apply(bound.guard, bound.env));
    }

    /** Translates {@code {x \in S : P}}. If P contains quantifiers, membership gets a symbol of its own. */
    private Translation.Set filtered(OpApplNode node, Environment env) {
        Translation.Set set = set(node.getBdedQuantBounds()[0], env);
        Function<Translation, Term> has =
                value -> Term.and(set.has(value), translator.formula(node.getArgs()[0], with(node, value, env)));
        Kind element = set.element();
        return new Translation.Set(element, set.finite(), value -> {
            Term inside = has.apply(value);
            if (element == null || !Term.hasQuantifier(inside)) {
                return inside;
            }
            return values.of(
                    value,
                    element,
                    variables ->
                            translator.symbolFor("such", has.apply(TypedValues.unflat(element, variables.iterator()))));
        });
    }

    /** Extends an environment by binding a node's only bound identifier to {@code value}. */
    static Environment with(OpApplNode node, Translation value, Environment env) {
        return env.with(onlyIdentifier(node), value);
    }

    private static FormalParamNode onlyIdentifier(OpApplNode node) {
        FormalParamNode[][] groups = node.getBdedQuantSymbolLists();
        if (groups.length != 1 || groups[0].length != 1 || node.isBdedQuantATuple()[0]) {
            throw Nodes.unknown(node, "more than one bound identifier in " + Nodes.notation(Nodes.operator(node)));
        }
        return groups[0][0];
    }

    /** Translates {@code {e : x \in S}}. */
    private Translation.Set mapped(OpApplNode node, Environment env) {
        Binding<Variable> sample = bind(node, env, values::variables);
        Kind kind = values.kind(translator.eval(node.getArgs()[0], sample.env));
        boolean finite = true;
        for (SemanticNode from : node.getBdedQuantBounds()) {
            finite &= set(from, env).finite();
        }
        return new Translation.Set(kind, finite, value -> {
            Binding<Variable> bound = bind(node, env, values::variables);
            return Term.exists(
                    bound.terms,
                    Term.and(values.equal(translator.eval(node.getArgs()[0], bound.env), value), bound.guard));
        });
    }

    private Translation function(OpApplNode node, Environment env) {
        FormalParamNode argument = onlyIdentifier(node);
        Translation.Set set = set(node.getBdedQuantBounds()[0], env);
        return new Mapping(set, value -> translator.eval(node.getArgs()[0], env.with(argument, value)));
    }
}
