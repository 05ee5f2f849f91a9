package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcFormulas;
import dev.checkedraft.spec.syntax.Nodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LabelNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.EvalControl;
import tlc2.tool.IContextEnumerator;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.SymbolNodeValueLookupProvider;
import tlc2.util.Context;
import tlc2.value.impl.Enumerable;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.SubsetValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Finds the steps of an action, or the initial states, by backtracking. It reads a formula from left to right as TLC
 * does, and has TLC evaluate every expression. A subclass decides which disjuncts and witnesses to try, and in what order.
 */
abstract class Solver {
    /** The witness for a bound name, or the position of a disjunct. */
    record Choice(SemanticNode site, Value value) {}

    /** A use of an action's definition, with the variables that it assigned. */
    static final class Call {
        final OpApplNode node;
        final Context context;
        final int firstAssigned;
        int endAssigned = -1;

        Call(OpApplNode node, Context context, int firstAssigned) {
            this.node = node;
            this.context = context;
            this.firstAssigned = firstAssigned;
        }
    }

    final List<Choice> choices = new ArrayList<>();
    final List<Call> calls = new ArrayList<>();
    final List<SemanticNode> arms = new ArrayList<>();
    final List<UniqueString> assigned = new ArrayList<>();

    /** The expression that was evaluated last, to which an error message points. */
    @Nullable
    SemanticNode evaluated;

    final LoadedSpec spec;
    private final boolean isInitial;
    private final TLCState current;
    private final TLCState next;
    final TLCState target;
    private int alternatives;
    private final Conflicts conflicts;

    /**
     * @param before null for an initial state
     * @param target receives the values of the variables
     */
    Solver(LoadedSpec spec, @Nullable TLCState before, TLCState target) {
        this.spec = spec;
        this.target = target;
        conflicts = new Conflicts(assigned, spec.conflicts);
        isInitial = before == null;
        current = before == null ? target : before;
        next = before == null ? TLCState.Empty : target;
    }

    /** Looks for a solution of all conjuncts for which {@code accepts} returns true. */
    boolean solve(List<SemanticNode> conjuncts, BooleanSupplier accepts) {
        return all(conjuncts.toArray(SemanticNode[]::new), 0, Context.Empty, accepts);
    }

    /** Solves a formula, and then calls {@code rest} for what follows. On failure, it undoes its choices and assignments. */
    boolean solve(SemanticNode node, Context context, BooleanSupplier rest) {
        if (node instanceof LetInNode let) {
            return solve(let.getBody(), withDefinitions(let, context), rest);
        } else if (node instanceof SubstInNode instance) {
            return solve(instance.getBody(), TlcFormulas.within(spec.tool, instance, context), rest);
        } else if (node instanceof LabelNode label) {
            return solve(label.getBody(), context, rest);
        }
        if (!(node instanceof OpApplNode formula) || !isSearched(formula, context)) {
            return guard(node, context) && rest.getAsBoolean();
        }
        SemanticNode[] args = formula.getArgs();
        return switch (Nodes.operator(node)) {
            case "$ConjList", "\\land" -> all(args, 0, context, rest);
            case "$DisjList", "\\lor" -> conflicts.within(node, rest, then -> any(formula, context, then));
            case "$BoundedExists" -> exists(formula, 0, 0, context, rest);
            case "$BoundedForall" ->
                each(args[0], instances(spec.tool.contexts(formula, context, current, next, control())), rest);
            case "$IfThenElse" -> takeArm(args[holds(args[0], context) ? 1 : 2], context, rest);
            case "$Case" -> takeArm(arm(formula, context), context, rest);
            case "=>" -> holds(args[0], context) ? solve(args[1], context, rest) : rest.getAsBoolean();
            case "=", "\\in", "\\subseteq" -> relate(formula, context, rest);
            case "UNCHANGED" -> unchanged(node, args[0], context, rest);
            case "$SquareAct" ->
                conflicts.within(
                        node,
                        rest,
                        then -> solve(args[0], context, then) || unchanged(args[1], args[1], context, then));
            case "$AngleAct" -> solve(args[0], context, () -> !isUnchanged(args[1], context) && rest.getAsBoolean());
            default -> call(formula, context, rest);
        };
    }

    /** Whether to look for a solution within a formula, instead of evaluating it as a condition. */
    boolean isSearched(OpApplNode formula, Context context) {
        return mayAssign(formula, context);
    }

    /** Whether a formula may assign a variable. Its level alone does not tell: a parameter may stand for an action. */
    private boolean mayAssign(LevelNode formula, Context context) {
        if (formula.getLevel() >= (isInitial ? LevelConstants.VariableLevel : LevelConstants.ActionLevel)) {
            return true;
        }
        for (SymbolNode parameter : formula.getLevelParams()) {
            Object argument = context.lookup(parameter);
            if (argument instanceof OpDefNode
                    || (argument instanceof LazyValue lazy && mayAssign((LevelNode) lazy.expr, lazy.con))) {
                return true;
            }
        }
        return false;
    }

    /** Lets TLC compute each definition only once, unless it depends on what is being assigned. */
    private Context withDefinitions(LetInNode let, Context context) {
        Context inner = context;
        for (OpDefNode definition : let.getLets()) {
            if (definition.getArity() == 0 && !mayAssign(definition.getBody(), inner)) {
                inner = inner.cons(definition, new LazyValue(definition.getBody(), inner, CostModel.DO_NOT_RECORD));
            }
        }
        return inner;
    }

    private boolean all(SemanticNode[] parts, int k, Context context, BooleanSupplier rest) {
        return k == parts.length
                ? rest.getAsBoolean()
                : solve(parts[k], context, () -> all(parts, k + 1, context, rest));
    }

    private boolean each(SemanticNode body, List<Context> instances, BooleanSupplier rest) {
        return instances.isEmpty()
                ? rest.getAsBoolean()
                : solve(body, instances.get(0), () -> each(body, instances.subList(1, instances.size()), rest));
    }

    static List<Context> instances(IContextEnumerator enumerator) {
        return Stream.iterate(enumerator.nextElement(), Objects::nonNull, last -> enumerator.nextElement())
                .toList();
    }

    boolean any(OpApplNode node, Context context, BooleanSupplier rest) {
        SemanticNode[] parts = node.getArgs();
        if (!mayAssign((LevelNode) parts[0], context) && assigned.size() >= spec.ownVariables.size()) {
            // All variables are assigned, so this is a plain condition. TLC evaluates it from left to right, since a
            // later disjunct may be undefined if the first is true.
            return guard(node, context) && rest.getAsBoolean();
        }
        return choose(node, disjuncts(node), k -> solve(parts[((IntValue) k).val], context, rest));
    }

    /** The positions of a disjunction's parts, in the order in which to try them. */
    List<Value> disjuncts(OpApplNode node) {
        return Draws.elements(new IntervalValue(0, node.getArgs().length - 1));
    }

    private boolean exists(OpApplNode node, int group, int k, Context context, BooleanSupplier rest) {
        if (group == node.getBdedQuantBounds().length) {
            return solve(node.getArgs()[0], context, rest);
        }
        FormalParamNode[] names = node.getBdedQuantSymbolLists()[group];
        if (k == names.length) {
            return exists(node, group + 1, 0, context, rest);
        }
        return choose(names[k], witnesses(names[k], value(node.getBdedQuantBounds()[group], context)), witness -> {
            Value[] values =
                    node.isBdedQuantATuple()[group] ? ((TupleValue) witness.toTuple()).elems : new Value[] {witness};
            Context inner = context;
            for (int n = 0; n < values.length; n++) {
                inner = inner.cons(names[k + n], values[n]);
            }
            return exists(node, group, k + values.length, inner, rest);
        });
    }

    /** The elements of a set to try for the bound name or the assignment at {@code site}. */
    abstract List<Value> witnesses(SemanticNode site, Value set);

    boolean choose(SemanticNode site, List<Value> options, Predicate<Value> works) {
        for (Value option : options) {
            choices.add(new Choice(site, option));
            if (works.test(option)) {
                return true;
            }
            choices.removeLast();
            if (givesUp(++alternatives, site)) {
                break;
            }
        }
        return false;
    }

    /** Whether to stop after this many failed alternatives, the last of them at {@code site}. */
    abstract boolean givesUp(int alternatives, SemanticNode site);

    boolean takeArm(SemanticNode arm, Context context, BooleanSupplier rest) {
        arms.add(arm);
        boolean isSolved = solve(arm, context, rest);
        if (!isSolved) {
            arms.removeLast();
        }
        return isSolved;
    }

    final SemanticNode arm(OpApplNode node, Context context) {
        for (SemanticNode arm : node.getArgs()) {
            SemanticNode guard = Nodes.arguments(arm)[0];
            if (Nodes.isOther(guard) || holds(guard, context)) {
                return Nodes.arguments(arm)[1];
            }
        }
        evaluated = node;
        throw new IllegalStateException("no arm of this CASE applies");
    }

    boolean call(OpApplNode node, Context context, BooleanSupplier rest) {
        Object meaning = spec.tool.lookup(node.getOperator(), context, false);
        if (meaning instanceof LazyValue argument) {
            return solve(argument.expr, argument.con, rest);
        }
        if (!(meaning instanceof OpDefNode definition) || Nodes.isBuiltIn(definition)) {
            return guard(node, context) && rest.getAsBoolean();
        }
        Call call = new Call(node, context, assigned.size());
        calls.add(call);
        boolean isCacheable = true;
        for (LevelNode argument : node.getArgs()) {
            isCacheable &= !mayAssign(argument, context);
        }
        boolean isSolved = solve(
                definition.getBody(), spec.tool.getOpContext(definition, node.getArgs(), context, isCacheable), () -> {
                    call.endAssigned = assigned.size();
                    return rest.getAsBoolean();
                });
        if (!isSolved) {
            calls.removeLast();
        }
        return isSolved;
    }

    /** Solves {@code x' = e}, {@code x' \in S} or {@code x' \subseteq S}, which is a condition once x' has a value. */
    boolean relate(OpApplNode node, Context context, BooleanSupplier rest) {
        SemanticNode left = node.getArgs()[0];
        SymbolNode symbol = isInitial ? variable(left, context) : spec.tool.getPrimedVar(left, context, false);
        if (!(symbol instanceof OpDeclNode variable) || target.containsKey(variable.getName())) {
            boolean holds = guard(node, context);
            if (!holds && symbol instanceof OpDeclNode && Nodes.operator(node).equals("=")) {
                conflicts.note(node, symbol.getName());
            }
            return holds && rest.getAsBoolean();
        }
        Value right = value(node.getArgs()[1], context);
        if (Nodes.operator(node).equals("=")) {
            return assign(variable.getName(), right, rest);
        }
        Value set = Nodes.operator(node).equals("\\in") ? right : new SubsetValue(right);
        return choose(node, witnesses(node, set), value -> assign(variable.getName(), value, rest));
    }

    SymbolNode variable(SemanticNode node, Context context) {
        return ((SymbolNodeValueLookupProvider) spec.tool).getVar(node, context, false, spec.tool.getId());
    }

    private boolean assign(UniqueString variable, Value value, BooleanSupplier rest) {
        int before = assigned.size();
        conflicts.assigning(variable);
        bind(variable, value instanceof Enumerable ? value.toSetEnum() : value);
        return rest.getAsBoolean() || unassign(before);
    }

    /** @param site the formula that demands that {@code node} is unchanged */
    private boolean unchanged(SemanticNode site, SemanticNode node, Context context, BooleanSupplier rest) {
        int before = assigned.size();
        return (keep(site, node, context) && rest.getAsBoolean()) || unassign(before);
    }

    private boolean keep(SemanticNode site, SemanticNode node, Context context) {
        if (node instanceof SubstInNode instance) {
            return keep(site, instance.getBody(), TlcFormulas.within(spec.tool, instance, context));
        } else if (Nodes.operator(node).equals("$Tuple")) {
            for (SemanticNode part : Nodes.arguments(node)) {
                if (!keep(site, part, context)) {
                    return false;
                }
            }
            return true;
        } else if (node instanceof OpApplNode name && name.getArgs().length == 0) {
            Object meaning = spec.tool.lookup(name.getOperator(), context, false);
            if (meaning instanceof LazyValue argument) {
                return keep(site, argument.expr, argument.con);
            } else if (meaning instanceof OpDefNode definition && !Nodes.isBuiltIn(definition)) {
                return keep(site, definition.getBody(), context);
            } else if (meaning instanceof OpDeclNode variable && !target.containsKey(variable.getName())) {
                conflicts.keeping(variable.getName(), site);
                bind(variable.getName(), (Value) current.lookup(variable.getName()));
                return true;
            } else if (meaning instanceof OpDeclNode variable && !isUnchanged(node, context)) {
                conflicts.note(site, variable.getName());
                return false;
            }
        }
        return isUnchanged(node, context);
    }

    boolean isUnchanged(SemanticNode node, Context context) {
        // EvalControl.Enabled keeps TLC from using values that it has cached for the current state.
        return value(node, context).equals(spec.tool.eval(node, context, next, TLCState.Empty, EvalControl.Enabled));
    }

    private void bind(UniqueString variable, Value value) {
        target.bind(variable, value);
        assigned.add(variable);
    }

    /** Undoes all assignments after the first {@code kept}, and returns false. */
    private boolean unassign(int kept) {
        while (assigned.size() > kept) {
            target.unbind(assigned.removeLast());
        }
        return false;
    }

    /** Evaluates a condition that the current alternative must satisfy. */
    boolean guard(SemanticNode node, Context context) {
        return holds(node, context);
    }

    private boolean holds(SemanticNode node, Context context) {
        return LoadedSpec.isTrue(value(node, context));
    }

    final Value value(SemanticNode node, Context context) {
        evaluated = node;
        return spec.tool.eval(node, context, current, next, control(), CostModel.DO_NOT_RECORD);
    }

    /** Checks that the current solution gives each of these variables a value. */
    final void requireAssigned(List<UniqueString> variables) {
        for (UniqueString variable : variables) {
            if (!target.containsKey(variable)) {
                for (Call action : RunText.actions(this)) {
                    evaluated = action.node.getOperator();
                }
                throw new IllegalStateException(
                        variable + " gets no value: assign it in Init, and in each action or its UNCHANGED");
            }
        }
    }

    /** An error of this solver on one line, with its place. */
    final String describe(Throwable error) {
        String place = evaluated == null ? "Spec" : Nodes.place(evaluated);
        return (error instanceof Property.UnsupportedForm ? "" : place + ": ") + LoadedSpec.reason(error);
    }

    private int control() {
        return isInitial ? EvalControl.Init : EvalControl.Clear;
    }
}
