package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcConversion;
import dev.checkedraft.spec.result.Change;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.ReadingOrder;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.ShippedNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import util.UniqueString;

/** Turns a run into a counterexample whose steps have the names of the user's actions. */
final class RunText {
    /** A definition that assigns all of these variables counts as an action. Any other definition is a helper. */
    private static final List<String> ESSENTIAL = List.of("currentTerm", "log", "role");

    private RunText() {}

    static Counterexample of(Run run, LoadedSpec spec) {
        List<Counterexample.Step> steps = new ArrayList<>();
        Map<String, TlaValue> before = Map.of();
        for (Run at : run.prefixes()) {
            Map<String, TlaValue> after = at.error().isEmpty() ? values(at.state, spec) : before;
            steps.add(
                    at.length == 0
                            ? new Counterexample.Step("Init", null, null, after, List.of())
                            : step(at, spec, before, after));
            before = after;
        }
        return new Counterexample(steps, "");
    }

    private static Map<String, TlaValue> values(TLCState state, LoadedSpec spec) {
        Map<String, TlaValue> values = new LinkedHashMap<>();
        for (UniqueString variable : spec.variables) {
            String written = spec.module.writtenName(variable.toString());
            String name = variable.equals(written) ? written : "RaftProperties!" + written;
            values.put(name, TlcConversion.from(Values.of(state, variable)));
        }
        return ReadingOrder.ofVariables(values);
    }

    private static Counterexample.Step step(
            Run run, LoadedSpec spec, Map<String, TlaValue> before, Map<String, TlaValue> after) {
        List<Solver.Call> actions = actions(run.step);
        List<TlaValue> arguments = actions.isEmpty() ? List.of() : arguments(actions.get(0), run, spec);
        if (arguments.isEmpty()) {
            arguments = run.step.choices.stream()
                    .filter(choice -> choice.site() instanceof FormalParamNode)
                    .map(choice -> TlcConversion.from(choice.value()))
                    .toList();
        }
        boolean hasServer = !arguments.isEmpty()
                && run.setting.servers.stream().map(TlcConversion::from).anyMatch(arguments.get(0)::equals);
        return new Counterexample.Step(
                name(actions, run.disjunct.leaf()),
                hasServer ? TlaValue.plainText(arguments.get(0)) : null,
                detail(arguments.subList(hasServer ? 1 : 0, arguments.size()), run.sent),
                after,
                Change.between(before, after));
    }

    private static String name(List<Solver.Call> actions, @Nullable SemanticNode disjunct) {
        if (actions.isEmpty()) {
            return disjunct == null ? "Next" : unnamed(disjunct);
        }
        return actions.stream().map(call -> LoadedSpec.nameOf(call.node)).collect(Collectors.joining(" > "));
    }

    /** What a step shows besides its server: its other arguments, or the one message that it makes of several. */
    private static @Nullable TlaValue detail(List<TlaValue> arguments, List<Envelope> sent) {
        if (arguments.size() <= 1) {
            return arguments.isEmpty() ? null : arguments.get(0);
        }
        return sent.size() == 1 && arguments.stream().noneMatch(TlaValue.Struct.class::isInstance)
                ? TlcConversion.from(sent.get(0).message())
                : new TlaValue.Tuple(arguments);
    }

    static String unnamed(SemanticNode disjunct) {
        return "the disjunct in " + Nodes.place(disjunct);
    }

    /** The action of a step, followed by any that it delegates to. Definitions that only dispatch are left out. */
    static List<Solver.Call> actions(Solver step) {
        List<Solver.Call> named = step.calls.stream()
                .filter(call -> !Set.of("Next", "Receive", "Send").contains(LoadedSpec.nameOf(call.node)))
                .toList();
        List<Solver.Call> actions = new ArrayList<>(
                named.stream().filter(call -> isAction(call, step)).toList());
        while (actions.size() > 1 && actions.get(0).node.getArgs().length == 0) {
            actions.remove(0);
        }
        return actions.isEmpty()
                ? named.stream()
                        .filter(call -> !ShippedNames.ACTIONS.contains(LoadedSpec.nameOf(call.node)))
                        .limit(1)
                        .toList()
                : actions;
    }

    private static boolean isAction(Solver.Call call, Solver step) {
        // A call has no end if an error occurred in it.
        return call.endAssigned < 0
                || step.assigned.stream()
                        .limit(call.endAssigned)
                        .skip(call.firstAssigned)
                        .map(UniqueString::toString)
                        .toList()
                        .containsAll(ESSENTIAL);
    }

    private static List<TlaValue> arguments(Solver.Call call, Run run, LoadedSpec spec) {
        List<TlaValue> values = new ArrayList<>();
        for (SemanticNode argument : call.node.getArgs()) {
            try {
                values.add(TlcConversion.from(spec.value(argument, call.context, run.before(), run.state)));
            } catch (RuntimeException | StackOverflowError e) {
                // An operator, or an argument that the action did not need.
                values.add(new TlaValue.Atom("_"));
            }
        }
        return values;
    }
}
