package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.syntax.Nodes;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.EvalControl;
import tlc2.tool.TLCState;
import tlc2.tool.coverage.CostModel;
import tlc2.tool.impl.FastTool;
import tlc2.util.Context;
import tlc2.value.impl.BoolValue;

/** Evaluates the properties that a module's THEOREMs claim, so that a new property needs no change to a test. */
final class TlcProperties {
    /** A formula {@code [A]_v}, and the variables in v. */
    private record StepProperty(SemanticNode formula, Set<String> subscript) {}

    private final FastTool tool;
    private final Map<String, SemanticNode> invariants = new LinkedHashMap<>();
    private final Map<String, StepProperty> stepProperties = new LinkedHashMap<>();
    private final Set<String> stepVariables = new HashSet<>();

    TlcProperties(FastTool tool, Function<SemanticNode, Set<String>> variablesOf) {
        this.tool = tool;
        Stream.of(tool.getRootModule().getTheorems())
                .flatMap(theorem -> Nodes.conjuncts(Nodes.arguments(theorem.getTheorem())[1]).stream())
                .forEach(property -> add(property, variablesOf));
    }

    /** A property is either {@code []} of named invariants, or the name of a formula {@code [][A]_v}. */
    private void add(SemanticNode property, Function<SemanticNode, Set<String>> variablesOf) {
        if (Nodes.operator(property).equals("[]")) {
            Nodes.conjuncts(Nodes.arguments(property)[0]).forEach(one -> invariants.put(Nodes.operator(one), one));
        } else {
            SemanticNode formula = Nodes.arguments(Nodes.ownDefinition(property).getBody())[0];
            Set<String> subscript = variablesOf.apply(Nodes.arguments(formula)[1]);
            stepProperties.put(Nodes.operator(property), new StepProperty(formula, subscript));
            stepVariables.addAll(variablesOf.apply(formula));
        }
    }

    /** The variables that the step properties read. */
    Set<String> stepVariables() {
        return stepVariables;
    }

    void checkState(TLCState state) {
        invariants.forEach((name, formula) -> check(name, formula, state, TLCState.Empty));
    }

    @SuppressWarnings("ReferenceEquality") // UNCHANGED passes on the same object
    void checkStep(TLCState before, TLCState after) {
        stepProperties.forEach((name, property) -> {
            if (property.subscript.stream().anyMatch(variable -> before.lookup(variable) != after.lookup(variable))) {
                check(name, property.formula, before, after);
            }
        });
    }

    private void check(String name, SemanticNode formula, TLCState before, TLCState after) {
        Object value = tool.eval(formula, Context.Empty, before, after, EvalControl.Clear, CostModel.DO_NOT_RECORD);
        if (!((BoolValue) value).val) {
            throw new AssertionError(name + " is violated");
        }
    }
}
