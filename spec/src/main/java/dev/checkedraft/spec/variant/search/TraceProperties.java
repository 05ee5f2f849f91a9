package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.proof.syntax.Nodes;
import dev.checkedraft.spec.proof.syntax.UsedVariables;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.spec.variant.VariantReplay;
import dev.checkedraft.spec.variant.VariantReplay.Rejection;
import dev.checkedraft.spec.variant.VariantReplay.ServerStep;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.SemanticNode;
import tla2sany.semantic.SymbolNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.FcnRcdValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.TupleValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Checks the theorems along one trace. The unedited properties that read whole logs are skipped for as long as an
 * incremental check vouches for them, so a violation is always found by evaluating the spec's text.
 */
final class TraceProperties {
    private static final UniqueString LOG = UniqueString.uniqueStringOf("log");
    private static final UniqueString TERM = UniqueString.uniqueStringOf("currentTerm");
    private static final UniqueString ROLE = UniqueString.uniqueStringOf("role");
    private static final UniqueString COMMIT = UniqueString.uniqueStringOf("commitIndex");
    private static final UniqueString MATCH = UniqueString.uniqueStringOf("matchIndex");
    private static final List<UniqueString> CHECKED = List.of(LOG, TERM, ROLE, COMMIT, MATCH);

    /**
     * A conjunct of a property, which is evaluated only when its own variables change.
     *
     * @param isEntryType whether it only says that each log entry is in a constant set, so that new entries decide it
     */
    record Part(Property property, boolean isIncremental, boolean isEntryType, boolean usesValues) {}

    /** What could not be evaluated, and why. */
    final Map<String, String> unchecked = new LinkedHashMap<>();

    private final List<Part> parts;
    private final TracedCluster cluster;
    private final List<Value> servers;
    private final Predicate<ServerStep> isSafe;
    /** The constant Value, unless the header lists its elements. */
    private final @Nullable SymbolNode openValues;

    private boolean isVouchedFor = true;

    TraceProperties(
            List<Part> parts, TracedCluster cluster, Predicate<ServerStep> isSafe, @Nullable SymbolNode openValues) {
        this.parts = new ArrayList<>(parts);
        this.cluster = cluster;
        this.isSafe = isSafe;
        this.openValues = openValues;
        servers = List.copyOf(cluster.values.servers.values());
    }

    static List<Part> split(LoadedSpec spec, List<Property> properties, Set<String> incremental) {
        boolean isLogOfEntries = spec.find("Entry").filter(Property::isConstant).isPresent()
                && spec.find("IsLog")
                        .filter(body -> hasText(spec, body, "\\A k \\in DOMAIN entries : entries[k] \\in Entry"))
                        .isPresent();
        List<Part> parts = new ArrayList<>();
        for (Property whole : properties) {
            boolean isIncremental = incremental.contains(whole.name)
                    && spec.find(whole.name).filter(whole.formula::equals).isPresent();
            for (Property part : whole.conjuncts()) {
                boolean isEntryType = isLogOfEntries
                        && whole.name.equals("TypeOK")
                        && hasText(spec, part.formula, "\\A i \\in Server : IsLog(log[i])");
                parts.add(new Part(
                        part,
                        isIncremental,
                        isEntryType,
                        !isEntryType && UsedVariables.of(part.formula).contains("Value")));
            }
        }
        return parts;
    }

    private static boolean hasText(LoadedSpec spec, SemanticNode node, String text) {
        return spec.sources.line(Nodes.range(node)).equals(text);
    }

    /**
     * Checks the steps that explain an event, or the initial states.
     *
     * @throws NotEvaluated if only some of them violate a property
     */
    @Nullable
    Rejection check(List<Run> steps) {
        isVouchedFor = isVouchedFor && passesIncrementally(steps);
        Rejection first = null;
        int violating = 0;
        for (Run step : steps) {
            Property violated = violatedBy(step);
            String historyError = step.historyError;
            if (violated != null && violating++ == 0) {
                String what = String.join(" ", violated.explain(step)).replaceAll("\\s+", " ");
                first = new Rejection(
                        violated.name,
                        what.isEmpty() ? "see " + Nodes.place(violated.formula) : what,
                        List.of(),
                        Map.of());
            } else if (violated == null && historyError != null) {
                throw new NotEvaluated(historyError);
            }
        }
        useValues(cluster.values.anyValue);
        if (first != null && violating < steps.size()) {
            throw new NotEvaluated(first.property() + " does not hold in " + violating + " of the " + steps.size()
                    + " states that explain the trace: report more fields, and run `raft check hunt`");
        }
        return first;
    }

    private @Nullable Property violatedBy(Run step) {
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
                useValues(part.usesValues ? cluster.values.seenValues() : cluster.values.anyValue);
                if (!property.holds(part.isEntryType && step.length > 0 ? withOnlyNewEntries(step) : step)) {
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
            Value[] old = Values.sequence(at(step.before(), LOG, k));
            Value[] now = Values.sequence(at(step.state, LOG, k));
            if (old == null || now == null) {
                return step;
            }
            logs[k] = new TupleValue(Arrays.stream(now, Values.commonPrefix(old, now), now.length)
                    .toArray(Value[]::new));
        }
        TLCState state = step.state.copy().bind(LOG, new FcnRcdValue(servers.toArray(Value[]::new), logs, false));
        return new Run(step.parent, step.setting, state, step.disjunct, step.step);
    }

    /** The incremental check follows one run, in which each step changes one server, and nothing is committed at first. */
    private boolean passesIncrementally(List<Run> steps) {
        Run step = steps.get(0);
        try {
            if (!cluster.spec.ownVariables.containsAll(CHECKED)
                    || steps.stream()
                            .skip(1)
                            .anyMatch(
                                    other -> !differing(step.state, other.state).isEmpty())) {
                return false;
            } else if (step.length == 0) {
                return IntStream.range(0, servers.size())
                        .mapToObj(k -> serverStep(step, k))
                        .allMatch(server -> server.commitIndex() == 0 && isSafe.test(server));
            }
            BitSet changed = differing(step.before(), step.state);
            return changed.isEmpty()
                    || (changed.cardinality() == 1 && isSafe.test(serverStep(step, changed.nextSetBit(0))));
        } catch (RuntimeException otherTypes) {
            return false;
        }
    }

    /** The servers that differ in a variable of the incremental check. */
    private BitSet differing(TLCState a, TLCState b) {
        BitSet found = new BitSet();
        for (UniqueString variable : CHECKED) {
            if (!Values.same(Values.of(a, variable), Values.of(b, variable))) {
                IntStream.range(0, servers.size())
                        .filter(k -> !Values.same(at(a, variable, k), at(b, variable, k)))
                        .forEach(found::set);
            }
        }
        return found;
    }

    private ServerStep serverStep(Run step, int k) {
        Value[] log = ((TupleValue) at(step.state, LOG, k).toTuple()).elems;
        int kept = step.length == 0
                ? 0
                : Values.commonPrefix(((TupleValue) at(step.before(), LOG, k).toTuple()).elems, log);
        return new ServerStep(
                k,
                natural(at(step.state, TERM, k)),
                ((StringValue) at(step.state, ROLE, k)).val.equals("Leader"),
                natural(at(step.state, COMMIT, k)),
                servers.stream()
                        .map(peer -> (long) natural(Values.at(at(step.state, MATCH, k), peer)))
                        .toList(),
                kept,
                Arrays.stream(log, kept, log.length)
                        .map(entry -> new VariantReplay.LogEntry(
                                natural(Outline.field(entry, "term")),
                                entry.normalize().toString()))
                        .toList());
    }

    private Value at(TLCState state, UniqueString variable, int server) {
        return Values.at(Values.of(state, variable), servers.get(server));
    }

    private static int natural(@Nullable Value value) {
        if (value instanceof IntValue number && number.val >= 0) {
            return number.val;
        }
        throw new IllegalStateException("expected a natural number, found " + value);
    }
}
