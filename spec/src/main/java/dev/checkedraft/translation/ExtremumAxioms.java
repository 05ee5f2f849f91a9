package dev.checkedraft.translation;

import dev.checkedraft.smt.Kind;
import dev.checkedraft.smt.Kinds;
import dev.checkedraft.smt.Term;
import dev.checkedraft.smt.Term.Variable;
import dev.checkedraft.syntax.Nodes;
import dev.checkedraft.translation.Translation.Scalar;
import java.util.List;
import java.util.Map;
import tla2sany.semantic.OpApplNode;

/**
 * The axioms that an integer function on a finite, nonempty set attains its maximum, and that a nonempty set of natural
 * numbers has a least element. They quantify over all sets and functions, so they cannot be stated in axioms.smt2, and
 * are instantiated here.
 */
final class ExtremumAxioms {
    private ExtremumAxioms() {}

    /** Whether a choice has the form {@code CHOOSE x \in S : \A y \in S : f(x) >= f(y)}. */
    static boolean isGreatest(Translator translator, OpApplNode choice, Environment env, Translation.Set set) {
        return is(translator, choice, env, set, List.of(">=", "\\geq"));
    }

    /** Whether a choice has the form {@code CHOOSE x \in S : \A y \in S : x <= y}. */
    @SuppressWarnings("ReferenceEquality") // a symbol is one object in SANY's tree
    static boolean isLeast(Translator translator, OpApplNode choice, Environment env, Translation.Set set) {
        return Kinds.INT.equals(set.element())
                && is(translator, choice, env, set, List.of("<=", "\\leq", "=<"))
                && Nodes.arguments(Nodes.arguments(choice.getArgs()[0])[0])[0] instanceof OpApplNode first
                && first.getOperator() == choice.getBdedQuantSymbolLists()[0][0];
    }

    private static boolean is(
            Translator translator, OpApplNode choice, Environment env, Translation.Set set, List<String> comparisons) {
        Kind kind = set.element();
        if (kind == null
                || !(choice.getArgs()[0] instanceof OpApplNode all)
                || !all.getOperator().getName().equals("$BoundedForall")
                || all.getBdedQuantSymbolLists().length != 1
                || all.getBdedQuantSymbolLists()[0].length != 1
                || !(all.getArgs()[0] instanceof OpApplNode comparison)
                || !comparisons.contains(Nodes.operator(comparison))) {
            return false;
        }
        Variable x = translator.symbols.variable("x", kind);
        Variable y = translator.symbols.variable("y", kind);
        Environment both = env.with(choice.getBdedQuantSymbolLists()[0][0], new Scalar(x, kind))
                .with(all.getBdedQuantSymbolLists()[0][0], new Scalar(y, kind));
        Term other = translator.set(all.getBdedQuantBounds()[0], both).has(new Scalar(y, kind));
        Term left = translator.integer(comparison.getArgs()[0], both);
        Term right = translator.integer(comparison.getArgs()[1], both);
        return other.equals(set.has(new Scalar(y, kind)))
                && !other.free().contains(x)
                && !left.free().contains(y)
                && Term.substitute(left, Map.of(x, y)).equals(right);
    }
}
