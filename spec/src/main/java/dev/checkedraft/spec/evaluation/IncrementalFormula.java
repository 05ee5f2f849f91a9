package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.proof.syntax.Nodes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.tool.coverage.CostModel;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.Value;
import tlc2.value.impl.ValueEnumeration;

/**
 * Evaluates a formula along one run, repeating only the parts that a step can have changed. It expands the formula's
 * quantifiers and connectives into a tree, whose leaves TLC evaluates, and remembers the value and the {@link Reads} of each
 * node. So a step of n2 costs only the instances that read n2's changed variables, and a new message only its own instances.
 */
@SuppressWarnings("ReferenceEquality") // values are immutable, and taking equal ones for different only costs time
final class IncrementalFormula {
    /** The most nodes to store during one run. It bounds the memory for a formula such as one about triples of messages. */
    private static final int MAX_NODES = 1_000_000;

    private final TrackingTool tool;
    private final SemanticNode formula;
    private final Reads reads = new Reads();

    /** For each bounding set in the formula, its shared range; null if the set depends on a bound name. */
    private final Map<SemanticNode, @Nullable Range> shared = new HashMap<>();

    private @Nullable Node root;
    private long constantChanges;

    /** The parts of the state that differ between the current step and the previous one. */
    private long changed;

    private int step;
    private int stored;
    private boolean hasGivenUp;

    IncrementalFormula(TrackingTool tool, SemanticNode formula) {
        this.tool = tool;
        this.formula = formula;
    }

    /**
     * Whether the formula is known to be true on this step. If it is false, undefined or too large, the caller must ask TLC.
     *
     * @param constantChanges a number that differs from that of the previous call if a constant does
     */
    boolean holds(TLCState before, TLCState after, long constantChanges) {
        tool.reads = reads;
        try {
            step++;
            changed = reads.advance(before, after);
            Node tree = root != null && constantChanges == this.constantChanges
                    ? root
                    : node(formula, Context.Empty, false);
            root = tree;
            this.constantChanges = constantChanges;
            return !hasGivenUp && tree.isTrue();
        } catch (RuntimeException | StackOverflowError e) {
            hasGivenUp = true;
            return false;
        } finally {
            tool.reads = null;
        }
    }

    private Value evaluate(SemanticNode expression, Context context) {
        reads.bits = 0;
        return tool.eval(expression, context, reads.before, reads.after, EvalControl.Clear, CostModel.DO_NOT_RECORD);
    }

    private Node node(SemanticNode expression, Context context, boolean isNegated) {
        if (!(expression instanceof OpApplNode call) || isConstant(call)) {
            return new Leaf(expression, context, isNegated);
        }
        return switch (TrackingTool.opcode(call)) {
            case ToolGlobals.OPCODE_lnot -> node(call.getArgs()[0], context, !isNegated);
            case ToolGlobals.OPCODE_box -> node(Nodes.arguments(call.getArgs()[0])[0], context, isNegated);
            case ToolGlobals.OPCODE_land, ToolGlobals.OPCODE_cl -> new Junction(call, context, isNegated, false);
            case ToolGlobals.OPCODE_lor, ToolGlobals.OPCODE_dl, ToolGlobals.OPCODE_implies ->
                new Junction(call, context, isNegated, true);
            case ToolGlobals.OPCODE_bf, ToolGlobals.OPCODE_be -> quantifier(call, 0, 0, context, isNegated);
            default -> {
                OpDefNode definition = Nodes.ownDefinition(call);
                // TLC caches the values of arguments in the context, so they must not depend on the state.
                yield definition != null && Arrays.stream(call.getArgs()).allMatch(IncrementalFormula::isConstant)
                        ? node(
                                definition.getBody(),
                                tool.getOpContext(definition, call.getArgs(), context, true),
                                isNegated)
                        : new Leaf(call, context, isNegated);
            }
        };
    }

    /** The node for a quantifier whose names before the given one, of the given bounding set, are already bound. */
    private Node quantifier(OpApplNode call, int set, int name, Context context, boolean isNegated) {
        FormalParamNode[][] names = call.getBdedQuantSymbolLists();
        if (set == names.length) {
            return node(call.getArgs()[0], context, isNegated);
        } else if (name == names[set].length) {
            return quantifier(call, set + 1, 0, context, isNegated);
        }
        return call.isBdedQuantATuple()[set]
                ? new Leaf(call, context, isNegated)
                : new Quantifier(call, set, name, context, isNegated);
    }

    private static boolean isConstant(LevelNode expression) {
        return expression.getLevel() == LevelConstants.ConstantLevel;
    }

    /** A subformula, with values for its bound names. A stored node is visited in each step that changes what it has read. */
    private abstract class Node {
        final Context context;
        private final boolean isNegated;
        private boolean value;

        /** What the last evaluation has read. */
        long bits = Reads.ANYTHING;

        /** The node's position among its parent's operands or instances. */
        int position;

        Node(Context context, boolean isNegated) {
            this.context = context;
            this.isNegated = isNegated;
        }

        final boolean isTrue() {
            tool.work++;
            if ((bits & changed) != 0) {
                value = compute() != isNegated;
            }
            return value;
        }

        /** Computes the value without the negation, and sets {@link #bits}. */
        abstract boolean compute();
    }

    private final class Leaf extends Node {
        private final SemanticNode expression;

        Leaf(SemanticNode expression, Context context, boolean isNegated) {
            super(context, isNegated);
            this.expression = expression;
        }

        @Override
        boolean compute() {
            boolean value = ((BoolValue) evaluate(expression, context)).val;
            bits = reads.bits;
            return value;
        }
    }

    /** A conjunction, disjunction or implication. Like TLC, it stops at the first operand that decides its value. */
    private class Junction extends Node {
        final OpApplNode call;
        private final boolean deciding;

        /** The operands before {@link #next}, without those that can never decide, since they read nothing. */
        final List<Node> operands = new ArrayList<>(2);

        int next;

        Junction(OpApplNode call, Context context, boolean isNegated, boolean deciding) {
            super(context, isNegated);
            this.call = call;
            this.deciding = deciding;
        }

        /** Returns the current number of operands, and sets {@link #bits} to what that number depends on. */
        int count() {
            bits = 0;
            return call.getArgs().length;
        }

        Node operand(int k) {
            return node(call.getArgs()[k], context, k == 0 && TrackingTool.opcode(call) == ToolGlobals.OPCODE_implies);
        }

        @Override
        final boolean compute() {
            int count = count();
            for (int k = 0; k < operands.size(); k++) {
                if (decides(operands.get(k))) {
                    next = operands.get(k).position + 1;
                    operands.subList(k + 1, operands.size()).clear();
                    return deciding;
                }
            }
            while (next < count) {
                Node operand = operand(next);
                operand.position = next++;
                boolean decides = decides(operand);
                if (decides || operand.bits != 0) {
                    operands.add(operand);
                    if (operand.bits != 0 && ++stored > MAX_NODES) {
                        throw new IllegalStateException("too many nodes");
                    }
                }
                if (decides) {
                    return deciding;
                }
            }
            return !deciding;
        }

        private boolean decides(Node operand) {
            boolean value = operand.isTrue();
            bits |= operand.bits;
            return value == deciding;
        }
    }

    /** A quantifier over one name, whose operands are its instances. It keeps them as long as its set only grows. */
    private final class Quantifier extends Junction {
        private final int set;
        private final int name;
        private final Range range;
        private List<Value> elements = List.of();

        Quantifier(OpApplNode call, int set, int name, Context context, boolean isNegated) {
            super(call, context, isNegated, TrackingTool.opcode(call) == ToolGlobals.OPCODE_be);
            this.set = set;
            this.name = name;
            this.range = range(call.getBdedQuantBounds()[set]);
        }

        @Override
        int count() {
            range.update(call.getBdedQuantBounds()[set], context);
            if (elements != range.elements) {
                elements = range.elements;
                operands.clear();
                next = 0;
            }
            bits = range.bits;
            return elements.size();
        }

        @Override
        Node operand(int k) {
            Context inner = context.cons(call.getBdedQuantSymbolLists()[set][name], elements.get(k));
            return quantifier(call, set, name + 1, inner, false);
        }
    }

    private Range range(LevelNode set) {
        if (!shared.containsKey(set)) {
            boolean isClosed = set.getAllParams().stream().noneMatch(FormalParamNode.class::isInstance);
            shared.put(set, isClosed ? new Range() : null);
        }
        Range range = shared.get(set);
        return range == null ? new Range() : range;
    }

    /** The elements of a bounding set. New ones are appended, and the list is replaced if one disappears. */
    private final class Range {
        List<Value> elements = new ArrayList<>();
        long bits;
        private List<Value> sorted = List.of();
        private @Nullable Value value;
        private int updated;

        void update(SemanticNode set, Context context) {
            if (updated == step) {
                return;
            }
            updated = step;
            Value now = evaluate(set, context);
            if (now != value) {
                List<Value> old = sorted;
                int kept = 0;
                sorted = new ArrayList<>();
                ValueEnumeration all = ((Enumerable) now).elements();
                for (Value element = all.nextElement(); element != null; element = all.nextElement()) {
                    sorted.add(element);
                    if (kept < old.size() && old.get(kept) == element) {
                        kept++;
                    } else {
                        elements.add(element);
                    }
                }
                elements = kept == old.size() ? elements : new ArrayList<>(sorted);
                value = now;
            }
            bits = reads.bits;
        }
    }
}
