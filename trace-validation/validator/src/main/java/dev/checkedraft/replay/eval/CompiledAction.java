package dev.checkedraft.replay.eval;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.OpDefNode;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ReplayTool;
import tlc2.value.impl.MethodValue;
import tlc2.value.impl.Value;

/**
 * A compiled action that is deterministic once its arguments are given: it defines the primed variables with
 * conjunctions, IF, CASE and LET, and has no disjunctions or {@code \E} that choose between steps. Immutable and
 * thread-safe.
 */
public final class CompiledAction {
    private final ExpressionTree tree;
    private final CompiledExpression body;
    private final Map<String, Value> constants;
    /** The number of parameters. */
    private final int parameters;
    /** The size of {@link EvaluationFrame#slots} for this action. */
    private final int slots;

    CompiledAction(ExpressionTree tree, int parameters, int slots, Map<String, Value> constants) {
        this.tree = tree;
        this.parameters = parameters;
        this.slots = slots;
        // Copy the map now, because the linker adds folded values to it.
        this.constants = Map.copyOf(constants);
        body = new Linker(constants, slots).link(tree);
    }

    /** Creates an action from its text, as written by {@link #toString}. */
    public static CompiledAction parse(String text, Map<String, Value> constants) {
        ExpressionTree action = ExpressionTree.parse(text);
        return new CompiledAction(action.argument(2), action.number(0), action.number(1), constants);
    }

    /** The action as text, for {@link #parse}. */
    @Override
    public String toString() {
        return ExpressionTree.of("action", ExpressionTree.of(parameters), ExpressionTree.of(slots), tree)
                .toString();
    }

    /**
     * Compiles a definition; empty if it contains an unsupported expression, so that TLC has to evaluate it.
     * Disjunctions and quantifiers in its guards are compiled as plain booleans.
     */
    public static Optional<CompiledAction> of(ReplayTool tool, OpDefNode definition) {
        try {
            return Optional.of(new Compiler(tool, false).action(definition));
        } catch (NotCompiled e) {
            return Optional.empty();
        }
    }

    /** Compiles the definition of the initial state; empty if it contains an unsupported expression. */
    public static Optional<CompiledAction> ofInitial(ReplayTool tool, OpDefNode definition) {
        try {
            return Optional.of(new Compiler(tool, true).action(definition));
        } catch (NotCompiled e) {
            return Optional.empty();
        }
    }

    /** This action with other values for its constants; empty if one is missing. */
    public Optional<CompiledAction> with(Map<String, Value> values) {
        Map<String, Value> all = new HashMap<>(constants);
        all.values().removeIf(value -> !(value instanceof MethodValue));
        all.putAll(values);
        return all.keySet().containsAll(constants.keySet())
                ? Optional.of(new CompiledAction(tree, parameters, slots, all))
                : Optional.empty();
    }

    /**
     * The state after the action; null if the action is not enabled. Variables that it does not assign are null.
     *
     * @param visits counts the spec branches that the evaluation takes, for coverage
     */
    public @Nullable TLCState successor(TLCState before, ReplayTool.Visits visits, Value... arguments) {
        if (arguments.length != parameters) {
            throw new IllegalArgumentException("expected " + parameters + " arguments, not " + arguments.length);
        }
        TLCState after = TLCState.Empty.createEmpty();
        EvaluationFrame frame = new EvaluationFrame(before, after, visits, slots);
        System.arraycopy(arguments, 0, frame.slots, 0, arguments.length);
        return body.holds(frame) ? after : null;
    }

    /** Evaluates an action from {@link #ofInitial} to the initial state; empty if its predicate is false. */
    public Optional<TLCState> initial() {
        TLCState state = TLCState.Empty.createEmpty();
        boolean exists = body.holds(new EvaluationFrame(state, state, new ReplayTool.Visits(0), slots));
        return exists ? Optional.of(state) : Optional.empty();
    }

    /** Thrown for a part of a definition that only TLC can evaluate. */
    static final class NotCompiled extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NotCompiled(String message) {
            super(message);
        }
    }
}
