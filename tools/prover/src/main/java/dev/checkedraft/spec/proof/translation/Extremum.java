package dev.checkedraft.spec.proof.translation;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;

/**
 * The condition of {@code CHOOSE x \in S : P}, rewritten as {@code \A y \in others : lesser <= greater}. {@link
 * ChooseExpression} decides from this form whether the choice is a maximum or a minimum.
 *
 * <p>P may have its operands in either order, may be negated, as in {@code ~\E y \in S : y > x}, and may leave out x,
 * as in {@code \A y \in S \ {x} : y < x} or {@code \A y \in S : y = x \/ y < x}.
 */
record Extremum(SymbolNode y, SemanticNode others, SemanticNode lesser, SemanticNode greater) {
    private static final Set<String> NOT = Set.of("\\lnot", "\\neg");

    /** Reads the condition of a CHOOSE; null if it has none of these forms. */
    static @Nullable Extremum of(OpApplNode choose) {
        SemanticNode condition = choose.getArgs()[0];
        boolean isNegated = NOT.contains(Nodes.operator(condition));
        if (!((isNegated ? Nodes.arguments(condition)[0] : condition) instanceof OpApplNode quantifier)
                || !Nodes.operator(quantifier).equals(isNegated ? "$BoundedExists" : "$BoundedForall")
                || quantifier.getBdedQuantSymbolLists().length != 1
                || quantifier.getBdedQuantSymbolLists()[0].length != 1) {
            return null;
        }
        SymbolNode x = choose.getBdedQuantSymbolLists()[0][0];
        SymbolNode y = quantifier.getBdedQuantSymbolLists()[0][0];
        SemanticNode set = quantifier.getBdedQuantBounds()[0];
        boolean removesX = Nodes.operator(set).equals("\\")
                && Nodes.operator(Nodes.arguments(set)[1]).equals("$SetEnumerate")
                && areNames(Nodes.children(Nodes.arguments(set)[1]), x);
        return new Reader(x, y, removesX ? Nodes.arguments(set)[0] : set)
                .read(quantifier.getArgs()[0], isNegated, removesX);
    }

    /** Whether the nodes are exactly these names, in any order. */
    private static boolean areNames(List<SemanticNode> nodes, SymbolNode... names) {
        List<SymbolNode> used = nodes.stream()
                .filter(OpApplNode.class::isInstance)
                .map(node -> ((OpApplNode) node).getOperator())
                .toList();
        return nodes.size() == names.length && used.containsAll(List.of(names));
    }

    private record Reader(SymbolNode x, SymbolNode y, SemanticNode others) {
        /** @param skipsX whether the formula only has to hold if y is not x */
        @Nullable
        Extremum read(SemanticNode formula, boolean isNegated, boolean skipsX) {
            String operator = Nodes.operator(formula);
            List<SemanticNode> parts = Nodes.children(formula);
            if (NOT.contains(operator)) {
                return read(parts.get(0), !isNegated, skipsX);
            } else if (parts.size() != 2) {
                return null;
            }
            boolean isOr = isNegated ? Nodes.isConjunction(formula) : Nodes.isDisjunction(formula);
            if ((isOr && saysSame(parts.get(0), isNegated))
                    || (operator.equals("=>") && !isNegated && saysSame(parts.get(0), true))) {
                return read(parts.get(1), isNegated, true);
            } else if (isOr && saysSame(parts.get(1), isNegated)) {
                return read(parts.get(0), isNegated, true);
            }
            boolean isAscending = Set.of("<", "<=", "\\leq", "=<").contains(operator);
            boolean isStandardOrder = (isAscending || Set.of(">", ">=", "\\geq").contains(operator))
                    && Nodes.definition(formula) != null
                    && Nodes.ownDefinition(formula) == null;
            // f(y) < f(x) has no solution if two elements share the maximum, but different numbers never tie.
            boolean isStrict = Set.of("<", ">").contains(operator) != isNegated;
            if (!isStandardOrder || (isStrict && !(skipsX && areNames(parts, x, y)))) {
                return null;
            }
            int lesser = isAscending != isNegated ? 0 : 1;
            return new Extremum(y, others, parts.get(lesser), parts.get(1 - lesser));
        }

        /** Whether a formula, or its negation, is {@code x = y}. */
        private boolean saysSame(SemanticNode formula, boolean isNegated) {
            return (isNegated ? Set.of("/=", "#") : Set.of("=")).contains(Nodes.operator(formula))
                    && areNames(Nodes.children(formula), x, y);
        }
    }
}
