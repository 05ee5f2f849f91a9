package dev.checkedraft.replay.tlc;

import static dev.checkedraft.core.Action.CHANGE_VOTERS;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.eval.CompiledAction;
import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.trace.StateField;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.ReplayTool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.Value;

/**
 * {@code RaftTrace.tla} and the modules that extend it, parsed by TLC. This class interprets the actions that could not be compiled, and explains why
 * a step does not agree with an event.
 */
final class ParsedSpec {
    /**
     * The fields that are compared after a step. RaftTrace.tla has a definition for each, such as {@code SameRole} for
     * {@code role}.
     */
    private static final List<String> COMPARED =
            Stream.concat(StateField.NAMES.stream(), Stream.of("sent")).toList();

    private final ReplayTool tool;

    /** For each event name, the definition in RaftTrace.tla that tries all arguments of its action, such as ProposeStep. */
    private final Map<String, tlc2.tool.Action> steps = new HashMap<>();

    private final Map<Action, OpDefNode> actions = new EnumMap<>(Action.class);

    /**
     * The definitions {@code SameCurrentTerm} and so on, by the field that they compare, in the order of RaftTrace.tla.
     */
    private final Map<String, SemanticNode> comparisons = new LinkedHashMap<>();

    private final Map<Action, TlcChoices> choices = new ConcurrentHashMap<>();
    private final List<Branch> branches;
    private final OpDefNode next;
    private final boolean isInterpreted;

    /** @param isFixed whether all servers vote from the beginning to the end */
    ParsedSpec(ReplayTool tool, boolean isFixed, TraceSpec modules) {
        this.tool = tool;
        isInterpreted = modules.needsInterpreter(isFixed);
        List<OpDefNode> definitions = new ArrayList<>();
        for (Action action : Action.OF_RAFT) {
            OpDefNode step = tool.definition(action.label() + "Step");
            definitions.add(step);
            steps.put(action.label(), new tlc2.tool.Action(step.getBody(), Context.Empty, step));
            boolean isRedefined = !isFixed && tool.defines("Member" + action.label());
            actions.put(action, tool.definition((isRedefined ? "Membership!" : "") + action.label()));
        }
        if (!modules.substitutes().isValid("send-action")) {
            actions.put(Action.SEND_APPEND_ENTRIES, tool.definition("BoundedSend"));
        }
        if (!isFixed) {
            actions.put(CHANGE_VOTERS, tool.definition("Membership!ChangeVoters"));
        }
        for (String compared : COMPARED) {
            String comparison = "Same" + compared.substring(0, 1).toUpperCase(Locale.ROOT) + compared.substring(1);
            comparisons.put(compared, tool.definition(comparison).getBody());
        }
        branches = Branches.mark(tool, definitions, modules::text);
        next = tool.definition("ReplayNext");
    }

    /** Compiles all actions that can be compiled. */
    CompiledSpec compiled() {
        Map<Action, CompiledAction> compiled = new EnumMap<>(Action.class);
        if (!isInterpreted) {
            actions.forEach((action, definition) ->
                    CompiledAction.of(tool, definition).ifPresent(code -> compiled.put(action, code)));
        }
        Optional<CompiledAction> init = CompiledAction.ofInitial(tool, tool.definition(CompiledSpec.INITIAL));
        return new CompiledSpec(branches, compiled, this::any, init.orElse(null), initial());
    }

    /** @throws NotEvaluated unless there is exactly one initial state, and it has no messages */
    TLCState initial() {
        List<TLCState> states;
        try {
            states = new TlcChoices(tool.definition(CompiledSpec.INITIAL)).steps(() -> {
                StateVec all = tool.getInitStates();
                return IntStream.range(0, all.size()).mapToObj(all::elementAt).toList();
            });
        } catch (RuntimeException e) {
            throw EditedSteps.failure("Init", e);
        }
        if (states.size() != 1
                || !states.get(0).allAssigned()
                || Variables.messages(states.get(0)).size() > 0) {
            throw new Unreplayable(
                    "Init in Raft.tla has changed, but the validator needs exactly one initial state, without messages: "
                            + TraceSpec.ADVICE);
        }
        try {
            EditedSteps.checkTypes(states.get(0));
        } catch (RuntimeException e) {
            throw EditedSteps.failure("Init", e);
        }
        return states.get(0);
    }

    /**
     * Evaluates the steps of an action, with every combination of picks of its CHOOSE expressions.
     *
     * @throws NotEvaluated if the steps may depend on those picks
     */
    List<TLCState> checkingChoices(Action action, Supplier<List<TLCState>> steps) {
        return choices.computeIfAbsent(action, first -> new TlcChoices(definition(action)))
                .steps(steps);
    }

    CompiledAction any(String action) {
        return CompiledAction.of(tool, tool.definition(CompiledSpec.ANY + action))
                .orElseThrow(() -> new NotEvaluated(action
                        + " in AnyRaft.tla has changed, and the validator cannot compile it: " + TraceSpec.ADVICE));
    }

    ReplayTool tool() {
        return tool;
    }

    OpDefNode definition(Action action) {
        OpDefNode definition = actions.get(action);
        if (definition == null) {
            throw new AssertionError(action);
        }
        return definition;
    }

    /** The states after an event's action, for all arguments that RaftTrace.tla enumerates. */
    List<TLCState> enumeratedSteps(String event, TLCState before, CostModel visits) {
        tlc2.tool.Action step = steps.get(event);
        if (step == null) {
            throw new IllegalArgumentException("the spec does not define the action " + event);
        }
        return tool.successors(step, before, visits);
    }

    /** The states after {@code TraceNext}. */
    List<TLCState> next(TLCState before) {
        return tool.successors(next, before, CostModel.DO_NOT_RECORD);
    }

    /** The names of the fields that differ between a step and its event: state fields, and {@code sent}. */
    List<String> disagreements(TLCState before, TLCState after) {
        List<String> names = new ArrayList<>();
        comparisons.forEach((name, body) -> {
            Value isSame = tool.eval(body, Context.Empty, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD);
            if (!((BoolValue) isSame).val) {
                names.add(name);
            }
        });
        return names;
    }
}
