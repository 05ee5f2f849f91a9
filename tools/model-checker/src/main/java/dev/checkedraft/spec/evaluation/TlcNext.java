package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.Action;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;

/**
 * Takes single steps of a next-state relation, by choosing values for the {@code \E} quantifiers around an action. Each
 * value must be in its quantifier's set, so every step taken is one that the relation allows.
 */
final class TlcNext {
    private record Bound(FormalParamNode name, SemanticNode set) {}

    private record Disjunct(List<Bound> bounds, SemanticNode action) {}

    private final Tool tool;
    private final Map<String, List<Disjunct>> disjuncts = new LinkedHashMap<>();

    TlcNext(Tool tool) {
        this.tool = tool;
    }

    /** Splits a next-state relation into its disjuncts, and registers each under the name of its action. */
    void add(SemanticNode next) {
        add(next, List.of());
    }

    private void add(SemanticNode node, List<Bound> outer) {
        String operator = Nodes.operator(node);
        if (Nodes.isDisjunction(node)) {
            Nodes.children(node).forEach(part -> add(part, outer));
        } else if (node instanceof OpApplNode exists && operator.equals("$BoundedExists") && !bindsTuple(exists)) {
            List<Bound> bounds = new ArrayList<>(outer);
            for (int group = 0; group < exists.getBdedQuantBounds().length; group++) {
                for (FormalParamNode name : exists.getBdedQuantSymbolLists()[group]) {
                    bounds.add(new Bound(name, exists.getBdedQuantBounds()[group]));
                }
            }
            add(exists.getArgs()[0], bounds);
        } else {
            String action = Nodes.conjuncts(node).stream()
                    .filter(part -> Nodes.ownDefinition(part) != null)
                    .map(Nodes::operator)
                    .reduce("Next", (earlier, later) -> later);
            disjuncts.computeIfAbsent(action, first -> new ArrayList<>()).add(new Disjunct(outer, node));
        }
    }

    private static boolean bindsTuple(OpApplNode node) {
        boolean[] areTuples = node.isBdedQuantATuple();
        return IntStream.range(0, areTuples.length).anyMatch(group -> areTuples[group]);
    }

    List<String> actions() {
        return List.copyOf(disjuncts.keySet());
    }

    /** Implements {@link State#step}. Adds the values chosen for the quantified variables to {@code taken}. */
    @Nullable
    TLCState step(TLCState state, String action, List<TlaValue> usual, int seed, Map<String, TlaValue> taken) {
        List<Disjunct> choices = disjuncts.get(action);
        if (choices == null) {
            return null;
        }
        SplittableRandom random = new SplittableRandom(seed);
        Disjunct disjunct = choices.get(Math.floorMod(seed, choices.size()));
        int unusual = random.nextInt(Math.max(1, disjunct.bounds.size()));
        Context context = Context.Empty;
        for (Bound bound : disjunct.bounds) {
            Value set = (Value) tool.eval(bound.set, context, state);
            Value witness = taken.size() < usual.size() ? TlcConversion.of(usual.get(taken.size())) : null;
            if (witness == null || (seed != 0 && (taken.size() == unusual || random.nextInt(4) == 0))) {
                witness = draw(set, witness, random.split());
            }
            if (witness == null || !set.member(witness)) {
                return null;
            }
            context = context.cons(bound.name, witness);
            taken.put(bound.name.getName().toString(), TlcConversion.from(witness));
        }
        StateVec found = tool.getNextStates(new Action(disjunct.action, context), state);
        TLCState after = found.size() == 0 ? null : found.elementAt(random.nextInt(found.size()));
        return after != null && after.allAssigned() ? after : null;
    }

    /**
     * Draws a random element of a set; null if it is empty. For an infinite set, draws a small number, which half the
     * time is adjacent to {@code usual}, to expose off-by-one errors.
     */
    private static @Nullable Value draw(Value set, @Nullable Value usual, SplittableRandom random) {
        if (!set.isFinite()) {
            int near = usual instanceof IntValue number ? Math.max(0, number.val) : 0;
            int neighbor = Math.abs(near + (random.nextBoolean() ? 1 : -1));
            return IntValue.gen(random.nextBoolean() ? neighbor : random.nextInt(near + 4));
        }
        SetEnumValue all = (SetEnumValue) set.toSetEnum().normalize();
        return all.size() == 0 ? null : all.elems.elementAt(random.nextInt(all.size()));
    }
}
