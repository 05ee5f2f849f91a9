package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;

/**
 * Makes formulas that quantify over Nat checkable by TLC, by replacing Nat with a finite set. It replaces only quantifiers
 * that act as a {@code \A} in all their uses, so a counterexample remains real. See {@link Evaluator#boundQuantifiers}.
 */
public final class TlcBounds {
    /** Whether making a subformula weaker makes the whole formula weaker, stronger, or either. */
    private enum Polarity {
        POSITIVE,
        NEGATIVE,
        MIXED;

        Polarity negated() {
            return this == MIXED ? MIXED : this == POSITIVE ? NEGATIVE : POSITIVE;
        }
    }

    private final Map<Integer, Set<Polarity>> polarities = new HashMap<>();
    private final List<OpApplNode> binders = new ArrayList<>();

    private TlcBounds() {}

    /** Replaces Nat with {@code numbers} in the formulas, in place. Skips the definitions that they share with {@code spec}. */
    public static void replaceNat(List<ExprNode> formulas, List<ExprNode> spec, ExprNode numbers) {
        TlcBounds found = new TlcBounds();
        spec.forEach(part -> found.visit(part, Polarity.MIXED));
        formulas.forEach(formula -> found.visit(formula, Polarity.POSITIVE));
        for (OpApplNode binder : found.binders) {
            Polarity universal =
                    Nodes.operator(binder).equals("$BoundedForall") ? Polarity.POSITIVE : Polarity.NEGATIVE;
            ExprNode[] sets = binder.getBdedQuantBounds();
            for (int k = 0; k < sets.length; k++) {
                if (Nodes.operator(sets[k]).equals("Nat")
                        && Set.of(universal).equals(found.polarities.get(binder.getUid()))) {
                    sets[k] = numbers;
                }
            }
        }
    }

    /** Whether {@link #replaceNat} has put these numbers into a formula. */
    public static boolean isBounded(SemanticNode formula, ExprNode numbers) {
        TlcBounds found = new TlcBounds();
        found.visit(formula, Polarity.POSITIVE);
        return found.binders.stream()
                .flatMap(binder -> Stream.of(binder.getBdedQuantBounds()))
                .anyMatch(numbers::equals);
    }

    private void visit(SemanticNode node, Polarity polarity) {
        if (!polarities.computeIfAbsent(node.getUid(), first -> new HashSet<>()).add(polarity)) {
            return;
        }
        OpDefNode definition = Nodes.mentioned(node);
        if (definition != null) {
            visit(definition.getBody(), polarity);
        }
        switch (node) {
            case LetInNode let -> visit(let.getBody(), polarity);
            case SubstInNode instance -> {
                Stream.of(instance.getSubsts()).forEach(one -> visit(one.getExpr(), Polarity.MIXED));
                visit(instance.getBody(), polarity);
            }
            case OpApplNode application -> visitArguments(application, polarity);
            default -> Nodes.children(node).forEach(child -> visit(child, Polarity.MIXED));
        }
    }

    private void visitArguments(OpApplNode node, Polarity polarity) {
        SemanticNode[] args = node.getArgs();
        switch (Nodes.operator(node)) {
            case "$BoundedForall", "$BoundedExists" -> {
                binders.add(node);
                Nodes.bounds(node).forEach(set -> visit(set, Polarity.MIXED));
                visit(args[0], polarity);
            }
            case "=>" -> {
                visit(args[0], polarity.negated());
                visit(args[1], polarity);
            }
            case "\\lnot" -> visit(args[0], polarity.negated());
            case "$ConjList", "$DisjList", "\\land", "\\lor", "'", "[]", "$SquareAct" ->
                Stream.of(args).forEach(arg -> visit(arg, polarity));
            default -> Nodes.children(node).forEach(child -> visit(child, Polarity.MIXED));
        }
    }
}
