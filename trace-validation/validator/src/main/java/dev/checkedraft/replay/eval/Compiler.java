package dev.checkedraft.replay.eval;

import dev.checkedraft.replay.eval.CompiledAction.NotCompiled;
import dev.checkedraft.spec.evaluation.TlcChoices;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ASTConstants;
import tla2sany.semantic.AtNode;
import tla2sany.semantic.ExprOrOpArgNode;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.LetInNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.NumeralNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.Subst;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.BuiltInOPs;
import tlc2.tool.TLCState;
import tlc2.tool.ToolGlobals;
import tlc2.tool.impl.ReplayTool;
import tlc2.util.Context;
import tlc2.value.impl.MethodValue;
import tlc2.value.impl.Value;

/**
 * Compiles TLC's syntax tree of one action to an {@link ExpressionTree}. Operators are inlined; arguments and LET
 * definitions are evaluated once, on first use.
 */
final class Compiler {
    /** The operators that make TLC branch when they appear as a conjunct of an action: disjunctions and quantifiers. */
    private static final Set<Integer> CHOICES =
            Set.of(ToolGlobals.OPCODE_lor, ToolGlobals.OPCODE_dl, ToolGlobals.OPCODE_be, ToolGlobals.OPCODE_bf);

    /** The {@link ExpressionTree} operators that are so cheap to evaluate that an argument with one needs no slot. */
    private static final Set<String> CHEAP = Set.of("number", "string", "constant", "folded", "slot", "defined");

    /** Where a node is in the action. */
    private enum Position {
        /**
         * It is a conjunct of the action itself. There, TLC treats a disjunction as a choice between steps, one for each
         * disjunct, and also looks for disjunctions inside quantifiers and definitions.
         */
        CONJUNCT,
        IN_EXPRESSION
    }

    private final ReplayTool tool;

    /** The expression for each parameter, bound identifier and LET definition in scope. */
    private final IdentityHashMap<SymbolNode, ExpressionTree> scope = new IdentityHashMap<>();

    /** The operators currently being inlined. */
    private final Set<OpDefNode> inlining = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The constants and library operators used so far, by name. */
    private final Map<String, Value> constants = new HashMap<>();

    /** The expression for {@code @}; null outside EXCEPT. */
    private @Nullable ExpressionTree at;

    /**
     * Whether this is the initial state, where {@code x = e} assigns x. Only an action may have disjunctions,
     * quantifiers and LET names as conjuncts. They are compiled as plain booleans, and not as a choice between steps.
     */
    private final boolean isInitial;

    /**
     * The number of coverage branches compiled so far. Callers compare it before and after compiling a subexpression.
     */
    private int markedCount;

    private int slots;

    Compiler(ReplayTool tool, boolean isInitial) {
        this.tool = tool;
        this.isInitial = isInitial;
    }

    CompiledAction action(OpDefNode definition) {
        FormalParamNode[] parameters = definition.getParams();
        for (FormalParamNode parameter : parameters) {
            scope.put(parameter, ExpressionTree.of("slot", ExpressionTree.of(slots++)));
        }
        ExpressionTree body = compile(definition.getBody(), Position.CONJUNCT);
        return new CompiledAction(body, parameters.length, slots, constants);
    }

    // ---------------------------------------------------------------------------------------------------------- names

    /**
     * Gives a definition a new slot, and appends the slot and the definition to {@code let}, the arguments of a "let"
     * tree. Returns a reference to the definition.
     */
    private ExpressionTree define(ExpressionTree definition, List<ExpressionTree> let) {
        ExpressionTree slot = ExpressionTree.of(slots++);
        let.add(slot);
        let.add(definition);
        return ExpressionTree.of("defined", slot);
    }

    private static ExpressionTree with(List<ExpressionTree> let, ExpressionTree body) {
        if (let.isEmpty()) {
            return body;
        }
        let.add(body);
        return new ExpressionTree("let", List.copyOf(let));
    }

    private ExpressionTree let(LetInNode node, Position position) {
        List<ExpressionTree> let = new ArrayList<>();
        for (OpDefNode definition : node.getLets()) {
            // Definitions with parameters are inlined where they are used.
            if (definition.getArity() == 0) {
                scope.put(definition, define(state(definition.getBody()), let));
            }
        }
        ExpressionTree body = compile(node.getBody(), position);
        for (OpDefNode definition : node.getLets()) {
            scope.remove(definition);
        }
        return with(let, body);
    }

    private ExpressionTree inline(OpDefNode definition, Position position, ExpressionTree... arguments) {
        if (!inlining.add(definition)) {
            throw new NotCompiled(definition.getName() + " is recursive");
        }
        FormalParamNode[] parameters = definition.getParams();
        List<ExpressionTree> let = new ArrayList<>();
        for (int k = 0; k < parameters.length; k++) {
            ExpressionTree argument = arguments[k];
            scope.put(parameters[k], CHEAP.contains(argument.operator()) ? argument : define(argument, let));
        }
        ExpressionTree body = compile(definition.getBody(), position);
        for (FormalParamNode parameter : parameters) {
            scope.remove(parameter);
        }
        inlining.remove(definition);
        return with(let, body);
    }

    // ---------------------------------------------------------------------------------------------------- expressions

    private ExpressionTree compile(SemanticNode node, Position position) {
        ExpressionTree code = unmarked(node, position);
        int mark = tool.markOf(node);
        if (mark < 0) {
            return code;
        }
        markedCount++;
        return ExpressionTree.of("branch", ExpressionTree.of(mark), code);
    }

    private ExpressionTree unmarked(SemanticNode node, Position position) {
        if (node instanceof OpApplNode application) {
            int opcode = BuiltInOPs.getOpCode(application.getOperator().getName());
            return opcode == 0 ? named(application, position) : builtIn(opcode, application, position);
        }
        if (node instanceof LetInNode let) {
            return let(let, position);
        }
        if (node instanceof SubstInNode instance) {
            return instance(instance, position);
        }
        if (node instanceof NumeralNode numeral) {
            return ExpressionTree.of("number", ExpressionTree.of(numeral.val()));
        }
        if (node instanceof StringNode string) {
            return ExpressionTree.of("string", ExpressionTree.of(string.getRep()));
        }
        if (node instanceof AtNode && at != null) {
            return at;
        }
        throw unsupported(node);
    }

    /** An expression from an instantiated module. Its constants are replaced; its variables keep their names. */
    private ExpressionTree instance(SubstInNode node, Position position) {
        for (Subst substitution : node.getSubsts()) {
            SymbolNode name = substitution.getOp();
            if (!(substitution.getExpr() instanceof OpApplNode by) || by.getArgs().length > 0) {
                throw unsupported(node);
            }
            if (!isVariable(name)) {
                scope.put(name, state(by));
            } else if (!by.getOperator().getName().equals(name.getName())) {
                throw unsupported(node);
            }
        }
        return compile(node.getBody(), position);
    }

    private static NotCompiled unsupported(SemanticNode node) {
        return new NotCompiled(node.getLocation() + ": not supported by the compiler, so TLC evaluates it");
    }

    /** Compiles an expression that reads only the state before the step. */
    private ExpressionTree state(ExprOrOpArgNode node) {
        if (node.getLevel() >= LevelConstants.ActionLevel) {
            throw unsupported(node);
        }
        return compile(node, Position.IN_EXPRESSION);
    }

    private ExpressionTree[] states(ExprOrOpArgNode... nodes) {
        return Arrays.stream(nodes).map(this::state).toArray(ExpressionTree[]::new);
    }

    private ExpressionTree named(OpApplNode node, Position position) {
        SymbolNode operator = node.getOperator();
        ExpressionTree code = scope.get(operator);
        if (code != null) {
            if (position == Position.CONJUNCT && isInitial) {
                throw unsupported(node);
            }
            return code;
        }
        ExpressionTree[] arguments = states(node.getArgs());
        String name = operator.getName().toString();
        Object meaning = tool.lookup(operator, Context.Empty, false);
        if (meaning instanceof MethodValue method) {
            constants.put(name, method);
            return of("library", ExpressionTree.of(name), arguments);
        }
        if (meaning instanceof Value value && arguments.length == 0) {
            return constant(operator, value, position);
        }
        if (meaning instanceof OpDefNode definition) {
            if (arguments.length > 0 || definition.getLevel() != LevelConstants.ConstantLevel) {
                return inline(definition, position, arguments);
            }
            // Definitions in RaftReplay.tla, such as the quorums, depend on the trace.
            return definition.getLocation().source().equals("RaftReplay")
                    ? namedConstant(name, tool.value(definition, TLCState.Empty))
                    : folded(definition, position);
        }
        if (isVariable(operator)) {
            return ExpressionTree.of("variable", ExpressionTree.of(name));
        }
        throw unsupported(node);
    }

    private static ExpressionTree of(String operator, ExpressionTree first, ExpressionTree... others) {
        return new ExpressionTree(
                operator, Stream.concat(Stream.of(first), Arrays.stream(others)).toList());
    }

    /**
     * Compiles a name that TLC has already evaluated to a constant. A definition from a Raft spec is compiled from its
     * body, so that the result is valid for any cluster. Any other name, or a body with coverage branches, becomes a
     * named constant with TLC's value.
     */
    private ExpressionTree constant(SymbolNode operator, Value value, Position position) {
        if (operator instanceof OpDefNode definition && isFromRaftSpec(definition)) {
            int before = markedCount;
            ExpressionTree body = folded(definition, position);
            if (markedCount == before) {
                return body;
            }
        }
        return namedConstant(operator.getName().toString(), value);
    }

    /** A constant that is compiled to its name only, because its value differs between traces. */
    private ExpressionTree namedConstant(String name, Value value) {
        constants.put(name, value);
        return ExpressionTree.of("constant", ExpressionTree.of(name));
    }

    /** Whether the definition is in one of the Raft specs, whose text is the same for every cluster. */
    private static boolean isFromRaftSpec(OpDefNode definition) {
        return Set.of("Raft", "AnyRaft", "RaftMembership")
                .contains(definition.getLocation().source());
    }

    /**
     * Compiles a constant definition, and marks it for the linker to replace by its value. A definition with coverage
     * branches is not marked, since each evaluation must be counted.
     */
    private ExpressionTree folded(OpDefNode definition, Position position) {
        int before = markedCount;
        ExpressionTree body = inline(definition, position);
        return markedCount > before ? body : ExpressionTree.of("folded", body);
    }

    private ExpressionTree builtIn(int opcode, OpApplNode node, Position position) {
        ExprOrOpArgNode[] args = node.getArgs();
        if (position == Position.CONJUNCT && CHOICES.contains(opcode)) {
            if (isInitial) {
                throw unsupported(node);
            }
            return state(node);
        }
        return switch (opcode) {
            case ToolGlobals.OPCODE_land, ToolGlobals.OPCODE_cl ->
                new ExpressionTree(
                        "all",
                        Arrays.stream(args).map(arg -> compile(arg, position)).toList());
            case ToolGlobals.OPCODE_ite ->
                ExpressionTree.of("choice", state(args[0]), compile(args[1], position), compile(args[2], position));
            case ToolGlobals.OPCODE_case -> cases(position, args);
            case ToolGlobals.OPCODE_implies -> ExpressionTree.of("implies", state(args[0]), compile(args[1], position));
            case ToolGlobals.OPCODE_eq -> equation(position, args);
            case ToolGlobals.OPCODE_unchanged ->
                new ExpressionTree("unchanged", variables(args[0]).toList());
            case ToolGlobals.OPCODE_exc -> except(args);
            case ToolGlobals.OPCODE_rc -> record(args);
            case ToolGlobals.OPCODE_rs ->
                ExpressionTree.of("field", state(args[0]), ExpressionTree.of(((StringNode) args[1]).getRep()));
            case ToolGlobals.OPCODE_bf -> loop("every", node);
            case ToolGlobals.OPCODE_be -> loop("some", node);
            case ToolGlobals.OPCODE_bc -> loop("choose", node);
            case ToolGlobals.OPCODE_sso -> loop("filtered", node);
            case ToolGlobals.OPCODE_soa -> loop("mapped", node);
            case ToolGlobals.OPCODE_fc -> loop("function", node);
            default -> of("builtin", ExpressionTree.of(opcode), states(args));
        };
    }

    private ExpressionTree cases(Position position, ExprOrOpArgNode... pairs) {
        List<ExpressionTree> choice = new ArrayList<>();
        for (ExprOrOpArgNode pair : pairs) {
            @Nullable ExprOrOpArgNode[] arm = ((OpApplNode) pair).getArgs();
            ExprOrOpArgNode guard = arm[0];
            ExprOrOpArgNode body = arm[1];
            if (body == null) {
                throw unsupported(pair);
            }
            // The last arm, OTHER, has no guard.
            if (guard != null) {
                choice.add(state(guard));
            }
            choice.add(compile(body, position));
        }
        return new ExpressionTree("choice", choice);
    }

    /** {@code [f EXCEPT ![index] = e, ...]}. */
    private ExpressionTree except(ExprOrOpArgNode... args) {
        ExpressionTree function = state(args[0]);
        for (int k = 1; k < args.length; k++) {
            ExprOrOpArgNode[] pair = ((OpApplNode) args[k]).getArgs();
            ExprOrOpArgNode[] path = ((OpApplNode) pair[0]).getArgs();
            if (path.length != 1) {
                throw unsupported(args[k]);
            }
            ExpressionTree index = state(path[0]);
            ExpressionTree outer = at;
            ExpressionTree old = ExpressionTree.of(slots++);
            at = ExpressionTree.of("slot", old);
            ExpressionTree value = state(pair[1]);
            at = outer;
            function = ExpressionTree.of("except", function, index, old, value);
        }
        return function;
    }

    private ExpressionTree record(ExprOrOpArgNode... pairs) {
        List<ExpressionTree> fields = new ArrayList<>();
        for (ExprOrOpArgNode pair : pairs) {
            ExprOrOpArgNode[] field = ((OpApplNode) pair).getArgs();
            fields.add(ExpressionTree.of(((StringNode) field[0]).getRep()));
            fields.add(state(field[1]));
        }
        return new ExpressionTree("record", fields);
    }

    /** Compiles a quantifier, a CHOOSE, or a set or function constructor. Only one bound identifier is supported. */
    private ExpressionTree loop(String kind, OpApplNode node) {
        FormalParamNode[][] bound = node.getBdedQuantSymbolLists();
        if (bound.length != 1 || bound[0].length != 1 || node.isBdedQuantATuple()[0] || TlcChoices.mayPickName(node)) {
            throw unsupported(node);
        }
        ExpressionTree set = state(node.getBdedQuantBounds()[0]);
        ExpressionTree slot = ExpressionTree.of(slots++);
        scope.put(bound[0][0], ExpressionTree.of("slot", slot));
        int before = markedCount;
        ExpressionTree body = state(node.getArgs()[0]);
        scope.remove(bound[0][0]);
        if (kind.equals("function") && markedCount > before) {
            // TLC evaluates a function's body lazily, so the coverage counts would differ from TLC's.
            throw unsupported(node);
        }
        return ExpressionTree.of(kind, slot, set, body);
    }

    // -------------------------------------------------------------------------------------------------------- actions

    /**
     * Compiles {@code a = b}. This is an assignment if a is a primed variable, or a variable in the initial predicate.
     */
    private ExpressionTree equation(Position position, ExprOrOpArgNode... sides) {
        boolean isPrimed = sides[0] instanceof OpApplNode left
                && BuiltInOPs.getOpCode(left.getOperator().getName()) == ToolGlobals.OPCODE_prime;
        SemanticNode assigned = isPrimed ? ((OpApplNode) sides[0]).getArgs()[0] : sides[0];
        if ((isPrimed || (isInitial && position == Position.CONJUNCT))
                && assigned instanceof OpApplNode variable
                && isVariable(variable.getOperator())) {
            return ExpressionTree.of(
                    "next", ExpressionTree.of(variable.getOperator().getName()), state(sides[1]));
        }
        return ExpressionTree.of("equal", state(sides[0]), state(sides[1]));
    }

    private static boolean isVariable(SymbolNode name) {
        return name.getKind() == ASTConstants.VariableDeclKind;
    }

    /** The variable names in the argument of UNCHANGED: a variable, a tuple, or a definition that expands to either. */
    private Stream<ExpressionTree> variables(SemanticNode node) {
        if (node instanceof OpApplNode application) {
            SymbolNode operator = application.getOperator();
            if (isVariable(operator)) {
                return Stream.of(ExpressionTree.of(operator.getName()));
            }
            if (BuiltInOPs.getOpCode(operator.getName()) == ToolGlobals.OPCODE_tup) {
                return Arrays.stream(application.getArgs()).flatMap(this::variables);
            }
            if (application.getArgs().length == 0
                    && tool.lookup(operator, Context.Empty, false) instanceof OpDefNode definition) {
                return variables(definition.getBody());
            }
        }
        throw unsupported(node);
    }
}
