package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.TheoremProperty;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.LevelNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tlc2.tool.EvalControl;
import tlc2.tool.IContextEnumerator;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;

/**
 * Explains why a formula fails in a state or on a step, and finds a step's action arguments and assigned values. TLC
 * alone decides whether a formula holds; this class then has it evaluate subformulas, to locate the cause.
 */
public final class TlcFormulas {
    private static final Set<String> COMPARISONS =
            Set.of("=", "/=", "<", ">", "\\leq", "\\geq", "\\in", "\\notin", "\\subseteq");

    /** The maximum length of a value or an error in a report. Longer values are omitted, and longer errors are cut. */
    private static final int MAX_TEXT_LENGTH = 200;

    private final Tool tool;
    private final SourceText sources;
    private final TLCState before;
    private final TLCState after;

    /** Whether a stuttering step, which leaves v unchanged, satisfies {@code [][A]_v}. If not, A must hold. */
    private boolean mayStutter = true;

    /** Whether a failure has the values of all subexpressions, and the witnesses of a negated {@code \E}. */
    private boolean isDetailed;

    public TlcFormulas(Tool tool, SourceText sources, TLCState before, TLCState after) {
        this.tool = tool;
        this.sources = sources;
        this.before = before;
        this.after = after;
    }

    private Value value(SemanticNode node, Context context) {
        return tool.eval(node, context, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD);
    }

    @Nullable
    TlaValue valueIfDefined(SemanticNode node, Context context) {
        try {
            return TlcConversion.from(value(node, context));
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
    }

    private boolean holds(SemanticNode node, Context context) {
        try {
            return value(node, context) instanceof BoolValue truth && truth.val;
        } catch (RuntimeException | StackOverflowError e) {
            return false;
        }
    }

    // ------------------------------------------------------------------------------------- why a formula does not hold

    @Nullable
    FailingPart failure(SemanticNode formula) {
        return failure(formula, Context.Empty, Map.of());
    }

    @Nullable
    FailingPart failure(TheoremProperty property) {
        Context context = Context.Empty;
        for (SubstInNode instance : property.instances()) {
            context = within(tool, instance, context);
        }
        return failure(property.formula(), context, Map.of());
    }

    @Nullable
    FailingPart failureOfAction(SemanticNode formula) {
        mayStutter = false;
        return failure(formula);
    }

    public @Nullable FailingPart detailedFailure(SemanticNode formula, Context context) {
        isDetailed = true;
        return failure(formula, context, Map.of());
    }

    private @Nullable FailingPart failure(SemanticNode node, Context context, Map<String, TlaValue> bound) {
        if (!Nodes.isTemporal(node) && holds(node, context)) {
            return null;
        }
        FailingPart part = inPart(node, context, bound);
        if (Nodes.isTemporal(node)) {
            return part;
        }
        FailingPart whole = failureOfWhole(node, context, bound);
        // Report the failing subformula, unless it is so long that the whole, such as the name Next, is clearer.
        boolean isPartClearer = part != null
                && part.text().length()
                        <= Math.max(2 * MAX_TEXT_LENGTH, whole.text().length());
        return part != null && isPartClearer && part.isFalse() == whole.isFalse() ? part : whole;
    }

    /**
     * The failure of the first subformula that makes this formula fail; null if the formula cannot be split further.
     */
    private @Nullable FailingPart inPart(SemanticNode node, Context context, Map<String, TlaValue> bound) {
        if (node instanceof LetInNode let) {
            return failure(let.getBody(), context, bound);
        } else if (node instanceof SubstInNode instance) {
            return inBody(instance.getBody(), within(tool, instance, context), bound);
        }
        if (!(node instanceof OpApplNode application)) {
            return null;
        }
        SemanticNode[] args = application.getArgs();
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            // Do not descend into an operator with arguments: the call is more informative than a part of its body.
            return args.length == 0 ? inBody(definition.getBody(), context, bound) : null;
        }
        return switch (Nodes.operator(node)) {
            case "$ConjList", "\\land" -> inConjuncts(application, context, bound);
            case "[]" -> failure(mayStutter ? args[0] : Nodes.arguments(args[0])[0], context, bound);
            case "$SquareAct" -> failure(args[0], context, bound);
            case "=>" -> holds(args[0], context) ? failure(args[1], context, bound) : null;
            case "$IfThenElse" -> failure(args[holds(args[0], context) ? 1 : 2], context, bound);
            case "$BoundedForall" -> inInstances(application, context, bound);
            default -> null;
        };
    }

    /** The failure in a definition's body. Skips an INSTANCE substitution, whose source text is just the INSTANCE. */
    private @Nullable FailingPart inBody(SemanticNode body, Context context, Map<String, TlaValue> bound) {
        return body instanceof SubstInNode ? inPart(body, context, bound) : failure(body, context, bound);
    }

    private @Nullable FailingPart inConjuncts(OpApplNode node, Context context, Map<String, TlaValue> bound) {
        for (SemanticNode part : node.getArgs()) {
            // In P /\ [][A]_v, P is only about the initial state.
            FailingPart failure =
                    Nodes.isTemporal(node) && !Nodes.isTemporal(part) ? null : failure(part, context, bound);
            if (failure != null) {
                return failure;
            }
        }
        return null;
    }

    private @Nullable FailingPart inInstances(OpApplNode node, Context context, Map<String, TlaValue> bound) {
        try {
            IContextEnumerator instances = tool.contexts(node, context, before, after, EvalControl.Clear);
            for (Context one = instances.nextElement(); one != null; one = instances.nextElement()) {
                if (!holds(node.getArgs()[0], one)) {
                    Map<String, TlaValue> more = new LinkedHashMap<>(bound);
                    addBound(node, one, more);
                    return failure(node.getArgs()[0], one, more);
                }
            }
            return null;
        } catch (RuntimeException e) {
            // TLC cannot enumerate the set. The caller reports that error for the whole quantifier.
            return null;
        }
    }

    private FailingPart failureOfWhole(SemanticNode node, Context context, Map<String, TlaValue> bound) {
        String error = null;
        Map<String, TlaValue> operands = new LinkedHashMap<>();
        try {
            Value value = value(node, context);
            if (!(value instanceof BoolValue)) {
                error = "Expected TRUE or FALSE, found " + brief(value.toString());
            } else if (isDetailed) {
                Nodes.children(node).forEach(part -> addValues(part, context, operands));
                operands.keySet().removeAll(bound.keySet());
            } else if (COMPARISONS.contains(Nodes.operator(node))) {
                for (SemanticNode side : Nodes.arguments(node)) {
                    TlaValue sideValue = TlcConversion.from(value(side, context));
                    String text = text(side);
                    if (!bound.containsKey(text) && isWorthShowing(sideValue, text)) {
                        operands.put(text, sideValue);
                    }
                }
            }
        } catch (RuntimeException e) {
            error = brief(String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            error = "The recursion does not terminate.";
        }
        return new FailingPart(Nodes.range(node), text(node), bound, operands, error);
    }

    /**
     * Adds the values of the largest subexpressions that TLC can evaluate. Descends into built-in Boolean operators,
     * since their operands say more than TRUE or FALSE.
     */
    private void addValues(SemanticNode node, Context context, Map<String, TlaValue> values) {
        TlaValue value = node instanceof OpApplNode ? valueIfDefined(node, context) : null;
        String operator = Nodes.operator(node);
        boolean isAtom = Set.of("$FcnApply", "$RcdSelect", "'").contains(operator);
        boolean isBoolean = value instanceof TlaValue.Bool;
        if (value != null && (!isBoolean || isAtom || Nodes.ownDefinition(node) != null)) {
            if (isWorthShowing(value, text(node))
                    && !text(node).endsWith("!" + value.toString().replace("\"", ""))) {
                values.put(text(node), value);
            }
        } else if (operator.equals("$BoundedExists") && holds(node, context)) {
            addWitnesses((OpApplNode) node, context, values);
        } else if (!isAtom && !operator.equals("UNCHANGED")) {
            Nodes.children(node).forEach(part -> addValues(part, context, values));
        }
    }

    private void addWitnesses(OpApplNode exists, Context context, Map<String, TlaValue> values) {
        IContextEnumerator instances = tool.contexts(exists, context, before, after, EvalControl.Clear);
        for (Context one = instances.nextElement(); one != null; one = instances.nextElement()) {
            if (holds(exists.getArgs()[0], one)) {
                addBound(exists, one, values);
                addValues(exists.getArgs()[0], one, values);
                return;
            }
        }
    }

    private static void addBound(OpApplNode quantifier, Context instance, Map<String, TlaValue> values) {
        for (FormalParamNode[] group : quantifier.getBdedQuantSymbolLists()) {
            for (FormalParamNode name : group) {
                if (instance.lookup(name) instanceof Value value) {
                    values.put(name.getName().toString(), TlcConversion.from(value));
                }
            }
        }
    }

    private static boolean isWorthShowing(TlaValue value, String text) {
        return !(value instanceof TlaValue.Opaque)
                && value.toString().length() <= MAX_TEXT_LENGTH
                && !value.toString().replace("\"", "").equals(text.replace("\"", ""));
    }

    private static String brief(String text) {
        String line = TlcConversion.plain(text)
                .replaceAll("line \\d+, col \\d+ to line \\d+, col \\d+ of module \\w+", "")
                .replaceAll("\\s+", " ")
                .strip();
        return line.length() <= MAX_TEXT_LENGTH ? line : line.substring(0, MAX_TEXT_LENGTH) + " ...";
    }

    private String text(SemanticNode node) {
        return sources.line(Nodes.range(node));
    }

    /** The evaluation context inside an INSTANCE: {@code context} plus the instance's substitutions. */
    public static Context within(Tool tool, SubstInNode instance, Context context) {
        Context inner = context;
        for (Subst substitution : instance.getSubsts()) {
            inner = inner.cons(substitution.getOp(), tool.getVal(substitution.getExpr(), context, false));
        }
        return inner;
    }

    // ------------------------------------------------------------------------------------------- which step is taken

    /** The value of e, in a conjunct {@code variable' = e} of an action; null if there is none, or it has no value. */
    @Nullable
    Value assigned(String variable, SemanticNode node, Context context) {
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null) {
            return definition.getArity() == 0 ? assigned(variable, definition.getBody(), context) : null;
        } else if (node instanceof LetInNode let) {
            return assigned(variable, let.getBody(), context);
        } else if (node instanceof SubstInNode instance) {
            return assigned(variable, instance.getBody(), within(tool, instance, context));
        } else if (Nodes.operator(node).equals("=")) {
            SemanticNode[] sides = Nodes.arguments(node);
            boolean assigns = Nodes.operator(sides[0]).equals("'")
                    && variable.equals(Nodes.variable(Nodes.arguments(sides[0])[0]));
            return assigns ? enumerated(sides[1], context) : null;
        }
        Value found = null;
        for (SemanticNode part : Nodes.isConjunction(node) ? Nodes.children(node) : List.<SemanticNode>of()) {
            found = found == null ? assigned(variable, part, context) : found;
        }
        return found;
    }

    /**
     * Evaluates a set or function eagerly; null if that fails. A lazy TLC value would keep all earlier states alive.
     */
    private @Nullable Value enumerated(SemanticNode node, Context context) {
        try {
            Value value = value(node, context);
            Value whole = value instanceof TupleValue ? value : value.toSetEnum();
            return (whole == null ? value.toFcnRcd() : whole).normalize();
        } catch (RuntimeException e) {
            return null;
        }
    }

    /** The arguments, by parameter name, of a call of {@code action} in a formula that holds on the step; else null. */
    @Nullable
    Map<String, TlaValue> arguments(SemanticNode node, Context context, String action) {
        if (!(node instanceof LevelNode formula && formula.getLevel() == LevelConstants.ActionLevel)
                || !holds(node, context)) {
            return null;
        } else if (node instanceof LetInNode let) {
            return arguments(let.getBody(), context, action);
        } else if (node instanceof SubstInNode instance) {
            return arguments(instance.getBody(), within(tool, instance, context), action);
        }
        OpApplNode application = (OpApplNode) node;
        OpDefNode definition = Nodes.ownDefinition(node);
        if (definition != null && definition.getName().equals(action)) {
            Map<String, TlaValue> arguments = new LinkedHashMap<>();
            for (int k = 0; k < definition.getArity(); k++) {
                arguments.put(
                        definition.getParams()[k].getName().toString(),
                        TlcConversion.from(value(application.getArgs()[k], context)));
            }
            return arguments;
        } else if (definition != null) {
            Context inner = tool.getOpContext(definition, application.getArgs(), context, false);
            return arguments(definition.getBody(), inner, action);
        }
        return argumentsInParts(application, context, action);
    }

    private @Nullable Map<String, TlaValue> argumentsInParts(OpApplNode node, Context context, String action) {
        Map<String, TlaValue> found = null;
        if (Nodes.operator(node).equals("$BoundedExists")) {
            IContextEnumerator instances = tool.contexts(node, context, before, after, EvalControl.Clear);
            for (Context one = instances.nextElement(); one != null && found == null; one = instances.nextElement()) {
                found = arguments(node.getArgs()[0], one, action);
            }
            return found;
        }
        for (SemanticNode part : Nodes.children(node)) {
            if (found == null && Nodes.operator(part).equals("$Pair")) {
                SemanticNode[] arm = Nodes.arguments(part);
                found = Nodes.isOther(arm[0]) || holds(arm[0], context) ? arguments(arm[1], context, action) : null;
            } else if (found == null) {
                found = arguments(part, context, action);
            }
        }
        return found;
    }
}
