package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Apply;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.translation.Environment.Moment;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;

/**
 * A translator with one injected bug, for checking that the translation's tests notice it. {@code fault} names the bug:
 * a key of {@link #SWAPPED}, or an element of {@link #OWN}.
 */
final class FaultyTranslator extends Translator {
    /** The faults that translate one operator as another: each key gets its value's translation. */
    static final Map<String, String> SWAPPED = Map.ofEntries(
            Map.entry("\\union", "\\intersect"),
            Map.entry("\\", "\\union"),
            Map.entry("\\in", "\\notin"),
            Map.entry("\\lor", "\\land"),
            Map.entry("$DisjList", "$ConjList"),
            Map.entry("=>", "\\equiv"),
            Map.entry("/=", "="),
            Map.entry("$BoundedForall", "$BoundedExists"),
            Map.entry("$BoundedExists", "$BoundedForall"),
            Map.entry("\\leq", "<"),
            Map.entry(">", "\\geq"),
            Map.entry("+", "-"),
            Map.entry("*", "+"));

    /** The faults that are not a swap of operators. Each is implemented separately below. */
    static final List<String> OWN = List.of(
            "EXCEPT",
            "@",
            "CASE",
            "LET",
            "CHOOSE",
            "SubSeq",
            "Cardinality",
            "IF",
            "field",
            "prime",
            "UNCHANGED",
            "DOMAIN",
            "..",
            "Append",
            "\\o",
            "Len",
            "filter",
            "function",
            "[record]",
            "Nat",
            "at");

    private final String fault;

    FaultyTranslator(Kinds kinds, Map<String, Translation> constants, Set<String> named, String fault) {
        super(kinds, constants, named);
        this.fault = fault;
    }

    @Override
    public Translation eval(SemanticNode node, Environment env) {
        // The fault: a LET reads the current state, even under a prime.
        return fault.equals("LET") && node instanceof LetInNode
                ? super.eval(node, env.at(Moment.BEFORE))
                : super.eval(node, env);
    }

    @Override
    public Translation at(Translation function, Translation argument) {
        return fault.equals("at") && function instanceof Scalar && argument instanceof Scalar index
                ? super.at(function, Translation.integer(plus(index.term(), 1)))
                : super.at(function, argument);
    }

    private static Term plus(Term term, int number) {
        return Term.apply("+", Term.INT, term, Term.number(number));
    }

    @Override
    protected Translation builtIn(String name, OpApplNode node, Environment env) {
        SemanticNode[] args = node.getArgs();
        if (SWAPPED.containsKey(fault)) {
            return super.builtIn(fault.equals(name) ? String.valueOf(SWAPPED.get(name)) : name, node, env);
        }
        return switch (fault + " " + name) {
            case "EXCEPT $Except" -> eval(args[0], env);
            // The fault: an EXCEPT reads the current state, even under a prime.
            case "@ $Except" -> super.builtIn(name, node, env.at(Moment.BEFORE));
            case "CASE $Case" -> eval(((OpApplNode) args[args.length - 1]).getArgs()[1], env);
            case "CHOOSE $BoundedChoose" -> any(node, env);
            case "IF $IfThenElse" ->
                values.ite(symbolFor("IF", formula(args[0], env)), eval(args[2], env), eval(args[1], env));
            case "field $RcdSelect" -> {
                String field = ((StringNode) args[1]).getRep().toString();
                yield values.field(eval(args[0], env), field.equals("from") ? "to" : field);
            }
            case "prime '" -> eval(args[0], env.at(Moment.BEFORE));
            case "UNCHANGED UNCHANGED" -> Translation.bool(Term.TRUE);
            case "DOMAIN DOMAIN" ->
                super.builtIn(name, node, env) instanceof Translation.Set set && set.interval() != null
                        ? withoutLast(set)
                        : super.builtIn(name, node, env);
            case "filter $SubsetOf" -> set(node.getBdedQuantBounds()[0], env);
            case "function $FcnConstructor" ->
                super.builtIn(name, node, env) instanceof Translation.Mapping mapping
                                && mapping.domain().interval() != null
                        ? new Translation.Mapping(
                                mapping.domain(),
                                value -> mapping.at(Translation.integer(plus(((Scalar) value).term(), 1))))
                        : super.builtIn(name, node, env);
            case "[record] $RcdConstructor" ->
                super.builtIn(name, node, env) instanceof Translation.Rec record ? swapped(record) : null;
            default -> super.builtIn(name, node, env);
        };
    }

    /** An interval without its greatest element. */
    private static Translation.Set withoutLast(Translation.Set set) {
        return new Translation.Set(
                set.element(),
                true,
                value -> Term.and(set.has(value), set.has(Translation.integer(plus(((Scalar) value).term(), 1)))),
                set.interval(),
                Term.TRUE);
    }

    private static Translation.Rec swapped(Translation.Rec record) {
        if (!record.fields().containsKey("from")) {
            return record;
        }
        Map<String, Translation> fields = new LinkedHashMap<>(record.fields());
        fields.put("from", record.fields().get("to"));
        fields.put("to", record.fields().get("from"));
        return new Translation.Rec(fields);
    }

    /** A faulty CHOOSE, whose result is unconstrained: it need not satisfy the condition, or even be in the set. */
    private Translation any(OpApplNode node, Environment env) {
        Translation.Set set = set(node.getBdedQuantBounds()[0], env);
        Kind kind = set.element();
        Variable x = symbols.variable("x", kind);
        Term inside = Term.and(set.has(new Scalar(x, kind)), Term.equal(x, x));
        List<Variable> free = new ArrayList<>(inside.free());
        free.remove(x);
        Term key = new Term.Quantified(true, List.of(x), inside, List.of());
        return new Scalar(symbols.named("CHOOSE", free, kind.sort(), key, symbol -> Term.TRUE), kind);
    }

    @Override
    protected Translation standard(String name, OpApplNode node, Environment env) {
        if (SWAPPED.containsKey(fault)) {
            return super.standard(fault.equals(name) ? String.valueOf(SWAPPED.get(name)) : name, node, env);
        }
        Translation meaning = super.standard(name, node, env);
        if (!fault.equals(name)) {
            return meaning;
        }
        if (name.equals("..")) {
            Translation.Set set = (Translation.Set) meaning;
            return withoutLast(set);
        }
        if (name.equals("Nat")) {
            return new Translation.Set(Kinds.INT, false, value -> Term.TRUE);
        }
        Scalar scalar = (Scalar) meaning;
        Apply apply = (Apply) scalar.term();
        return switch (name) {
            case "SubSeq" ->
                new Scalar(
                        new Apply(
                                apply.function(),
                                List.of(apply.argument(0), apply.argument(1), plus(apply.argument(2), -1)),
                                apply.sort()),
                        scalar.kind());
            case "Append" -> new Scalar(apply.argument(0), scalar.kind());
            case "\\o" ->
                new Scalar(
                        new Apply(apply.function(), List.of(apply.argument(1), apply.argument(0)), apply.sort()),
                        scalar.kind());
            default -> Translation.integer(plus(apply, 1));
        };
    }
}
