package dev.checkedraft.explain;

import dev.checkedraft.explain.DivergenceCandidates.TriedStep;
import dev.checkedraft.replay.anyraft.AnySteps.AnyAction;
import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.spec.evaluation.TlcFormulas;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.text.PrintableText;
import dev.checkedraft.trace.TraceAction;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.st.Location;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ReplayTool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LazyValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Steps through one spec action in TLC's evaluation order, to explain a divergence. It finds the first false condition,
 * the values of the LET definitions that were used, and the branches that were not taken.
 */
final class StepWalk {
    private static final int SHORT_SEQUENCE = 3;

    private final TraceSpec modules;
    private final ReplayTool tool;
    private final TriedStep attempt;
    private final TLCState before;
    private final Map<String, String> definitions = new LinkedHashMap<>();

    /** The lines in branches that were not taken. */
    private final Set<SpecLine> notTaken = new HashSet<>();

    /** The names of the definitions that the expressions evaluated so far use, directly or through a LET definition. */
    private final Set<String> used = new HashSet<>();

    /** The body of each of the {@link #definitions}. */
    private final Map<String, SemanticNode> bodies = new HashMap<>();

    private @Nullable OpDefNode action;

    /** The first condition that does not hold; null if the action has a step. */
    private final @Nullable FalseGuard falseGuard;

    StepWalk(SpecEvaluator spec, TriedStep attempt, TraceAction event) {
        modules = spec.modules();
        this.attempt = attempt;
        tool = spec.tool();
        before = attempt.before();
        falseGuard = walk(spec, event);
        definitions.keySet().retainAll(used); // The values of the others would be misleading.
    }

    private @Nullable FalseGuard walk(SpecEvaluator spec, TraceAction event) {
        AnyAction any = attempt.any();
        if (any == null) {
            return event.raft() == null
                    ? null
                    : walk(spec.definition(event.label() + "Step").getBody(), Context.Empty);
        }
        OpDefNode definition = spec.definition("AnyRaft!" + any.name());
        action = definition;
        Value[] arguments = any.arguments().toArray(Value[]::new);
        return walk(definition.getBody(), ReplayTool.context(definition, arguments));
    }

    /** The reason why the attempt failed: these differences if the action has a step, or else its false condition. */
    Reason reason(List<Difference> differences) {
        FalseGuard guard = attempt.after().isEmpty() ? falseGuard : null;
        return new Reason(attempt.handled(), guard, differences, definitions, notTaken);
    }

    /** The comment above the action, on one line; empty if there is none. */
    String rule() {
        OpDefNode definition = action;
        if (definition == null) {
            return "";
        }
        // The location of an instantiated action is that of the INSTANCE statement.
        Location at = definition.getSource().getLocation();
        List<String> lines = modules.source(at.source());
        int head = at.beginLine() - 1;
        int first = head;
        while (first > 0 && lines.get(first - 1).startsWith("\\*")) {
            first--;
        }
        return lines.subList(first, head).stream()
                .map(line -> line.substring(2).strip())
                .collect(Collectors.joining(" "))
                .strip();
    }

    private @Nullable FalseGuard walk(SemanticNode node, Context context) {
        if (node instanceof LetInNode let) {
            for (OpDefNode definition : let.getLets()) {
                addDefinition(definition, context);
            }
            return walk(let.getBody(), context);
        }
        if (node instanceof SubstInNode instance) {
            return walk(instance.getBody(), TlcFormulas.within(tool, instance, context));
        }
        if (!(node instanceof OpApplNode application)) {
            return null;
        }
        if (isCondition(application)) {
            addEvaluated(application);
            return holds(application, context) ? null : guard(application, context);
        }
        ExprOrOpArgNode[] args = application.getArgs();
        return switch (BuiltInOPs.getOpCode(application.getOperator().getName())) {
            case 0 -> walkCall(application, context);
            case ToolGlobals.OPCODE_land, ToolGlobals.OPCODE_cl -> walkConjuncts(args, context);
            case ToolGlobals.OPCODE_be -> {
                Context bound = tool.contexts(application, context, before, TLCState.Empty, EvalControl.Clear)
                        .nextElement();
                yield bound == null ? guard(application, context) : walk(args[0], bound);
            }
            case ToolGlobals.OPCODE_ite -> {
                addEvaluated(args[0]);
                int taken = holds(args[0], context) ? 1 : 2;
                markNotTaken(args[3 - taken], args[taken]);
                yield walk(args[taken], context);
            }
            case ToolGlobals.OPCODE_case -> walkCase(args, context);
            default -> {
                addEvaluated(application);
                yield null;
            }
        };
    }

    private @Nullable FalseGuard walkCall(OpApplNode call, Context context) {
        Object meaning = tool.lookup(call.getOperator(), context, false);
        if (!(meaning instanceof OpDefNode definition)) {
            return meaning instanceof LazyValue lazy ? walk(lazy.expr, lazy.con) : null;
        }
        if (action == null && isRaft(definition.getLocation())) {
            action = definition;
        }
        Stream.of(call.getArgs()).forEach(this::addEvaluated);
        return walk(definition.getBody(), tool.getOpContext(definition, call.getArgs(), context, true));
    }

    private @Nullable FalseGuard walkConjuncts(ExprOrOpArgNode[] conjuncts, Context context) {
        for (ExprOrOpArgNode conjunct : conjuncts) {
            FalseGuard found = walk(conjunct, context);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    private @Nullable FalseGuard walkCase(ExprOrOpArgNode[] arms, Context context) {
        for (ExprOrOpArgNode arm : arms) {
            ExprOrOpArgNode[] pair = ((OpApplNode) arm).getArgs();
            boolean isOther = pair[0] == null;
            if (!isOther) {
                addEvaluated(pair[0]);
            }
            if (isOther || holds(pair[0], context)) {
                Stream.of(arms).forEach(other -> markNotTaken(other, arm));
                return walk(pair[1], context);
            }
        }
        return null;
    }

    private void addEvaluated(SemanticNode node) {
        applications(node).map(Nodes::definition).forEach(definition -> {
            String name = definition == null ? "" : definition.getName().toString();
            SemanticNode body = bodies.get(name);
            if (body != null && used.add(name)) {
                addEvaluated(body);
            }
        });
    }

    /** The applications of operators in an expression, including the expression itself. */
    private static Stream<OpApplNode> applications(SemanticNode node) {
        Stream<OpApplNode> inner = Nodes.children(node).stream().flatMap(StepWalk::applications);
        return node instanceof OpApplNode application ? Stream.concat(Stream.of(application), inner) : inner;
    }

    /** Records the lines of an untaken branch, except for lines that it shares with the taken branch. */
    private void markNotTaken(SemanticNode arm, SemanticNode taken) {
        Location at = arm.getLocation();
        Location other = taken.getLocation();
        for (int line = at.beginLine(); line <= at.endLine(); line++) {
            if (line < other.beginLine() || line > other.endLine()) {
                notTaken.add(new SpecLine(at.source(), line));
            }
        }
    }

    private static boolean isCondition(LevelNode node) {
        return node.getLevel() < LevelConstants.ActionLevel;
    }

    private boolean holds(SemanticNode node, Context context) {
        return eval(node, context) instanceof BoolValue flag && flag.val;
    }

    private @Nullable Value eval(SemanticNode node, Context context) {
        try {
            return tool.eval(node, context, before, TLCState.Empty, EvalControl.Clear, CostModel.DO_NOT_RECORD);
        } catch (RuntimeException e) {
            // TLC cannot evaluate it here, for example because an index is beyond the log, so there is no value to
            // show.
            return null;
        }
    }

    private FalseGuard guard(OpApplNode condition, Context context) {
        int opcode = BuiltInOPs.getOpCode(condition.getOperator().getName());
        if (opcode == ToolGlobals.OPCODE_land || opcode == ToolGlobals.OPCODE_cl) {
            for (ExprOrOpArgNode arg : condition.getArgs()) {
                if (arg instanceof OpApplNode part && !holds(part, context)) {
                    return guard(part, context);
                }
            }
        }
        Map<String, String> values = new LinkedHashMap<>();
        if (opcode != ToolGlobals.OPCODE_be) {
            collect(condition, context, values);
        }
        Location at = condition.getLocation();
        Set<String> variables = applications(condition)
                .filter(part -> part.getOperator() instanceof OpDeclNode)
                .map(Nodes::operator)
                .collect(Collectors.toSet());
        boolean excludesLeader = applications(condition).anyMatch(StepWalk::excludesLeader);
        return new FalseGuard(
                modules.text(at),
                new SpecLine(at.source(), at.beginLine()),
                at.beginColumn(),
                values,
                variables,
                excludesLeader);
    }

    /** Whether an expression has the form {@code ... # Leader}. */
    private static boolean excludesLeader(OpApplNode application) {
        return Nodes.operator(application).equals("/=")
                && Nodes.operator(application.getArgs()[1]).equals("Leader");
    }

    /** Collects the values of a condition's operands, below all logical and arithmetic operators. */
    private void collect(SemanticNode node, Context context, Map<String, String> values) {
        if (!(node instanceof OpApplNode application)) {
            return;
        }
        int opcode = BuiltInOPs.getOpCode(application.getOperator().getName());
        boolean isVariableOrParameter = application.getOperator() instanceof FormalParamNode || opcode == 0;
        boolean isConstant = application.getOperator() instanceof OpDefNode definition
                && definition.getArity() == 0
                && definition.getLevel() == 0;
        boolean isLeaf = opcode == ToolGlobals.OPCODE_fa || opcode == ToolGlobals.OPCODE_rs || isVariableOrParameter;
        if (isConstant) {
            return;
        }
        if (isLeaf && !isArithmetic(application)) {
            Value value = eval(application, context);
            if (value != null && isShort(value)) {
                values.put(modules.text(application.getLocation()), shown(value));
            }
            return;
        }
        for (ExprOrOpArgNode arg : application.getArgs()) {
            collect(arg, context, values);
        }
    }

    private static boolean isArithmetic(OpApplNode application) {
        return List.of("+", "-", "<", ">", "\\leq", "\\geq", "<=", ">=", "*").contains(Nodes.operator(application));
    }

    private void addDefinition(OpDefNode definition, Context context) {
        if (definition.getArity() == 0 && isCondition(definition) && isRaft(definition.getLocation())) {
            Value value = eval(definition.getBody(), context);
            if (value != null && isShort(value)) {
                String name = definition.getName().toString();
                definitions.put(name, shown(value));
                bodies.put(name, definition.getBody());
            }
        }
    }

    /** Formats a value as in the spec, except that Nil is shown as null, as in a trace. */
    private static String shown(Value value) {
        return value instanceof StringValue text && text.val.length() == 0
                ? "null"
                : PrintableText.of(value.toString());
    }

    private static boolean isShort(Value value) {
        if (value instanceof LogValue || value instanceof TupleValue) {
            return value.size() <= SHORT_SEQUENCE;
        }
        if (value instanceof FcnRcdValue function
                && !Arrays.stream(function.values).allMatch(StepWalk::isShort)) {
            return false;
        }
        return value instanceof BoolValue
                || value instanceof IntValue
                || value instanceof StringValue
                || value.toString().length() <= 60;
    }

    private static boolean isRaft(Location at) {
        return at.source().equals("Raft") || at.source().equals("AnyRaft");
    }
}
