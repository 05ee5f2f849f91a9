package dev.checkedraft.translation;

import dev.checkedraft.smt.Kind;
import dev.checkedraft.smt.Lists;
import dev.checkedraft.smt.NormalForm;
import dev.checkedraft.smt.Term;
import dev.checkedraft.smt.Term.Variable;
import dev.checkedraft.syntax.Nodes;
import dev.checkedraft.translation.Translation.Scalar;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;

/** Translates CHOOSE. */
final class ChooseExpression {
    private final Translator translator;

    ChooseExpression(Translator translator) {
        this.translator = translator;
    }

    /**
     * Translates {@code CHOOSE x \in S : P} to a new symbol, which satisfies P if any element does. That one exists is
     * also known if the greatest element of a finite, nonempty set is chosen, {@code \A y \in S : f(x) >= f(y)}, or the
     * least natural number of a set, {@code \A y \in S : x <= y}.
     */
    Translation of(OpApplNode node, Environment env) {
        Translation.Set set = translator.set(node.getBdedQuantBounds()[0], env);
        Kind kind = set.element();
        if (kind == null || !kind.isTerm()) {
            throw Nodes.unknown(node, "a choice from " + kind);
        }
        BiFunction<SemanticNode, Term, Term> body =
                (formula, value) -> translator.formula(formula, SetTranslator.with(node, new Scalar(value, kind), env));
        Variable x = translator.symbols.variable("x", kind);
        Term satisfied = Term.and(set.has(new Scalar(x, kind)), body.apply(node.getArgs()[0], x));
        boolean greatest = set.finite() && ExtremumAxioms.isGreatest(translator, node, env, set);
        Term key = Term.forall(List.of(x), satisfied);
        boolean least = ExtremumAxioms.isLeast(translator, node, env, set);
        Term inSet = set.has(new Scalar(x, kind));
        Term some = Term.exists(List.of(x), inSet);
        Term candidates = least
                ? Term.and(some, Term.forall(List.of(x), Term.implies(inSet, Term.atMost(Term.number(0), x))))
                : some;
        Term exists = greatest || least ? candidates : Term.exists(List.of(x), satisfied);
        Function<Term, Term> definition = symbol -> greatest
                ? Term.and(Term.implies(some, set.has(new Scalar(symbol, kind))), body.apply(node.getArgs()[0], symbol))
                : Term.implies(exists, Term.substitute(satisfied, Map.of(x, symbol)));
        List<Variable> free = Lists.without(satisfied.free(), x);
        Term.Apply name = translator.symbols.named("CHOOSE", free, kind.sort(), key, definition);
        translator.symbols.choice(name.function(), valued(exists));
        return new Scalar(name, kind);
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
