package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.Subformulas;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;

/**
 * Rules out quickly that a state formula is false, for a search that tries many states. TLC evaluates the body of
 * {@code \A a, b \in messages} for every pair. This class binds one variable at a time, and backtracks as soon as the parts
 * that have all their variables decide the body.
 *
 * <p>The skipped parts may be undefined, so a formula that passes this screen is not known to hold.
 */
final class TlcScreen {
    /** A variable of a quantifier, and the expression for its set. */
    private record Bound(FormalParamNode name, SemanticNode set) {}

    private final Tool tool;

    /** For the ID of a node, the IDs of the bound variables and parameters that occur in it. */
    private final Map<Integer, Set<Integer>> names = new HashMap<>();

    private TLCState state = TLCState.Empty;

    TlcScreen(Tool tool) {
        this.tool = tool;
    }

    /** Whether the formula may be false in a state. It also may if an evaluation fails. */
    boolean mayFail(SemanticNode formula, TLCState in) {
        state = in;
        return mayBe(false, formula, Context.Empty, Set.of());
    }

    /** Whether a formula may have this truth value, for some values of the {@code unbound} variables. */
    private boolean mayBe(boolean truth, SemanticNode node, Context context, Set<Integer> unbound) {
        String operator = Nodes.operator(node);
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && definition.getArity() == 0 && !definition.getInRecursive()) {
            return mayBe(truth, definition.getBody(), context, unbound);
        } else if (Nodes.isConjunction(node) || Nodes.isDisjunction(node)) {
            Stream<SemanticNode> parts = Stream.of(Nodes.arguments(node));
            return Nodes.isConjunction(node) == truth
                    ? parts.allMatch(part -> mayBe(truth, part, context, unbound))
                    : parts.anyMatch(part -> mayBe(truth, part, context, unbound));
        } else if (operator.equals("=>")) {
            SemanticNode[] sides = Nodes.arguments(node);
            return truth
                    ? mayBe(false, sides[0], context, unbound) || mayBe(true, sides[1], context, unbound)
                    : mayBe(true, sides[0], context, unbound) && mayBe(false, sides[1], context, unbound);
        } else if (operator.equals("\\lnot")) {
            return mayBe(!truth, Nodes.arguments(node)[0], context, unbound);
        } else if (operator.equals(truth ? "$BoundedExists" : "$BoundedForall") && !bindsTuple((OpApplNode) node)) {
            return mayHaveInstance(truth, (OpApplNode) node, context, unbound);
        }
        return !Collections.disjoint(namesIn(node), unbound)
                || !(value(node, context) instanceof BoolValue actual)
                || actual.val == truth;
    }

    private static boolean bindsTuple(OpApplNode quantifier) {
        for (boolean isTuple : quantifier.isBdedQuantATuple()) {
            if (isTuple) {
                return true;
            }
        }
        return false;
    }

    private boolean mayHaveInstance(boolean truth, OpApplNode quantifier, Context context, Set<Integer> outer) {
        List<Bound> bounds = new ArrayList<>();
        for (int group = 0; group < Nodes.bounds(quantifier).size(); group++) {
            for (FormalParamNode name : quantifier.getBdedQuantSymbolLists()[group]) {
                bounds.add(new Bound(name, Nodes.bounds(quantifier).get(group)));
            }
        }
        SemanticNode body = quantifier.getArgs()[0];
        // The variables are bound from the outside in, so this quantifier's wait for those of the outer quantifiers.
        return outer.isEmpty()
                ? mayHaveInstance(truth, body, bounds, context)
                : mayBe(truth, body, context, union(outer, bounds));
    }

    private boolean mayHaveInstance(boolean truth, SemanticNode body, List<Bound> bounds, Context context) {
        if (!mayBe(truth, body, context, union(Set.of(), bounds))) {
            return false;
        } else if (bounds.isEmpty()) {
            return true;
        }
        try {
            if (!(value(bounds.getFirst().set, context) instanceof Enumerable set)) {
                return true;
            }
            List<Bound> rest = bounds.subList(1, bounds.size());
            ValueEnumeration elements = set.elements();
            for (Value one = elements.nextElement(); one != null; one = elements.nextElement()) {
                if (mayHaveInstance(truth, body, rest, context.cons(bounds.getFirst().name, one))) {
                    return true;
                }
            }
            return false;
        } catch (RuntimeException e) {
            // TLC cannot enumerate the set.
            return true;
        }
    }

    private static Set<Integer> union(Set<Integer> ids, List<Bound> bounds) {
        Set<Integer> all = new HashSet<>(ids);
        bounds.forEach(bound -> all.add(bound.name.getUid()));
        return all;
    }

    private Set<Integer> namesIn(SemanticNode formula) {
        return names.computeIfAbsent(formula.getUid(), _ -> {
            Set<Integer> ids = new HashSet<>();
            for (SemanticNode node : Subformulas.of(formula)) {
                if (node instanceof OpApplNode use && use.getOperator() instanceof FormalParamNode name) {
                    ids.add(name.getUid());
                }
            }
            return ids;
        });
    }

    /** The value of an expression; null if it has none. */
    private @Nullable Value value(SemanticNode node, Context context) {
        try {
            return tool.eval(node, context, state, TLCState.Empty, EvalControl.Clear, CostModel.DO_NOT_RECORD);
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
    }
}
