package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.UsedVariables;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay.Rejection;
import dev.checkedraft.spec.variant.VariantReplay.ServerStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpApplNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Checks the spec's theorems after each event of one trace. Evaluating a property that reads whole logs would make that
 * quadratic, so the unedited ones are skipped while the {@link IncrementalCheck} passes. Once it fails, they are evaluated
 * too, so every reported violation comes from the spec's own text.
 */
final class TraceProperties {
    private static final UniqueString LOG = UniqueString.uniqueStringOf("log");

    /**
     * A conjunct of a property, which is evaluated only when its own variables change.
     *
     * @param isEntryType whether the conjunct says that each log entry is in a constant set, so only new entries are checked
     */
    record Part(
            Property property, boolean isIncremental, boolean isEntryType, boolean usesValues, TlcChoices choices) {}

    /** The properties that could not be evaluated, each with the reason. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    private final List<Part> parts;
    private final TracedCluster cluster;
    private final List<Value> servers;
    private final IncrementalCheck incremental;
    /** The constant Value, unless the header lists its elements. */
    private final @Nullable SymbolNode openValues;

    private final Value anyValue;
    private boolean isVouchedFor = true;

    TraceProperties(
            List<Part> parts, TracedCluster cluster, Predicate<ServerStep> isSafe, @Nullable SymbolNode openValues) {
        this.parts = new ArrayList<>(parts);
        this.cluster = cluster;
        incremental = new IncrementalCheck(cluster, isSafe);
        this.openValues = openValues;
        anyValue = cluster.values.clientValues.asSet();
        servers = List.copyOf(cluster.values.servers.values());
    }

    static List<Part> split(LoadedSpec spec, List<Property> properties, Set<String> incremental) {
        List<Part> parts = new ArrayList<>();
        for (Property whole : properties) {
            boolean isIncremental = incremental.contains(whole.name)
                    && spec.find(whole.name).filter(whole.formula::equals).isPresent();
            for (Property part : whole.conjuncts()) {
                boolean isEntryType = isEntryType(part.formula);
                parts.add(new Part(
                        part,
                        isIncremental,
                        isEntryType,
                        !isEntryType && UsedVariables.of(part.formula).contains("Value"),
                        new TlcChoices(part.formula)));
            }
        }
        return parts;
    }

    /**
     * Whether a formula has the form {@code \A i \in S : IsLog(log[i])}, where IsLog has the form {@code \A k \in DOMAIN
     * entries : entries[k] \in E}, for constant sets S and E.
     */
    private static boolean isEntryType(SemanticNode formula) {
        SymbolNode server = quantified(formula);
        if (server == null || !isClosed(Nodes.children(formula).get(0))) {
            return false;
        }
        SemanticNode call = Nodes.arguments(formula)[0];
        OpDefNode isLog = Nodes.ownDefinition(call);
        SymbolNode index = isLog == null || isLog.getArity() != 1 ? null : quantified(isLog.getBody());
        if (isLog == null || index == null) {
            return false;
        }
        Predicate<SemanticNode> isEntries = node -> isName(node, isLog.getParams()[0]);
        SemanticNode domain = Nodes.children(isLog.getBody()).get(0);
        SemanticNode membership = Nodes.arguments(isLog.getBody())[0];
        return isElement(Nodes.arguments(call)[0], node -> "log".equals(Nodes.variable(node)), server)
                && Nodes.operator(domain).equals("DOMAIN")
                && isEntries.test(Nodes.arguments(domain)[0])
                && Nodes.operator(membership).equals("\\in")
                && isElement(Nodes.arguments(membership)[0], isEntries, index)
                && isClosed(Nodes.arguments(membership)[1]);
    }

    /** The name that {@code \A x \in S : P} binds; null for any other formula. */
    private static @Nullable SymbolNode quantified(SemanticNode formula) {
        return formula instanceof OpApplNode all
                        && Nodes.operator(all).equals("$BoundedForall")
                        && all.getBdedQuantSymbolLists().length == 1
                        && all.getBdedQuantSymbolLists()[0].length == 1
                ? all.getBdedQuantSymbolLists()[0][0]
                : null;
    }

    /** Whether a node is {@code function[index]}. */
    private static boolean isElement(SemanticNode node, Predicate<SemanticNode> isFunction, SymbolNode index) {
        return Nodes.operator(node).equals("$FcnApply")
                && isFunction.test(Nodes.arguments(node)[0])
                && isName(Nodes.arguments(node)[1], index);
    }

    private static boolean isName(SemanticNode node, SymbolNode name) {
        return node instanceof OpApplNode use && use.getOperator().equals(name);
    }

    /** Whether a node is the name of a constant or a constant definition, so that it mentions no bound name. */
    private static boolean isClosed(SemanticNode node) {
        return node instanceof OpApplNode use
                && !(use.getOperator() instanceof FormalParamNode)
                && Nodes.children(use).isEmpty()
                && Property.isConstant(use);
    }

    /**
     * Checks the steps that explain an event, or the initial states.
     *
     * @param withAllMessages adds to both states of a step the messages that are kept in the index
     * @throws NotEvaluated if only some of the steps violate a property
     */
    @Nullable
    Rejection check(List<Run> steps, UnaryOperator<Run> withAllMessages) {
        isVouchedFor = isVouchedFor && incremental.passes(steps);
        Rejection first = null;
        int violating = 0;
        for (Run step : steps) {
            Property violated = violatedBy(step, withAllMessages);
            String historyError = step.historyError;
            if (violated != null && violating++ == 0) {
                String what = String.join(
                                " ", violated.explain(violated.readsMessages() ? withAllMessages.apply(step) : step))
                        .replaceAll("\\s+", " ");
                first = new Rejection(
                        violated.name,
                        what.isEmpty() ? "see " + Nodes.place(violated.formula) : what,
                        List.of(),
                        Map.of());
            } else if (violated == null && historyError != null) {
                throw new NotEvaluated(historyError);
            }
        }
        useValues(anyValue);
        if (first != null && violating < steps.size()) {
            throw new NotEvaluated(first.property() + " does not hold in " + violating + " of the " + steps.size()
                    + " states that explain the trace: report more fields, and run `raft check hunt`");
        }
        return first;
    }

    private @Nullable Property violatedBy(Run step, UnaryOperator<Run> withAllMessages) {
        if (step.length > 0 && step.changed.isEmpty()) {
            return null;
        }
        for (Iterator<Part> each = parts.iterator(); each.hasNext(); ) {
            Part part = each.next();
            Property property = part.property;
            if ((part.isIncremental && isVouchedFor && step.length > 0)
                    || !property.isDue(step, true)
                    || (step.historyError != null && property.readsHistory())) {
                continue;
            }
            try {
                useValues(part.usesValues ? cluster.values.clientValues.soFar() : anyValue);
                // With an index, a property can only require that a message was sent. So if it holds without the
                // indexed messages, it also holds with them.
                Run checked = part.isEntryType && step.length > 0 ? withOnlyNewEntries(step) : step;
                if (!part.choices.holds(() -> property.holds(checked)
                        || (property.readsMessages() && property.holds(withAllMessages.apply(step))))) {
                    return property;
                }
            } catch (RuntimeException | StackOverflowError e) {
                unchecked.putIfAbsent(property.name, LoadedSpec.reason(e));
                each.remove();
            }
        }
        return null;
    }

    private void useValues(Value set) {
        if (openValues != null) {
            openValues.setToolObject(cluster.spec.tool.getId(), set);
        }
    }

    private Run withOnlyNewEntries(Run step) {
        Value[] logs = new Value[servers.size()];
        for (int k = 0; k < logs.length; k++) {
            Value[] old = Values.sequence(Values.at(Values.of(step.before(), LOG), servers.get(k)));
            Value[] now = Values.sequence(Values.at(Values.of(step.state, LOG), servers.get(k)));
            if (old == null || now == null) {
                return step;
            }
            logs[k] = new TupleValue(Arrays.stream(now, Values.commonPrefix(old, now), now.length)
                    .toArray(Value[]::new));
        }
        TLCState state = step.state.copy().bind(LOG, new FcnRcdValue(servers.toArray(Value[]::new), logs, false));
        return new Run(step.parent, step.setting, state, step.disjunct, step.step);
    }
}
