package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.translation.Environment.Lazy;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation.Mapping;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UntranslatableException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;

/**
 * Generates an expression's well-definedness condition: the expression must not depend on a value that TLA+ leaves
 * unspecified. Such values include an entry or slice beyond the end of a sequence, a function applied outside its
 * domain, a missing record field, a CHOOSE without candidates, a CASE without exactly one true arm, and the elements of
 * a log value that is not a configuration. Formulas are read from left to right, so an operand need not be defined
 * where an earlier operand decides the result.
 *
 * <p>This class walks the syntax tree rather than the translated term, because simplification may drop an undefined
 * subexpression.
 */
public final class Definedness {
    /** The operators that have a value for all arguments of their types. */
    private static final Set<String> TOTAL =
            Set.of(("TRUE FALSE \\lnot \\equiv BOOLEAN Nat Int + - * -. < > \\leq \\geq .. DOMAIN Len Append \\o"
                            + " $Tuple $SetEnumerate $RcdConstructor $Pair")
                    .split(" ", -1));

    private final Translator translator;
    private final Set<String> total;
    private final Map<String, Term> ofTotal = new LinkedHashMap<>();

    /** The uses of total operators whose conditions are already in {@link #ofTotal}. */
    private final Set<List<Object>> seen = new HashSet<>();

    /** The conditions that are assumed or already required at the walk's current position. They are not repeated. */
    private Set<Term> known = new HashSet<>();

    /**
     * Creates a generator of well-definedness conditions.
     *
     * @param total the operators that are proved well-defined once, for all arguments, instead of at each use; see
     *     {@link #ofTotal()}
     */
    public Definedness(Translator translator, Set<String> total) {
        this.translator = translator;
        this.total = total;
    }

    /** For each total operator that was used so far, the condition that it is defined for all arguments. */
    public Map<String, Term> ofTotal() {
        return new LinkedHashMap<>(ofTotal);
    }

    /** The condition that an expression is well-defined. */
    public Term ofWhole(SemanticNode node, Environment env) {
        return withNothingKnown(() -> of(node, env));
    }

    /** The condition that the sets over which a quantifier ranges are well-defined. */
    Term ofBounds(OpApplNode node, Environment env) {
        return withNothingKnown(() -> sets(node.getBdedQuantBounds(), env));
    }

    private Term withNothingKnown(Supplier<Term> condition) {
        return within(new HashSet<>(), condition);
    }

    /**
     * The formula that {@code premise} implies {@code condition}. The condition is generated with the premise's
     * conjuncts marked as known.
     */
    private Term given(Term premise, Supplier<Term> condition) {
        Set<Term> more = new HashSet<>(known);
        more.addAll(Term.operands(premise, "and"));
        return Term.implies(premise, within(more, condition));
    }

    private Term within(Set<Term> inner, Supplier<Term> condition) {
        Set<Term> outer = known;
        known = inner;
        try {
            return condition.get();
        } finally {
            known = outer;
        }
    }

    /** Drops a condition's conjuncts that are already {@link #known}, and marks the others as known. */
    private Term demanded(Term condition) {
        return Term.and(
                Term.operands(condition, "and").stream().filter(known::add).toList());
    }

    private Term of(SemanticNode node, Environment env) {
        if (node instanceof LetInNode let) {
            return of(let.getBody(), Environment.let(let, env));
        } else if (node instanceof SubstInNode instance) {
            return of(instance.getBody(), Environment.substituted(instance, env));
        } else if (!(node instanceof OpApplNode)) {
            // A number, a string or an @ is always defined.
            return Term.TRUE;
        }
        try {
            return application((OpApplNode) node, env);
        } catch (UntranslatableException e) {
            throw e.at(Nodes.place(node));
        }
    }

    private Term application(OpApplNode node, Environment env) {
        Object bound = env.find(node.getOperator());
        if (bound instanceof Lazy lazy) {
            return of(
                    lazy.node, Environment.parameters(lazy.parameters, node.getArgs(), lazy.env.at(env.moment()), env));
        } else if (bound != null || !(node.getOperator() instanceof OpDefNode)) {
            // A bound name, a variable or a constant is always defined.
            return Term.TRUE;
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition == null) {
            return builtIn(node, env);
        }
        if (definition.getInRecursive()) {
            throw Nodes.unknown(node, "the recursive operator " + Nodes.operator(node));
        }
        boolean isTotal = total.contains(Nodes.operator(node))
                && definition.getLevel() <= LevelConstants.VariableLevel
                && env.substitutions() != null;
        return isTotal
                ? total(definition, node.getArgs(), env)
                : of(definition.getBody(), Environment.parameters(definition.getParams(), node.getArgs(), env, env));
    }

    private Term total(OpDefNode definition, SemanticNode[] args, Environment env) {
        List<Variable> parameters = new ArrayList<>();
        List<Kind> kinds = new ArrayList<>();
        Environment inner = env;
        for (SymbolNode parameter : definition.getParams()) {
            Translation argument = translator.eval(args[parameters.size()], env);
            Kind kind = translator.values.kind(argument);
            // Called only to reject a record that has the type's field names, but values of other types.
            translator.values.term(argument, kind);
            kinds.add(kind);
            Variable variable = translator.symbols.variable(parameter.getName().toString(), kind);
            parameters.add(variable);
            inner = inner.with(parameter, new Scalar(variable, kind));
        }
        if (seen.add(List.of(definition.getUid(), String.valueOf(env.substitutions()), kinds, env.moment()))) {
            Term condition = Term.forall(parameters, ofWhole(definition.getBody(), inner));
            ofTotal.merge(definition.getName().toString(), condition, (a, b) -> Term.and(a, b));
        }
        return all(args, env);
    }

    private Term builtIn(OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        return switch (Nodes.operator(node)) {
            case "$ConjList", "\\land", "=>" -> inOrder(List.of(args), true, env);
            case "$DisjList", "\\lor" -> inOrder(List.of(args), false, env);
            case "'" -> of(args[0], env.at(Moment.AFTER));
            case "UNCHANGED" -> inBothStates(args[0], env);
            case "$SquareAct" -> Term.and(of(args[0], env), inBothStates(args[1], env));
            case "$IfThenElse" -> ifThenElse(node, env);
            case "$Case" -> cases(node, env);
            case "$RcdSelect" -> Term.and(of(args[0], env), demanded(hasField(translator.eval(args[0], env), args[1])));
            case "$FcnApply" ->
                Term.and(
                        all(args, env),
                        demanded(isInDomain(translator.eval(args[0], env), translator.eval(args[1], env))));
            case "$Except" -> except(args, env);
            case "$BoundedForall", "$BoundedExists", "$SubsetOf", "$SetOfAll", "$FcnConstructor" -> forEach(node, env);
            case "$BoundedChoose" -> Term.and(forEach(node, env), hasCandidate(node, env));
            case "=", "/=", "#" -> Term.and(like(args[0], args[1], env), like(args[1], args[0], env));
            case "\\in", "\\notin" -> element(args, env);
            case "\\subseteq" -> subset(args, env);
            case "\\union", "\\cup", "\\intersect", "\\cap", "\\", "SUBSET", "$SetOfFcns", "$CartesianProd" ->
                sets(args, env);
            case "Cardinality", "IsFiniteSet", "Seq" -> sets(args, env);
            case "$SetOfRcds" -> sets(Nodes.fields(node).values().toArray(SemanticNode[]::new), env);
            case "SubSeq" -> Term.and(all(args, env), demanded(isSlice(args, env)));
            case "\\div", "%" ->
                Term.and(all(args, env), Term.atMost(Term.number(1), translator.integer(args[1], env)));
            default -> {
                if (!TOTAL.contains(Nodes.operator(node))) {
                    throw Nodes.unknown(node, Nodes.notation(Nodes.operator(node)));
                }
                yield all(args, env);
            }
        };
    }

    private Term all(SemanticNode[] nodes, Environment env) {
        return Term.and(Stream.of(nodes).map(node -> of(node, env)).toList());
    }

    private Term inBothStates(SemanticNode node, Environment env) {
        return Term.and(of(node, env.at(Moment.BEFORE)), of(node, env.at(Moment.AFTER)));
    }

    // --------------------------------------------------------------------------------------------------------- logic

    /**
     * The condition for a short-circuiting operator: each operand is well-defined if all earlier operands equal
     * {@code continuesOn}.
     */
    private Term inOrder(List<SemanticNode> parts, boolean continuesOn, Environment env) {
        Term first = of(parts.get(0), env);
        if (parts.size() == 1) {
            return first;
        }
        Term holds = translator.formula(parts.get(0), env);
        return Term.and(
                first,
                given(
                        continuesOn ? holds : Term.not(holds),
                        () -> inOrder(parts.subList(1, parts.size()), continuesOn, env)));
    }

    private Term ifThenElse(OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        Term condition = translator.formula(args[0], env);
        return Term.and(
                of(args[0], env),
                given(condition, () -> like(args[1], args[2], env)),
                given(Term.not(condition), () -> like(args[2], args[1], env)));
    }

    private Term cases(OpApplNode node, Environment env) {
        List<Term> defined = new ArrayList<>();
        List<Term> guards = new ArrayList<>();
        for (SemanticNode pair : node.getArgs()) {
            SemanticNode[] arm = Nodes.arguments(pair);
            Term isFirst = Term.not(Term.or(guards));
            Term guard = Nodes.isOther(arm[0]) ? isFirst : translator.formula(arm[0], env);
            if (!Nodes.isOther(arm[0])) {
                defined.add(Term.and(of(arm[0], env), Term.implies(guard, isFirst)));
            }
            defined.add(given(guard, () -> like(arm[1], node, env)));
            guards.add(Nodes.isOther(arm[0]) ? Term.TRUE : guard);
        }
        return Term.and(Term.and(defined), Term.or(guards));
    }

    /**
     * The condition for a construct that binds names. Its sets must be well-defined, and so must its body for every
     * element, since elements have no evaluation order.
     */
    private Term forEach(OpApplNode node, Environment env) {
        return Term.and(
                sets(node.getBdedQuantBounds(), env),
                new SetTranslator(translator)
                        .forEach(node, env, (inSets, inner) -> given(inSets, () -> of(node.getArgs()[0], inner))));
    }

    private Term hasCandidate(OpApplNode node, Environment env) {
        ChooseExpression choice = new ChooseExpression(translator, node, env);
        // The condition gets fresh variables each time, so detect repeats by the chosen value. No TLA+ name can clash
        // with "new.chosen".
        Term chosen = Term.apply("new.chosen", Term.BOOL, ((Scalar) choice.translate()).term());
        return known.add(chosen) ? choice.hasCandidate() : Term.TRUE;
    }

    // ---------------------------------------------------------------------------------------- functions and records

    private Term hasField(Translation record, SemanticNode name) {
        String field = ((StringNode) name).getRep().toString();
        // Called only to reject a field that no record of this type has.
        translator.values.field(record, field);
        if (!(record instanceof Scalar scalar && scalar.kind() instanceof Kind.Rec union)) {
            return Term.TRUE;
        }
        List<Set<String>> having = union.variants().stream()
                .filter(variant -> variant.contains(field))
                .toList();
        return having.size() == union.variants().size()
                ? Term.TRUE
                : Term.or(having.stream()
                        .map(variant -> translator.symbols.is(Kinds.variant(variant), scalar.term()))
                        .toList());
    }

    private Term isInDomain(Translation function, Translation argument) {
        if (function instanceof Scalar sequence && sequence.kind() instanceof Kind.Seq kind) {
            Term index = translator.values.term(argument, Kinds.INT);
            return Term.between(Term.number(1), index, TypedValues.length(sequence.term(), kind));
        } else if (function instanceof Mapping mapping) {
            return mapping.domain().has(argument);
        }
        // Called only to reject anything but a tuple with a constant index in range.
        translator.at(function, argument);
        return Term.TRUE;
    }

    private Term isSlice(SemanticNode[] args, Environment env) {
        Translation sequence = translator.eval(args[0], env);
        Term from = translator.integer(args[1], env);
        Term to = translator.integer(args[2], env);
        return Term.implies(
                Term.atMost(from, to),
                Term.and(
                        isInDomain(sequence, Translation.integer(from)),
                        isInDomain(sequence, Translation.integer(to))));
    }

    private Term except(SemanticNode[] args, Environment env) {
        List<Term> defined = new ArrayList<>(List.of(of(args[0], env)));
        Translation function = translator.eval(args[0], env);
        for (int k = 1; k < args.length; k++) {
            SemanticNode[] pair = Nodes.arguments(args[k]);
            // An EXCEPT outside the function's domain changes nothing, so the new value need not be defined there.
            Term applies = Term.TRUE;
            Translation old = function;
            for (SemanticNode step : Nodes.arguments(pair[0])) {
                defined.add(of(step, env));
                if (old instanceof Mapping mapping) {
                    Translation index = translator.eval(step, env);
                    applies = Term.and(applies, mapping.domain().has(index));
                    old = mapping.at(index);
                } else {
                    old = translator.values.field(
                            old, ((StringNode) step).getRep().toString());
                }
            }
            Translation replaced = old;
            defined.add(given(applies, () -> like(pair[1], replaced, env.withAt(replaced))));
            function = new ExceptExpression(translator).changed(function, args[k], env);
        }
        return Term.and(defined);
    }

    // --------------------------------------------------------------------------- values that are used as sets of
    // voters

    private Term sets(SemanticNode[] nodes, Environment env) {
        return Term.and(Stream.of(nodes).map(node -> set(node, env)).toList());
    }

    private Term set(SemanticNode node, Environment env) {
        return Term.and(of(node, env), demanded(TypedValues.isSet(translator.eval(node, env))));
    }

    /**
     * The condition that {@code node} is well-defined and, if {@code other} is a set, that {@code node} is a set too.
     */
    private Term like(SemanticNode node, SemanticNode other, Environment env) {
        return like(node, translator.eval(other, env), env);
    }

    private Term like(SemanticNode node, Translation other, Environment env) {
        return other instanceof Translation.Set ? set(node, env) : of(node, env);
    }

    private Term element(SemanticNode[] args, Environment env) {
        boolean isSet = translator.set(args[1], env).element() instanceof Kind.SetOf;
        return Term.and(isSet ? set(args[0], env) : of(args[0], env), set(args[1], env));
    }

    private Term subset(SemanticNode[] args, Environment env) {
        Translation.Set part = translator.set(args[0], env);
        boolean takesValuesForSets = Kinds.VALUE.equals(part.element())
                && translator.set(args[1], env).element() instanceof Kind.SetOf;
        Term areSets = takesValuesForSets
                ? translator.values.all("x", Kinds.VALUE, x -> Term.implies(part.has(x), TypedValues.isSet(x)))
                : Term.TRUE;
        return Term.and(sets(args, env), areSets);
    }
}
