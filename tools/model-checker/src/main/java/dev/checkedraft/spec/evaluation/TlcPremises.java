package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.IContextEnumerator;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;

/**
 * Detects vacuous truth: finds the {@link Premise}s of a formula, and records those that a state or step meets. It
 * descends into conjunctions, implications, {@code \A} and the definitions of the formula's own module.
 */
final class TlcPremises {
    private final Tool tool;
    private final Set<Place> met;

    TlcPremises(Tool tool, Set<Place> met) {
        this.tool = tool;
        this.met = met;
    }

    /** The outermost premises that are not met. */
    List<Premise> others(OpDefNode formula, SourceText sources) {
        List<Premise> others = new ArrayList<>();
        for (OpApplNode node : unmet(formula.getBody())) {
            boolean isSet = !Nodes.operator(node).equals("=>");
            List<SemanticNode> parts = isSet ? Nodes.bounds(node) : List.of(node.getArgs()[0]);
            List<String> texts =
                    parts.stream().map(part -> sources.line(Nodes.range(part))).toList();
            others.add(new Premise(Nodes.range(parts.get(0)), String.join(" or ", texts), isSet));
        }
        return others;
    }

    private Set<OpApplNode> unmet(SemanticNode node) {
        Set<OpApplNode> unmet = new LinkedHashSet<>();
        if (hasPremise(node) && !met.contains(Nodes.range(node))) {
            unmet.add((OpApplNode) node);
        } else {
            assertedParts(node).forEach(part -> unmet.addAll(unmet(part)));
        }
        return unmet;
    }

    private static boolean hasPremise(SemanticNode node) {
        return Nodes.operator(node).equals("=>") || Nodes.operator(node).equals("$BoundedForall");
    }

    /**
     * The subformulas that a formula asserts once its premise is met, such as its conjuncts or the Q of P implies Q.
     */
    private List<SemanticNode> assertedParts(SemanticNode node) {
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            boolean isOwn = definition.getLocation().source().equals(tool.getRootName());
            return isOwn && !definition.getInRecursive() ? List.of(definition.getBody()) : List.of();
        } else if (node instanceof LetInNode let) {
            return List.of(let.getBody());
        }
        return switch (Nodes.operator(node)) {
            case "$ConjList", "\\land" -> List.of(Nodes.arguments(node));
            case "[]", "$SquareAct", "$BoundedForall" -> List.of(Nodes.arguments(node)[0]);
            case "=>" -> List.of(Nodes.arguments(node)[1]);
            default -> List.of();
        };
    }

    /** Adds the premises that a state or step meets to {@code met}. Returns whether all premises have now been met. */
    boolean meet(OpDefNode formula, TLCState before, TLCState after) {
        try {
            meet(formula.getBody(), Context.Empty, before, after);
        } catch (RuntimeException | StackOverflowError e) {
            // TLC cannot evaluate the formula here. The check of the formula itself reports that error.
        }
        return unmet(formula.getBody()).isEmpty();
    }

    private void meet(SemanticNode node, Context context, TLCState before, TLCState after) {
        if (unmet(node).isEmpty()) {
            return;
        }
        List<Context> contexts = contexts(node, context, before, after);
        if (hasPremise(node) && !contexts.isEmpty()) {
            met.add(Nodes.range(node));
        }
        for (Context inner : contexts) {
            assertedParts(node).forEach(part -> meet(part, inner, before, after));
        }
    }

    /**
     * The variable bindings under which a formula asserts its {@link #assertedParts}: one per element for a
     * {@code \A}, and none for an implication whose left side is false.
     */
    private List<Context> contexts(SemanticNode node, Context context, TLCState before, TLCState after) {
        OpDefNode definition = Nodes.ownDefinition(node);
        List<Context> contexts = new ArrayList<>();
        if (definition != null) {
            contexts.add(tool.getOpContext(definition, ((OpApplNode) node).getArgs(), context, false));
        } else if (Nodes.operator(node).equals("$BoundedForall")) {
            IContextEnumerator all = tool.contexts((OpApplNode) node, context, before, after, EvalControl.Clear);
            for (Context one = all.nextElement(); one != null; one = all.nextElement()) {
                contexts.add(one);
            }
        } else if (!hasPremise(node) || holds(Nodes.arguments(node)[0], context, before, after)) {
            contexts.add(context);
        }
        return contexts;
    }

    private boolean holds(SemanticNode node, Context context, TLCState before, TLCState after) {
        return tool.eval(node, context, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD)
                        instanceof BoolValue truth
                && truth.val;
    }
}
