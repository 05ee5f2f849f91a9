package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.ReadingOrder;
import dev.checkedraft.spec.result.SourceText;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.Edits;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.SpecTree;
import dev.checkedraft.spec.syntax.Subformulas;
import dev.checkedraft.spec.syntax.TheoremProperty;
import dev.checkedraft.spec.syntax.UsedVariables;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.ExprNode;
import tla2sany.semantic.LevelConstants;
import tla2sany.semantic.ModuleNode;
import tla2sany.semantic.OpDeclNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.StringNode;
import tla2sany.semantic.SubstInNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.Action;
import tlc2.tool.StateVec;
import tlc2.tool.TLCState;
import tlc2.tool.impl.ChoosingTool;
import tlc2.tool.impl.Tool;
import tlc2.util.Context;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.SetCupValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.ToolIO;
import util.UniqueString;

/** The implementation of {@link Evaluator}, which runs only in an {@link Evaluator.Loader}. */
public final class TlcEvaluator implements Evaluator {
    private final ChoosingTool tool;
    private final Path folder;
    private final TlcScreen screen;
    private SourceText sources;
    private final Map<String, OpDeclNode> variables = new LinkedHashMap<>();
    private final Map<String, OpDefNode> definitions = new HashMap<>();

    private final Map<String, List<TheoremProperty>> properties = new HashMap<>();

    /** The CHOOSE expressions of each formula. */
    private final Map<SemanticNode, TlcChoices> choices = new HashMap<>();

    /** The constant values that are currently installed in TLC; null if they must be installed again. */
    private @Nullable Map<String, Value> current;

    private @Nullable TlcNext next;

    public TlcEvaluator(Path folder, String module, Path config) {
        tool = load(folder, module, config);
        tool.delegateChoices();
        screen = new TlcScreen(tool);
        this.folder = folder;
        sources = new SourceText(List.of(folder));
        for (OpDeclNode variable : tool.getRootModule().getVariableDecls()) {
            variables.put(variable.getName().toString(), variable);
        }
        for (OpDefNode definition : tool.getRootModule().getOpDefs()) {
            definitions.putIfAbsent(definition.getName().toString(), definition);
        }
    }

    /** Loads a module whose constants get their values later. */
    public static ChoosingTool load(Path folder, String module, Path config) {
        ToolIO.setMode(ToolIO.TOOL);
        String withoutExtension = config.toString().replaceFirst("\\.cfg$", "");
        ChoosingTool tool =
                new ChoosingTool(folder.toString(), module, withoutExtension, new SpecTree.InFolder(folder));
        forgetConstantDefinitions(tool);
        return tool;
    }

    /** Clears TLC's cached values of constant definitions, which it computed from the placeholder constants. */
    static void forgetConstantDefinitions(Tool tool) {
        for (ModuleNode each : tool.getSpecProcessor().getModuleTbl().getModuleNodes()) {
            for (OpDefNode definition : Nodes.definitions(each)) {
                if (definition.getArity() == 0 && !SpecTree.isStandard(definition)) {
                    definition.setToolObject(tool.getId(), definition);
                }
            }
        }
    }

    @Override
    public State newState() {
        return new TlcState(TLCState.Empty.createEmpty(), new HashMap<>());
    }

    @Override
    public long work() {
        synchronized (tool) {
            return tool.work();
        }
    }

    @Override
    public void replaceString(Place place, TlaValue value) {
        synchronized (tool) {
            Set<Integer> seen = new HashSet<>();
            for (OpDefNode definition : tool.getRootModule().getOpDefs()) {
                replaceString(definition, place, TlcConversion.of(value), seen);
            }
        }
    }

    private void replaceString(SemanticNode node, Place place, Value value, Set<Integer> seen) {
        if (!node.getLocation().source().equals(place.module()) || !seen.add(node.getUid())) {
            return;
        }
        if (node instanceof StringNode && Nodes.range(node).equals(place)) {
            node.setToolObject(tool.getId(), value);
        }
        OpDefNode definition = Nodes.mentioned(node);
        if (definition != null) {
            replaceString(definition, place, value, seen);
        }
        Nodes.children(node).forEach(part -> replaceString(part, place, value, seen));
    }

    @Override
    public void quoteFrom(Path written) {
        synchronized (tool) {
            sources = new SourceText(List.of(written, folder));
        }
    }

    @Override
    public List<Premise> premisesBesides(String formula, Set<Place> met) {
        synchronized (tool) {
            return new TlcPremises(tool, met).others(definition(formula), sources);
        }
    }

    @Override
    public List<String> actions() {
        synchronized (tool) {
            return next().actions();
        }
    }

    @Override
    public boolean isSpecOfInitAndNext() {
        return Nodes.conjuncts(body("Spec")).stream().allMatch(part -> isUseOf("Init", part) || isAlwaysNext(part));
    }

    private boolean isAlwaysNext(SemanticNode node) {
        if (!Nodes.operator(node).equals("[]")) {
            return false;
        }
        SemanticNode step = Nodes.arguments(node)[0];
        return Nodes.operator(step).equals("$SquareAct") && isUseOf("Next", Nodes.arguments(step)[0]);
    }

    private boolean isUseOf(String operator, SemanticNode node) {
        return Objects.equals(definition(operator), Nodes.definition(node));
    }

    private TlcNext next() {
        TlcNext known = next;
        if (known == null) {
            known = new TlcNext(tool);
            known.add(body("Next"));
            next = known;
        }
        return known;
    }

    @Override
    public void boundQuantifiers(List<String> formulas, String numbers) {
        synchronized (tool) {
            TlcBounds.replaceNat(
                    formulas.stream().map(this::body).toList(), List.of(body("Init"), body("Next")), body(numbers));
        }
    }

    private ExprNode body(String operator) {
        return definition(operator).getBody();
    }

    private OpDefNode definition(String name) {
        OpDefNode definition = definitions.get(name);
        if (definition == null) {
            throw new IllegalArgumentException(tool.getRootName() + " has no operator " + name);
        }
        return definition;
    }

    /** The properties of a module's theorems. If the module is instantiated, they have that instance's substitutions. */
    private List<TheoremProperty> propertiesOf(String module) {
        List<TheoremProperty> own = TheoremProperty.of(
                tool.getSpecProcessor().getModuleTbl().getModuleNode(UniqueString.uniqueStringOf(module)));
        for (OpDefNode definition : definitions.values()) {
            if (definition.getName().toString().matches("\\w+!Spec")
                    && definition.getBody() instanceof SubstInNode instance
                    && instance.getInstantiatedModule().getName().equals(module)) {
                return own.stream().map(property -> property.within(instance)).toList();
            }
        }
        return own;
    }

    private SymbolNode symbol(String name) {
        return Stream.<SymbolNode>of(tool.getRootModule().getConstantDecls())
                .filter(constant -> constant.getName().equals(name))
                .findFirst()
                .orElseGet(() -> definition(name));
    }

    /** A {@link State} backed by TLC. Its methods lock the tool, because all states share its constants and names. */
    private final class TlcState implements State {
        private final TLCState state;
        private final Map<String, Value> constants;

        TlcState(TLCState state, Map<String, Value> constants) {
            this.state = state;
            this.constants = constants;
        }

        private Value get(String name) {
            OpDeclNode variable = variables.get(name);
            Value value = variable == null ? constants.get(name) : (Value) state.lookup(variable.getName());
            if (value == null) {
                throw new IllegalStateException(name + " is undefined");
            }
            return value;
        }

        private void put(String name, Value value) {
            OpDeclNode variable = variables.get(name);
            if (variable == null) {
                constants.put(name, value);
                current = null;
            } else {
                state.bind(variable.getName(), value);
            }
        }

        @Override
        public void set(String name, TlaValue value) {
            synchronized (tool) {
                put(name, TlcConversion.of(value));
            }
        }

        @Override
        public void set(String variable, TlaValue argument, TlaValue value) {
            synchronized (tool) {
                put(variable, TlcConversion.of(argument), TlcConversion.of(value));
            }
        }

        private void put(String variable, Value argument, Value value) {
            FcnRcdValue function = (FcnRcdValue) get(variable);
            Value[] values = function.values.clone();
            values[Arrays.asList(function.domain).indexOf(argument)] = value;
            put(variable, new FcnRcdValue(function.domain, values, true));
        }

        @Override
        public void splice(String variable, TlaValue argument, int kept, List<TlaValue> appended) {
            synchronized (tool) {
                Value at = TlcConversion.of(argument);
                Value[] old = ((TupleValue) ((FcnRcdValue) get(variable)).select(at)).elems;
                Value[] elements = new Value[kept + appended.size()];
                System.arraycopy(old, 0, elements, 0, kept);
                System.arraycopy(TlcConversion.of(appended), 0, elements, kept, appended.size());
                put(variable, at, new TupleValue(elements));
            }
        }

        @Override
        public boolean add(String name, TlaValue element) {
            synchronized (tool) {
                SetEnumValue old = (SetEnumValue) get(name);
                SetEnumValue more = TlcConversion.with(old, TlcConversion.of(element));
                put(name, more);
                return more.elems.size() > old.elems.size();
            }
        }

        @Override
        public Map<String, TlaValue> variables() {
            synchronized (tool) {
                Map<String, TlaValue> values = new TreeMap<>();
                for (String name : variables.keySet()) {
                    if (state.lookup(UniqueString.uniqueStringOf(name)) instanceof Value value) {
                        values.put(name, TlcConversion.from(value));
                    }
                }
                return ReadingOrder.ofVariables(values);
            }
        }

        /**
         * Installs this state's constants in TLC, and returns an evaluator for formulas on the step to {@code after}.
         */
        @SuppressWarnings("ReferenceEquality") // identity is enough to tell that the constants are installed
        private TlcFormulas formulas(TLCState after) {
            if (current != constants) {
                constants.forEach((name, value) -> symbol(name).setToolObject(tool.getId(), value));
                current = constants;
            }
            return new TlcFormulas(tool, sources, state, after);
        }

        @Override
        public boolean mayFail(String formula) {
            synchronized (tool) {
                formulas(TLCState.Empty);
                return screen.mayFail(body(formula), state);
            }
        }

        @Override
        public boolean isAssumed() {
            synchronized (tool) {
                TlcFormulas formulas = formulas(TLCState.Empty);
                return checkableAssumptions(formulas).stream().allMatch(one -> formulas.failure(one) == null);
            }
        }

        @Override
        public @Nullable AssumedValues assume() {
            synchronized (tool) {
                TlcFormulas formulas = formulas(TLCState.Empty);
                List<SemanticNode> aboutValue = new ArrayList<>();
                for (SemanticNode assumption : checkableAssumptions(formulas)) {
                    Set<String> used = UsedVariables.of(assumption);
                    if (Edits.isSkippedInTraces(used)) {
                        continue;
                    }
                    if (used.contains("Value")) {
                        aboutValue.add(assumption);
                    } else if (formulas.failure(assumption) != null) {
                        throw new NotEvaluated("the ASSUME at " + Nodes.place(assumption)
                                + " does not hold for these servers, so the spec says nothing about them");
                    }
                }
                return aboutValue.isEmpty()
                        ? null
                        : new TraceValueSet(new TlcValueSet(tool, symbol("Value"), aboutValue));
            }
        }

        /** The conjuncts of the assumptions, except those of an AXIOM that TLC cannot evaluate, which are for a prover. */
        private List<SemanticNode> checkableAssumptions(TlcFormulas formulas) {
            ExprNode[] all = tool.getAssumptions();
            return IntStream.range(0, all.length)
                    .boxed()
                    .flatMap(k -> Subformulas.conjuncts(all[k])
                            .filter(one -> !tool.getAssumptionIsAxiom()[k] || canEvaluate(one, formulas)))
                    .toList();
        }

        /** An assumption about Value may need values of a certain type, as {@code Len(v)} does, so this tries each type. */
        private boolean canEvaluate(SemanticNode assumption, TlcFormulas formulas) {
            Stream<Context> contexts = TlcValueSet.mentionsValue(assumption)
                    ? TlcValueSet.sampleSets().map(set -> Context.Empty.cons(symbol("Value"), set))
                    : Stream.of(Context.Empty);
            return contexts.anyMatch(context -> formulas.valueIfDefined(assumption, context) != null);
        }

        /** Calls a {@link TlcValueSet} with the evaluator locked, and with this state's constants. */
        private final class TraceValueSet implements AssumedValues {
            private final TlcValueSet values;

            TraceValueSet(TlcValueSet values) {
                this.values = values;
            }

            @Override
            public boolean add(TlaValue value) {
                synchronized (tool) {
                    formulas(TLCState.Empty);
                    Value element = TlcConversion.of(value);
                    boolean isNew = !values.contains(element);
                    values.add(element);
                    return isNew;
                }
            }

            @Override
            public void assign(Set<TlaValue> unknown) {
                synchronized (tool) {
                    formulas(TLCState.Empty);
                    Value set = values.witness();
                    put(
                            "Value",
                            unknown.isEmpty()
                                    ? set
                                    : new SetCupValue(set, TlcConversion.of(new TlaValue.Set(unknown))));
                }
            }
        }

        @Override
        public void checkChoices(String formula) {
            synchronized (tool) {
                formulas(TLCState.Empty);
                ExprNode body = body(formula);
                TlcChoices open = choices.computeIfAbsent(body, TlcChoices::new);
                if (open.sites().isEmpty()) {
                    return;
                }
                open.steps(() -> {
                    try {
                        StateVec found = body.getLevel() == LevelConstants.ActionLevel
                                ? tool.getNextStates(new Action(body, Context.Empty), state)
                                : tool.getInitStates();
                        return IntStream.range(0, found.size())
                                .mapToObj(found::elementAt)
                                .toList();
                    } catch (RuntimeException e) {
                        // The formula has no value with these picks.
                        return List.of();
                    }
                });
            }
        }

        @Override
        public @Nullable FailingPart failure(String formula) {
            synchronized (tool) {
                return formulas(TLCState.Empty).failure(body(formula));
            }
        }

        @Override
        public @Nullable FailingPart failure(String formula, State after) {
            synchronized (tool) {
                return formulas(((TlcState) after).state).failure(body(formula));
            }
        }

        @Override
        public @Nullable FailingPart failureOfAction(String formula, State after) {
            synchronized (tool) {
                return formulas(((TlcState) after).state).failureOfAction(body(formula));
            }
        }

        @Override
        public @Nullable FailingPart failureOfProperty(String module, int index, State after) {
            synchronized (tool) {
                TheoremProperty property = properties
                        .computeIfAbsent(module, TlcEvaluator.this::propertiesOf)
                        .get(index);
                Supplier<@Nullable FailingPart> failure =
                        () -> formulas(((TlcState) after).state).failure(property);
                TlcChoices open = choices.computeIfAbsent(property.formula(), TlcChoices::new);
                return open.holds(() -> failure.get() == null) ? null : failure.get();
            }
        }

        @Override
        public boolean premises(String formula, State after, Set<Place> met) {
            synchronized (tool) {
                formulas(TLCState.Empty);
                return new TlcPremises(tool, met).meet(definition(formula), state, ((TlcState) after).state);
            }
        }

        @Override
        public State copy() {
            synchronized (tool) {
                return new TlcState(state.copy(), constants);
            }
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // most values are the same object, which saves comparing them
        public boolean hasSame(String variable, State other) {
            synchronized (tool) {
                Value theirs = ((TlcState) other).get(variable);
                return get(variable) == theirs || get(variable).equals(theirs);
            }
        }

        @Override
        public boolean assign(String variable, String action, State before) {
            synchronized (tool) {
                Value value = ((TlcState) before).formulas(state).assigned(variable, body(action), Context.Empty);
                if (value != null) {
                    put(variable, value);
                }
                return value != null;
            }
        }

        @Override
        public @Nullable State initial() {
            synchronized (tool) {
                formulas(TLCState.Empty);
                StateVec all = tool.getInitStates();
                return all.size() == 0 ? null : new TlcState(all.elementAt(0), constants);
            }
        }

        @Override
        public @Nullable TlaValue value(String operator, TlaValue... arguments) {
            synchronized (tool) {
                OpDefNode definition = definitions.get(operator);
                if (definition == null) {
                    return null;
                }
                Context context = Context.Empty;
                for (int k = 0; k < arguments.length; k++) {
                    context = context.cons(definition.getParams()[k], TlcConversion.of(arguments[k]));
                }
                return formulas(TLCState.Empty).valueIfDefined(definition.getBody(), context);
            }
        }

        @Override
        public @Nullable Step step(String action, List<TlaValue> usual, int seed) {
            synchronized (tool) {
                formulas(TLCState.Empty);
                Map<String, TlaValue> witnesses = new LinkedHashMap<>();
                try {
                    TLCState after = next().step(state, action, usual, seed, witnesses);
                    return after == null ? null : stepTo(new TlcState(after, constants), action, witnesses);
                } catch (RuntimeException e) {
                    // TLC cannot evaluate the action with these quantifier values.
                    return null;
                }
            }
        }

        @SuppressWarnings("ReferenceEquality") // most values are the same object, which saves comparing them
        private @Nullable Step stepTo(TlcState after, String action, Map<String, TlaValue> witnesses) {
            Set<String> changed = new HashSet<>();
            for (String name : variables.keySet()) {
                Value value = after.get(name);
                if (value != get(name) && !value.equals(get(name))) {
                    value.deepNormalize();
                    changed.add(name);
                }
            }
            return changed.isEmpty() ? null : new Step(action, witnesses, changed, after);
        }

        @Override
        public @Nullable FailingPart detailedFailure(String formula, State after) {
            synchronized (tool) {
                return formulas(((TlcState) after).state).detailedFailure(body(formula), Context.Empty);
            }
        }

        @Override
        public List<State> successors(String next) {
            synchronized (tool) {
                formulas(TLCState.Empty);
                StateVec found;
                try {
                    found = tool.getNextStates(new Action(body(next), Context.Empty), state);
                } catch (RuntimeException e) {
                    // TLC cannot evaluate some action in this state.
                    return List.of();
                }
                return IntStream.range(0, found.size())
                        .<State>mapToObj(k -> new TlcState(found.elementAt(k), constants))
                        .toList();
            }
        }

        @Override
        public @Nullable Map<String, TlaValue> arguments(String next, String action, State after) {
            synchronized (tool) {
                return formulas(((TlcState) after).state).arguments(body(next), Context.Empty, action);
            }
        }
    }
}
