package dev.checkedraft.replay.eval;

import dev.checkedraft.replay.eval.CompiledAction.NotCompiled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/** Turns the {@link ExpressionTree} of one action into a {@link CompiledExpression}. */
final class Linker {
    private final Map<String, Value> constants;
    private final int slots;

    /** The definitions in scope, by their slots. */
    private final Map<Integer, CompiledExpression.LazyDefinition> definitions = new HashMap<>();

    /** The number of loops around the current expression. */
    private int loops;

    /**
     * Creates a linker for one action.
     *
     * @param constants the values of constants and library operators, by name. The linker adds the values that it folds
     * @param slots the number of slots in the action
     */
    Linker(Map<String, Value> constants, int slots) {
        this.constants = constants;
        this.slots = slots;
    }

    CompiledExpression link(ExpressionTree tree) {
        return switch (tree.operator()) {
            case "number" -> new CompiledExpression.Constant(IntValue.gen(tree.number(0)));
            case "string" -> new CompiledExpression.Constant(new StringValue(tree.name(0)));
            case "constant" -> new CompiledExpression.Constant(constant(tree.name(0)));
            case "folded" -> folded(link(tree.argument(0)));
            case "slot" -> new CompiledExpression.Slot(tree.number(0));
            case "defined" -> defined(tree.number(0));
            case "let" -> let(tree);
            case "branch" -> new CompiledExpression.MarkedBranch(tree.number(0), link(tree.argument(1)));
            case "all" -> OperatorCode.all(linkAll(tree, 0));
            case "unchanged" ->
                OperatorCode.unchanged(IntStream.range(0, tree.arguments().size())
                        .mapToObj(k -> name(tree, k))
                        .toArray(UniqueString[]::new));
            case "choice" -> OperatorCode.choice(linkAll(tree, 0));
            case "implies" -> OperatorCode.implies(link(tree.argument(0)), link(tree.argument(1)));
            case "equal" -> OperatorCode.equal(link(tree.argument(0)), link(tree.argument(1)));
            case "variable" -> new CompiledExpression.Variable(name(tree, 0));
            case "next" -> OperatorCode.next(name(tree, 0), link(tree.argument(1)));
            case "except" ->
                OperatorCode.except(
                        link(tree.argument(0)), link(tree.argument(1)), tree.number(2), link(tree.argument(3)));
            case "record" -> record(tree);
            case "field" -> OperatorCode.field(link(tree.argument(0)), name(tree, 1));
            case "every", "some", "choose", "filtered", "mapped", "function" -> loop(tree);
            case "builtin" -> OperatorCode.builtIn(tree.number(0), linkAll(tree, 1));
            case "library" -> OperatorCode.library(tree.name(0), constants.get(tree.name(0)), linkAll(tree, 1));
            default -> throw new IllegalArgumentException("unknown operator: " + tree.operator());
        };
    }

    private CompiledExpression[] linkAll(ExpressionTree tree, int from) {
        return tree.arguments().stream().skip(from).map(this::link).toArray(CompiledExpression[]::new);
    }

    private static UniqueString name(ExpressionTree tree, int index) {
        return UniqueString.uniqueStringOf(tree.name(index));
    }

    private Value constant(String name) {
        Value value = constants.get(name);
        if (value == null) {
            throw new NotCompiled("the constant " + name + " has no value");
        }
        return value;
    }

    /** Replaces an expression that reads no state by its value. */
    private CompiledExpression folded(CompiledExpression code) {
        try {
            Value value =
                    code.value(new EvaluationFrame(TLCState.Empty, TLCState.Empty, new ReplayTool.Visits(0), slots));
            // Normalize now, so that all threads can share the value.
            value.deepNormalize();
            // All actions share equal values, which makes them fast to compare.
            return new CompiledExpression.Constant(constants.computeIfAbsent("== " + value, text -> value));
        } catch (RuntimeException e) {
            // Like TLC, fail only if the value is needed.
            return code;
        }
    }

    private CompiledExpression defined(int slot) {
        CompiledExpression.LazyDefinition definition = definitions.get(slot);
        if (definition == null) {
            throw new IllegalArgumentException("no definition in slot " + slot);
        }
        return definition;
    }

    /** A LET: pairs of a slot and its definition, then the body. Definitions are evaluated on first use. */
    private CompiledExpression let(ExpressionTree tree) {
        int last = tree.arguments().size() - 1;
        int[] definedSlots = new int[last / 2];
        for (int k = 0; k < definedSlots.length; k++) {
            definedSlots[k] = tree.number(2 * k);
            definitions.put(
                    definedSlots[k],
                    new CompiledExpression.LazyDefinition(definedSlots[k], link(tree.argument(2 * k + 1))));
        }
        CompiledExpression body = link(tree.argument(last));
        if (loops == 0) {
            return body;
        }
        return (CompiledExpression.Choice) frame -> {
            for (int slot : definedSlots) {
                frame.slots[slot] = null;
            }
            return body;
        };
    }

    /** A record. Its fields are sorted as TLC requires; that order differs from JVM to JVM. */
    private CompiledExpression record(ExpressionTree tree) {
        List<Integer> order = new ArrayList<>();
        for (int k = 0; k < tree.arguments().size(); k += 2) {
            order.add(k);
        }
        order.sort(Comparator.comparing(k -> name(tree, k), UniqueString::compareTo));
        return OperatorCode.record(
                order.stream().map(k -> name(tree, k)).toArray(UniqueString[]::new),
                order.stream().map(k -> link(tree.argument(k + 1))).toArray(CompiledExpression[]::new));
    }

    /**
     * A quantifier, CHOOSE, or set or function constructor: the slot of the bound identifier, the set, and the body.
     */
    private CompiledExpression loop(ExpressionTree tree) {
        int slot = tree.number(0);
        CompiledExpression set = link(tree.argument(1));
        loops++;
        CompiledExpression body = link(tree.argument(2));
        loops--;
        return switch (tree.operator()) {
            case "every" -> OperatorCode.quantified(slot, set, body, true);
            case "some" -> OperatorCode.quantified(slot, set, body, false);
            case "choose" -> OperatorCode.choose(slot, set, body);
            case "filtered" -> OperatorCode.setOf(slot, set, body, true);
            case "mapped" -> OperatorCode.setOf(slot, set, body, false);
            default -> {
                // TLC evaluates such a function lazily, which is the only way for an infinite set.
                if (!(set instanceof CompiledExpression.Constant constant && constant.value() instanceof Enumerable)) {
                    throw new NotCompiled("a function whose domain is not a constant set");
                }
                yield OperatorCode.function(slot, set, body);
            }
        };
    }
}
