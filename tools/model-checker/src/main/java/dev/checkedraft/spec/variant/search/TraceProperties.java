package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.TlcChoices;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.syntax.UsedVariables;
import dev.checkedraft.spec.variant.VariantReplay.Rejection;
import dev.checkedraft.spec.variant.VariantReplay.ServerStep;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SymbolNode;
import tlc2.value.impl.Value;

/**
 * Checks the spec's theorems after each event of one trace. Evaluating a property that reads whole logs would make that
 * quadratic, so the unedited ones are skipped while the {@link IncrementalCheck} passes. Once it fails, they are evaluated
 * too, so every reported violation comes from the spec's own text.
 */
final class TraceProperties {
    /**
     * A conjunct of a property, which is evaluated only when its own variables change.
     *
     * @param isEntryType whether the conjunct says that each log entry is in a constant set, so only new entries are checked
     */
    record Part(Property property, boolean isIncremental, boolean isEntryType, boolean usesValues, TlcChoices choices) {
        private boolean isDue(Run step, boolean isVouchedFor) {
            boolean isKnown = isIncremental && isVouchedFor && step.length > 0;
            boolean lacksHistory = step.historyError().isPresent() && property.readsHistory();
            return !isKnown && !lacksHistory && property.isDue(step, true);
        }
    }

    /** The properties that could not be evaluated, each with the reason. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    private final List<Part> parts;
    private final TracedCluster cluster;
    private final IncrementalCheck incremental;
    /** The constant Value, unless the header lists its elements. */
    private final @Nullable SymbolNode openValues;

    private final Value anyValue;

    TraceProperties(
            List<Part> parts, TracedCluster cluster, Predicate<ServerStep> isSafe, @Nullable SymbolNode openValues) {
        this.parts = new ArrayList<>(parts);
        this.cluster = cluster;
        incremental = new IncrementalCheck(cluster, isSafe);
        this.openValues = openValues;
        anyValue = cluster.values.clientValues.asSet();
    }

    static List<Part> split(LoadedSpec spec, List<Property> properties, Set<String> incremental) {
        List<Part> parts = new ArrayList<>();
        for (Property whole : properties) {
            boolean isIncremental = incremental.contains(whole.name)
                    && spec.find(whole.name).filter(whole.formula::equals).isPresent();
            for (Property part : whole.conjuncts()) {
                boolean isEntryType = EntryTypes.isEntryType(part.formula);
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
     * Checks the steps that explain an event, or the initial states.
     *
     * @param withAllMessages adds to both states of a step the messages that are kept in the index
     * @throws NotEvaluated if only some of the steps violate a property
     */
    @Nullable
    Rejection check(List<Run> steps, UnaryOperator<Run> withAllMessages) {
        boolean isVouchedFor = incremental.passes(steps);
        Rejection first = null;
        int violating = 0;
        for (Run step : steps) {
            Property violated = violatedBy(step, isVouchedFor, withAllMessages);
            Optional<String> historyError = step.historyError();
            if (violated != null) {
                violating++;
                first = first != null ? first : rejection(violated, step, withAllMessages);
            } else if (historyError.isPresent()) {
                throw new NotEvaluated(historyError.get());
            }
        }
        useValues(anyValue);
        if (first != null && violating < steps.size()) {
            throw new NotEvaluated(first.property() + " does not hold in " + violating + " of the " + steps.size()
                    + " states that explain the trace: report more fields, and run `raft check hunt`");
        }
        return first;
    }

    private static Rejection rejection(Property violated, Run step, UnaryOperator<Run> withAllMessages) {
        List<String> lines = violated.explain(violated.readsMessages() ? withAllMessages.apply(step) : step);
        String what = String.join(" ", lines).replaceAll("\\s+", " ");
        return new Rejection(
                violated.name, what.isEmpty() ? "see " + Nodes.place(violated.formula) : what, List.of(), Map.of());
    }

    /** @param isVouchedFor whether the incremental check has passed */
    private @Nullable Property violatedBy(Run step, boolean isVouchedFor, UnaryOperator<Run> withAllMessages) {
        if (step.length > 0 && step.changesNothing()) {
            return null;
        }
        for (Iterator<Part> each = parts.iterator(); each.hasNext(); ) {
            Part part = each.next();
            try {
                if (part.isDue(step, isVouchedFor) && !holds(part, step, withAllMessages)) {
                    return part.property;
                }
            } catch (RuntimeException | StackOverflowError e) {
                unchecked.putIfAbsent(part.property.name, LoadedSpec.reason(e));
                each.remove();
            }
        }
        return null;
    }

    private boolean holds(Part part, Run step, UnaryOperator<Run> withAllMessages) {
        Property property = part.property;
        useValues(part.usesValues ? cluster.values.clientValues.soFar() : anyValue);
        Run checked = part.isEntryType && step.length > 0 ? EntryTypes.withOnlyNewEntries(step, cluster.servers) : step;
        // With an index, a property can only require that a message was sent. So if it holds without the indexed
        // messages, it also holds with them.
        return part.choices.holds(() ->
                property.holds(checked) || (property.readsMessages() && property.holds(withAllMessages.apply(step))));
    }

    private void useValues(Value set) {
        if (openValues != null) {
            openValues.setToolObject(cluster.spec.tool.getId(), set);
        }
    }
}
