package dev.checkedraft.spec.evaluation;

import static dev.checkedraft.spec.evaluation.TlcPlainValues.toJava;
import static dev.checkedraft.spec.evaluation.TlcPlainValues.toTlc;

import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SubstInNode;
import tlc2.tool.Action;
import tlc2.tool.EvalControl;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.FastTool;
import tlc2.util.Context;
import tlc2.value.impl.Applicable;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.Value;
import util.ToolIO;
import util.UniqueString;

/**
 * The implementation of {@link Stepper}, which runs in its own class loader.
 *
 * <p>TLC copies and sorts a set whenever it adds an element. So the variables that are sets are stored here, and are
 * empty in TLC's state. An action gets the whole of each set that it reads, but nothing of one that it only adds to.
 */
public final class TlcStepper implements Stepper {
    /** A name that a disjunct of Next binds, its set, and the variables on which that depends. */
    private record Bound(FormalParamNode name, SemanticNode set, Set<String> reads) {}

    private record Disjunct(List<Bound> bounds, SemanticNode action, Set<String> reads) {}

    private record Element(Value tlc, Object plain) {}

    private final FastTool tool;
    private final Map<String, Disjunct> next = new LinkedHashMap<>();
    private final Map<String, UniqueString> variables = new HashMap<>();
    private final Map<String, StoredSet> sets = new HashMap<>();
    private final TlcProperties properties;
    private TLCState state;
    private boolean checksSteps;

    public TlcStepper(Path folder, String module, Path config) {
        ToolIO.setMode(ToolIO.TOOL);
        String withoutExtension = config.toString().replaceFirst("\\.cfg$", "");
        tool = new FastTool(folder.toString(), module, withoutExtension, new SpecTree.InFolder(folder));
        TlcEvaluator.forgetConstantDefinitions(tool);
        TlcOverrides.install(tool);
        properties = new TlcProperties(tool, TlcStepper::reads);
        ModuleNode root = tool.getRootModule();
        for (OpDeclNode variable : root.getVariableDecls()) {
            variables.put(variable.getName().toString(), variable.getName());
        }
        SemanticNode relation = root.getOpDef("Next").getBody();
        if (!Nodes.operator(relation).equals("$DisjList")) {
            throw new IllegalArgumentException("expected Next to be a list of disjuncts");
        }
        Stream.of(Nodes.arguments(relation)).forEach(this::addDisjunct);
    }

    private void addDisjunct(SemanticNode disjunct) {
        List<Bound> bounds = new ArrayList<>();
        SemanticNode body = disjunct;
        while (body instanceof OpApplNode exists && Nodes.operator(body).equals("$BoundedExists")) {
            for (int group = 0; group < exists.getBdedQuantBounds().length; group++) {
                SemanticNode set = exists.getBdedQuantBounds()[group];
                for (FormalParamNode name : exists.getBdedQuantSymbolLists()[group]) {
                    bounds.add(new Bound(name, set, reads(set)));
                }
            }
            body = exists.getArgs()[0];
        }
        if (next.put(Nodes.operator(body), new Disjunct(bounds, body, reads(body))) != null) {
            throw new IllegalArgumentException("two disjuncts of Next have the action " + Nodes.operator(body));
        }
    }

    /** The variables in a formula, except in {@code UNCHANGED v} and {@code v' = v \cup ...}. */
    private static Set<String> reads(SemanticNode node) {
        String variable = Nodes.variable(node);
        if (variable != null) {
            return Set.of(variable);
        } else if (node instanceof SubstInNode instance) {
            Set<String> inner = reads(instance.getBody());
            Set<String> outer = new HashSet<>();
            Stream.of(instance.getSubsts())
                    .filter(one -> inner.contains(one.getOp().getName().toString()))
                    .forEach(one -> outer.addAll(reads(one.getExpr())));
            return Collections.unmodifiableSet(outer);
        } else if (Nodes.operator(node).equals("UNCHANGED")) {
            return Set.of();
        } else if (isAddition(node)) {
            return reads(Nodes.arguments(Nodes.arguments(node)[1])[1]);
        }
        OpDefNode definition = Nodes.ownDefinition(node);
        Set<String> found = new HashSet<>(definition == null ? Set.of() : reads(definition.getBody()));
        Nodes.children(node).forEach(part -> found.addAll(reads(part)));
        return Collections.unmodifiableSet(found);
    }

    private static boolean isAddition(SemanticNode node) {
        if (!Nodes.operator(node).equals("=")) {
            return false;
        }
        SemanticNode[] sides = Nodes.arguments(node);
        return Nodes.operator(sides[0]).equals("'")
                && Nodes.operator(sides[1]).equals("\\union")
                && Nodes.operator(Nodes.arguments(sides[0])[0]).equals(Nodes.variable(Nodes.arguments(sides[1])[0]));
    }

    @Override
    public void begin(Map<String, Object> constants) {
        for (OpDeclNode constant : tool.getRootModule().getConstantDecls()) {
            constant.setToolObject(
                    tool.getId(), toTlc(constants.get(constant.getName().toString())));
        }
        checksSteps = false;
        state = tool.getInitStates().elementAt(0);
        variables.forEach((name, variable) -> {
            if (state.lookup(variable) instanceof SetEnumValue) {
                sets.put(name, new StoredSet(variable));
            }
        });
        sets.values().forEach(set -> set.takeFrom(state, false));
    }

    @Override
    public List<String> actions() {
        return List.copyOf(next.keySet());
    }

    @Override
    public boolean step(String action, Object... witnesses) {
        Disjunct disjunct = next.get(action);
        if (disjunct == null || disjunct.bounds.size() != witnesses.length) {
            throw new AssertionError("Next has no action " + action + " with " + witnesses.length + " bound names");
        }
        Context context = Context.Empty;
        for (int k = 0; k < witnesses.length; k++) {
            Value witness = member(disjunct.bounds.get(k), witnesses[k], context);
            if (witness == null) {
                return false;
            }
            context = context.cons(disjunct.bounds.get(k).name, witness);
        }
        StateVec successors = tool.getNextStates(new Action(disjunct.action, context), stateWith(disjunct.reads));
        if (successors.size() == 0) {
            return false;
        }
        TLCState previous = checksSteps ? stateWith(properties.stepVariables()) : null;
        state = successors.elementAt(0);
        sets.forEach((name, set) -> set.takeFrom(state, disjunct.reads.contains(name)));
        if (checksSteps) {
            properties.checkStep(previous, stateWith(properties.stepVariables()));
        }
        return true;
    }

    /** The state, with the whole of each set among these variables. */
    private TLCState stateWith(Set<String> names) {
        TLCState view = state.copy();
        for (String name : names) {
            if (sets.containsKey(name)) {
                view.bind(variables.get(name), sets.get(name).whole());
            }
        }
        return view;
    }

    @Override
    public void discard(String variable) {
        sets.get(variable).isDiscarded = true;
    }

    @Override
    public void checkStepProperties() {
        checksSteps = true;
    }

    @Override
    public void checkInvariants() {
        properties.checkState(stateWith(sets.keySet()));
    }

    /** The value of a witness; null if it is not in its quantifier's set. */
    private Value member(Bound bound, Object witness, Context context) {
        TLCState view = state;
        Value value = witness instanceof Pattern ? null : toTlc(witness);
        for (String name : bound.reads) {
            if (sets.containsKey(name)) {
                value = sets.get(name).find(witness);
                if (value == null) {
                    return null;
                }
                view = state.copy().bind(variables.get(name), new SetEnumValue(value));
            }
        }
        return ((Value) tool.eval(bound.set, context, view)).member(value) ? value : null;
    }

    @Override
    public Object get(String variable, Object... arguments) {
        return toJava(value(variable, arguments));
    }

    @Override
    public long length(String variable, Object... arguments) {
        return value(variable, arguments).size();
    }

    private Value value(String variable, Object... arguments) {
        Value value = (Value) state.lookup(variables.get(variable));
        for (Object argument : arguments) {
            value = ((Applicable) value).apply(toTlc(argument), EvalControl.Clear);
        }
        return value;
    }

    @Override
    public boolean contains(String variable, Object element) {
        return sets.get(variable).find(element) != null;
    }

    @Override
    public Object find(String variable, Pattern pattern) {
        return toJava(sets.get(variable).find(pattern));
    }

    /** The value of a variable that is a set. */
    private static final class StoredSet {
        private final UniqueString variable;
        private final Set<Value> sorted = new TreeSet<>(Value::compareTo);
        private final List<Element> byAge = new ArrayList<>();

        /** All elements as one value; null if it is out of date. */
        private Value whole;

        private boolean isDiscarded;

        StoredSet(UniqueString variable) {
            this.variable = variable;
        }

        Value whole() {
            if (whole == null) {
                whole = new SetEnumValue(sorted.toArray(Value[]::new), true);
            }
            return whole;
        }

        Value find(Object wanted) {
            for (int k = byAge.size() - 1; k >= 0; k--) {
                Object plain = byAge.get(k).plain;
                if (wanted instanceof Pattern pattern ? pattern.matches(plain) : wanted.equals(plain)) {
                    return byAge.get(k).tlc;
                }
            }
            return null;
        }

        /** Moves the elements out of a state, which has either the whole set or only additions. */
        @SuppressWarnings("ReferenceEquality") // UNCHANGED passes on the same object
        void takeFrom(TLCState after, boolean isWhole) {
            Value value = (Value) after.lookup(variable);
            after.bind(variable, SetEnumValue.EmptySet);
            if (isDiscarded || value == (isWhole ? whole : SetEnumValue.EmptySet)) {
                return;
            }
            SetEnumValue set = (SetEnumValue) value.toSetEnum().normalize();
            if (isWhole) {
                sorted.removeIf(element -> !set.member(element));
                byAge.removeIf(element -> !set.member(element.tlc));
            }
            for (Value element : set.elems.toArray()) {
                if (sorted.add(element)) {
                    byAge.add(new Element(element, toJava(element)));
                }
            }
            whole = null;
        }
    }
}
