package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.syntax.Nodes;
import dev.checkedraft.spec.variant.VariantReplay;
import dev.checkedraft.spec.variant.VariantReplay.Event;
import dev.checkedraft.spec.variant.VariantReplay.Rejection;
import dev.checkedraft.spec.variant.search.Comparison.Difference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.OpDefNode;
import tla2sany.semantic.SemanticNode;
import tlc2.tool.TLCState;
import tlc2.value.impl.IntervalValue;
import tlc2.value.impl.ModelValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;
import util.UniqueString;

/**
 * Explains why an event is not a step of Next. {@link EventStep} reports each alternative that fails, and this class
 * describes the alternative that came closest to matching the event.
 */
final class Mismatch {
    private static final int MAX_CONJUNCTS = 4;

    /** How far an alternative got before it failed. A later stage gives a better explanation. */
    private enum Stage {
        NONE,
        OTHER_BRANCH,
        NO_MESSAGE,
        OTHER_ARGUMENTS,
        FALSE_IN_NEXT,
        FALSE_IN_ACTION,
        OTHER_RESULT
    }

    private record Conjunct(String text, String location, Map<String, String> values, List<Value> servers) {
        String line() {
            return text + " is false (" + location + ")" + (values.isEmpty() ? "" : ", where " + equations(values));
        }
    }

    /**
     * An alternative that has failed.
     *
     * @param before the state from which it was tried
     * @param servers the servers that it has chosen
     * @param isInAction whether it has reached the event's action
     */
    record Alternative(TLCState before, List<Value> servers, boolean isInAction) {}

    /**
     * The alternative whose values came closest to the event's.
     *
     * @param message the message that it handles; null if none
     * @param definitions the values of the action's LET definitions and conditions
     */
    private record Closest(
            TLCState before,
            List<Value> servers,
            List<Difference> differences,
            @Nullable Value message,
            Map<String, String> definitions) {}

    private final TracedCluster cluster;
    private final JsonValues values;
    private final Event event;
    private final Map<SemanticNode, Conjunct> conjuncts = new LinkedHashMap<>();
    private Stage stage = Stage.NONE;
    private String summary = "Next has no such step in this state";
    private Closest closest;

    Mismatch(TracedCluster cluster, Event event, TLCState first) {
        this.cluster = cluster;
        this.event = event;
        values = cluster.values;
        closest = new Closest(first, List.of(), List.of(), null, Map.of());
    }

    /** Records that an alternative has reached a stage, and returns whether no other alternative got further. */
    private boolean reaches(Alternative tried, Stage reached) {
        if (reached.compareTo(stage) > 0) {
            if (stage != Stage.FALSE_IN_ACTION) {
                conjuncts.clear();
            }
            stage = reached;
            closest = new Closest(tried.before, closest.servers, List.of(), null, closest.definitions);
        }
        return reached == stage;
    }

    void otherBranch(Alternative tried, SemanticNode arm) {
        if (reaches(tried, Stage.OTHER_BRANCH)) {
            summary = "Next does not reach this action, but takes " + text(arm) + " (" + Nodes.place(arm) + ")";
        }
    }

    /** @param set the expression from which the message is drawn; null if the set has every message ever sent */
    void noMessage(Alternative tried, Map<String, Object> msg, List<Value> sent, @Nullable SemanticNode set) {
        if (!reaches(tried, Stage.NO_MESSAGE)) {
            return;
        }
        summary = set == null
                ? "the message was never sent"
                : "the message was never sent, or is not in " + text(set) + " (" + Nodes.place(set) + ")";
        for (int k = sent.size() - 1; k >= 0; k--) {
            List<Difference> found = Comparison.ofMessage(values, "msg", sent.get(k), msg).differences;
            if (found.stream().noneMatch(one -> one.field().equals("msg.type") && !isMalformed(one))) {
                keepIfCloser(tried, found, sent.get(k), Map.of());
            }
        }
    }

    void falseConjunct(Alternative tried, SemanticNode node, Supplier<@Nullable FailingPart> failure) {
        FailingPart part = wants(tried, node) ? failure.get() : null;
        if (part != null) {
            Map<String, String> shown = new LinkedHashMap<>();
            part.bound().forEach((name, value) -> shown.put(name, value.toString()));
            part.operands().forEach((name, value) -> shown.put(name, value.toString()));
            conjuncts.put(node, new Conjunct(part.text(), part.place().toString(), shown, tried.servers));
        }
    }

    /** Notes that a quantifier's set is empty, or lacks the reported value. */
    void outside(Alternative tried, SemanticNode site, @Nullable Object value, SemanticNode bound, Value set) {
        if (!wants(tried, site) || !(site instanceof FormalParamNode name)) {
            return;
        }
        Map<String, String> shown = new LinkedHashMap<>();
        if (value != null) {
            shown.put(name.getName().toString(), values.toShortText(value));
        }
        if (set instanceof IntervalValue range) {
            shown.put(text(bound), range.low + ".." + range.high);
        } else if (set instanceof SetEnumValue) {
            shown.put(text(bound), values.toShortText(set));
        }
        String membership = name.getName() + " \\in " + text(bound);
        conjuncts.put(site, new Conjunct(membership, Nodes.range(site).toString(), shown, tried.servers));
    }

    private boolean wants(Alternative tried, SemanticNode node) {
        boolean isFurthest = reaches(tried, tried.isInAction ? Stage.FALSE_IN_ACTION : Stage.FALSE_IN_NEXT);
        return (isFurthest || tried.isInAction) && conjuncts.size() < MAX_CONJUNCTS && !conjuncts.containsKey(node);
    }

    void differs(Alternative tried, List<Difference> found, @Nullable Value handled, Map<String, String> defined) {
        if (reaches(tried, tried.isInAction ? Stage.OTHER_RESULT : Stage.OTHER_ARGUMENTS)) {
            keepIfCloser(tried, found, handled, defined);
        }
    }

    private void keepIfCloser(
            Alternative tried, List<Difference> found, @Nullable Value handled, Map<String, String> defined) {
        if (closest.differences.isEmpty() || found.size() < closest.differences.size()) {
            closest = new Closest(tried.before, tried.servers, found, handled, new LinkedHashMap<>(defined));
        }
    }

    /** Whether the trace has a value of another type than the spec, or an unknown name. Nil fits any type. */
    private boolean isMalformed(Difference difference) {
        if (!(difference.spec() instanceof Value value)) {
            return false;
        }
        Object json = difference.trace();
        if (json instanceof String name) {
            boolean mayBeAnyName =
                    value instanceof ModelValue || (value instanceof StringValue && cluster.isClientValue(value));
            return !values.isKnown(name) && (values.isServer(value) || !mayBeAnyName);
        }
        Object expected = values.toJson(value);
        return !(value instanceof ModelValue)
                && Stream.of(Integer.class, Boolean.class, List.class, Map.class)
                        .anyMatch(type -> type.isInstance(json) && !type.isInstance(expected));
    }

    /** @throws VariantReplay.Malformed if the closest alternative shows that the event has a wrong type or name */
    Rejection rejection(OpDefNode action) {
        Map<String, Map<String, String>> differing = differing();
        List<Conjunct> guards = new ArrayList<>(conjuncts.values());
        guards.removeIf(guard -> !differing.isEmpty() && hasOtherServers(guard));
        Map<String, Object> reason = new LinkedHashMap<>();
        String differences = String.join("; ", differing.keySet());
        String why;
        if (stage == Stage.NO_MESSAGE) {
            reason.put("neverSent", true);
            why = differing.isEmpty() ? summary : summary + "; the closest one differs in " + differences;
        } else if (differing.isEmpty() && !guards.isEmpty()) {
            Conjunct first = guards.remove(0);
            reason.put(
                    "falseGuard",
                    new TreeMap<>(Map.of("text", first.text, "location", first.location, "values", first.values)));
            why = first.line();
        } else {
            why = differing.isEmpty() ? summary : differences;
        }
        reason.put("differences", List.copyOf(differing.values()));
        reason.put("definitions", closest.definitions);
        Map<String, String> state = stateBefore();
        Map<String, Object> fields = new TreeMap<>(Map.of("reasons", List.of(reason), "before", state));
        return new Rejection("", why, details(action, guards, state), fields);
    }

    /** The variables that the event describes, in the state from which the closest alternative was tried. */
    private Map<String, String> stateBefore() {
        Map<String, String> state = new LinkedHashMap<>();
        for (UniqueString variable : cluster.spec.ownVariables) {
            if (!variable.equals(MessageUses.MESSAGES)) {
                state.put(variable.toString(), brief(cluster.described(event, closest.before, variable)));
            }
        }
        return state;
    }

    /** The differences of the closest alternative: for each one's text, its fields in a JSON report. */
    private Map<String, Map<String, String>> differing() {
        Map<String, Map<String, String>> differing = new LinkedHashMap<>();
        for (Difference one : closest.differences) {
            String spec = values.toShortText(one.spec());
            String trace = values.toShortText(one.trace()) + (one.isImplied() ? " (not reported, so unchanged)" : "");
            if (isMalformed(one)) {
                throw new VariantReplay.Malformed(
                        "expected a value such as " + spec + " in " + one.field() + ", found " + trace);
            }
            differing.put(
                    one.field() + ": spec " + spec + ", trace " + trace,
                    new TreeMap<>(Map.of("field", one.field(), "spec", spec, "trace", trace)));
        }
        return differing;
    }

    /** Whether a false guard is irrelevant, because its alternative chose other servers than the closest one did. */
    private boolean hasOtherServers(Conjunct guard) {
        return Collections.indexOfSubList(closest.servers, guard.servers) != 0
                && Collections.indexOfSubList(guard.servers, closest.servers) != 0;
    }

    private List<String> details(OpDefNode action, List<Conjunct> guards, Map<String, String> state) {
        List<String> lines = new ArrayList<>();
        lines.add("action:  " + action.getName() + " (" + Nodes.place(action) + ")"
                + (closest.definitions.isEmpty() ? "" : ", where " + equations(closest.definitions)));
        guards.forEach(guard -> lines.add("also:    in another alternative, " + guard.line()));
        Value message = closest.message;
        Object handled = message != null ? message : event.msg();
        if (handled != null) {
            lines.add((stage == Stage.NO_MESSAGE && message != null ? "closest: " : "message: ")
                    + values.toShortText(handled));
        }
        lines.add("before:  " + equations(state));
        return lines;
    }

    private String brief(Value value) {
        Value[] entries = Values.sequence(value);
        return entries == null || entries.length <= 2
                ? values.toShortText(value)
                : "[" + (entries.length - 1) + " more, " + values.toShortText(entries[entries.length - 1]) + "]";
    }

    private String text(SemanticNode node) {
        return cluster.spec.sources.line(Nodes.range(node));
    }

    private static String equations(Map<String, String> values) {
        StringJoiner text = new StringJoiner(", ");
        values.forEach((name, value) -> text.add(name + " = " + value));
        return text.toString();
    }
}
