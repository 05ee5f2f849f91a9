package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.proof.smt.Kind;
import dev.checkedraft.spec.proof.smt.Kinds;
import dev.checkedraft.spec.proof.smt.Lists;
import dev.checkedraft.spec.proof.smt.NormalForm;
import dev.checkedraft.spec.proof.smt.Term;
import dev.checkedraft.spec.proof.smt.Term.Variable;
import dev.checkedraft.spec.proof.translation.Translation.Scalar;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;

/**
 * Translates CHOOSE, with two axioms: an integer function on a finite, nonempty set attains its maximum, and a nonempty
 * set of natural numbers has a least element. They quantify over all sets and functions, so they cannot be stated in
 * axioms.smt2, and are instantiated here.
 */
final class ChooseExpression {
    /** The term for the least of listed integers doubles in size with each. */
    private static final int MAX_LISTED = 6;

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
     * least natural number of a set, {@code \A y \in S : x <= y}. {@link Extremum} lists other ways to write these.
     */
    Translation translate() {
        Term listed = listedExtremum();
        if (listed != null) {
            return new Scalar(listed, kind);
        }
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
        if (listedExtremum() != null) {
            return Term.TRUE;
        }
        Variable x = translator.symbols.variable("x", kind);
        return valued(exists(x, set.has(new Scalar(x, kind)), condition(x)));
    }

    /** The least or greatest of listed integers, as in {@code Min({a, b})}, without quantifiers; null for any other choice. */
    private @Nullable Term listedExtremum() {
        if (!kind.equals(Kinds.INT)) {
            return null;
        }
        Variable x = translator.symbols.variable("x", kind);
        List<Term> elements = new ArrayList<>();
        for (Term option : Term.operands(set.has(new Scalar(x, kind)), "or")) {
            List<Term> sides = Term.operands(option, "=");
            if (sides.size() != 2
                    || !sides.get(0).equals(x)
                    || sides.get(1).free().contains(x)) {
                return null;
            }
            elements.add(sides.get(1));
        }
        boolean isLeast = isLeast();
        if (elements.size() > MAX_LISTED || (!isLeast && !(isGreatest() && isChosenName(Extremum::greater)))) {
            return null;
        }
        return elements.stream()
                .reduce((a, b) -> Term.ite(isLeast ? Term.atMost(a, b) : Term.atMost(b, a), a, b))
                .orElse(null);
    }

    private Term exists(Variable x, Term inSet, Term holds) {
        Term some = Term.exists(List.of(x), inSet);
        if (kind.equals(Kinds.INT) && isLeast()) {
            return Term.and(some, Term.forall(List.of(x), Term.implies(inSet, Term.atMost(Term.number(0), x))));
        }
        return isGreatest() ? some : Term.exists(List.of(x), Term.and(inSet, holds));
    }

    private boolean isGreatest() {
        return set.finite() && isExtremum(Extremum::greater, Extremum::lesser);
    }

    /** The formula that a value satisfies P. */
    private Term condition(Variable value) {
        return translator.formula(node.getArgs()[0], SetTranslator.with(node, new Scalar(value, kind), env));
    }

    /** Whether P says {@code \A y \in S : x <= y}. */
    private boolean isLeast() {
        return isChosenName(Extremum::lesser) && isExtremum(Extremum::lesser, Extremum::greater);
    }

    /** Whether this side of P's comparison is x itself, and not some {@code f(x)}. */
    private boolean isChosenName(Function<Extremum, SemanticNode> side) {
        Extremum form = Extremum.of(node);
        return form != null && Nodes.isName(side.apply(form), node.getBdedQuantSymbolLists()[0][0]);
    }

    /** Whether P compares {@code f(x)}, on the chosen side, with {@code f(y)} for every y in S, on the other side. */
    private boolean isExtremum(
            Function<Extremum, SemanticNode> chosenSide, Function<Extremum, SemanticNode> otherSide) {
        Extremum form = Extremum.of(node);
        if (form == null) {
            return false;
        }
        Variable x = translator.symbols.variable("x", kind);
        Variable y = translator.symbols.variable("y", kind);
        Environment both = env.with(node.getBdedQuantSymbolLists()[0][0], new Scalar(x, kind))
                .with(form.y(), new Scalar(y, kind));
        Translation.Set others = translator.set(form.others(), both);
        // Among servers, Server \cup {Nil} looks like Server.
        if (!kind.equals(others.element())) {
            return false;
        }
        Term other = others.has(new Scalar(y, kind));
        Term ofX = translator.integer(chosenSide.apply(form), both);
        Term ofY = translator.integer(otherSide.apply(form), both);
        return other.equals(set.has(new Scalar(y, kind)))
                && !other.free().contains(x)
                && !ofX.free().contains(y)
                && Term.substitute(ofX, Map.of(x, y)).equals(ofY);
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
