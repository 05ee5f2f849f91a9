package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.NormalForm;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tla2sany.semantic.OpApplNode;

/**
 * Translates CHOOSE, with two axioms: an integer function on a finite, nonempty set attains its maximum, and a nonempty
 * set of natural numbers has a least element. They quantify over all sets and functions, so they cannot be stated in
 * axioms.smt2, and are instantiated here.
 */
final class ChooseExpression {
    private final Translator translator;
    private final OpApplNode node;
    private final Environment env;
    private final Translation.Set set;
    private final Kind kind;

    ChooseExpression(Translator translator, OpApplNode node, Environment env) {
        this.translator = translator;
        this.node = node;
        this.env = env;
        this.set = translator.set(node.getBdedQuantBounds()[0], env);
        Kind element = set.element();
        if (element == null || !element.isTerm()) {
            throw Nodes.unknown(node, "a choice from " + (element == null ? "the empty set" : "a set of " + element));
        }
        this.kind = element;
    }

    /**
     * Translates {@code CHOOSE x \in S : P} to a new symbol, which satisfies P if any element does. That one exists is
     * also known if the greatest element of a finite, nonempty set is chosen, {@code \A y \in S : f(x) >= f(y)}, or the
     * least natural number of a set, {@code \A y \in S : x <= y}.
     */
    Translation translate() {
        Variable x = translator.symbols.variable("x", kind);
        Term inSet = set.has(new Scalar(x, kind));
        Term holds = condition(x);
        Term satisfied = Term.and(inSet, holds);
        // Not Term.forall, which leaves out an x that P does not mention: P(x) and \A y : P(y) would be one choice.
        Term key = new Term.Quantified(true, List.of(x), satisfied, List.of());
        // The symbol is substituted, since translating an undefined P again for it could give another value.
        Function<Term, Term> definition = symbol -> isGreatest()
                ? Term.substitute(Term.and(Term.implies(exists(x, inSet, holds), inSet), holds), Map.of(x, symbol))
                : Term.implies(exists(x, inSet, holds), Term.substitute(satisfied, Map.of(x, symbol)));
        List<Variable> free = Lists.without(satisfied.free(), x);
        return new Scalar(translator.symbols.named("CHOOSE", free, kind.sort(), key, definition), kind);
    }

    /** The condition that some element satisfies P. */
    Term hasCandidate() {
        Variable x = translator.symbols.variable("x", kind);
        return valued(exists(x, set.has(new Scalar(x, kind)), condition(x)));
    }

    private Term exists(Variable x, Term inSet, Term holds) {
        Term some = Term.exists(List.of(x), inSet);
        if (kind.equals(Kinds.INT) && isLeast()) {
            return Term.and(some, Term.forall(List.of(x), Term.implies(inSet, Term.atMost(Term.number(0), x))));
        }
        return isGreatest() ? some : Term.exists(List.of(x), Term.and(inSet, holds));
    }

    private boolean isGreatest() {
        return set.finite() && isExtremum(List.of(">=", "\\geq"));
    }

    /** The formula that a value satisfies P. */
    private Term condition(Variable value) {
        return translator.formula(node.getArgs()[0], SetTranslator.with(node, new Scalar(value, kind), env));
    }

    /** Whether P has the form {@code \A y \in S : x <= y}. */
    @SuppressWarnings("ReferenceEquality") // a symbol is one object in SANY's tree
    private boolean isLeast() {
        return isExtremum(List.of("<=", "\\leq", "=<"))
                && Nodes.arguments(Nodes.arguments(node.getArgs()[0])[0])[0] instanceof OpApplNode first
                && first.getOperator() == node.getBdedQuantSymbolLists()[0][0];
    }

    /** Whether P has the form {@code \A y \in S : f(x) R f(y)}, where R is one of these comparisons. */
    private boolean isExtremum(List<String> comparisons) {
        if (!(node.getArgs()[0] instanceof OpApplNode all)
                || !Nodes.operator(all).equals("$BoundedForall")
                || all.getBdedQuantSymbolLists().length != 1
                || all.getBdedQuantSymbolLists()[0].length != 1
                || !(all.getArgs()[0] instanceof OpApplNode comparison)
                || !comparisons.contains(Nodes.operator(comparison))
                || Nodes.definition(comparison) == null
                || Nodes.ownDefinition(comparison) != null) {
            return false;
        }
        Variable x = translator.symbols.variable("x", kind);
        Variable y = translator.symbols.variable("y", kind);
        Environment both = env.with(node.getBdedQuantSymbolLists()[0][0], new Scalar(x, kind))
                .with(all.getBdedQuantSymbolLists()[0][0], new Scalar(y, kind));
        Translation.Set others = translator.set(all.getBdedQuantBounds()[0], both);
        // Among servers, Server \cup {Nil} looks like Server.
        if (!kind.equals(others.element())) {
            return false;
        }
        Term other = others.has(new Scalar(y, kind));
        Term left = translator.integer(comparison.getArgs()[0], both);
        Term right = translator.integer(comparison.getArgs()[1], both);
        return other.equals(set.has(new Scalar(y, kind)))
                && !other.free().contains(x)
                && !left.free().contains(y)
                && Term.substitute(left, Map.of(x, y)).equals(right);
    }

    /**
     * The same formula, with the values of which a set says that they are in it: that some x in {0} \cup S is at most n
     * is so if 0 is. The solver has no other way to think of 0.
     */
    private static Term valued(Term formula) {
        if (formula instanceof Term.Quantified quantified && !quantified.forall()) {
            Term negated = Term.and(NormalForm.clauses(Term.not(quantified)));
            return NormalForm.negationNormal(negated, false);
        }
        return formula instanceof Term.Apply and && and.is("and")
                ? Term.and(
                        and.arguments().stream().map(ChooseExpression::valued).toList())
                : formula;
    }
}
