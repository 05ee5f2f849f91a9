package dev.checkedraft.spec.result;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A behavior of the spec printed by TLC: a counterexample to a property or, if the property says that something never
 * happens, a witness that it does.
 *
 * <p>A model can record each step in a variable {@code event}, hidden from TLC's state comparison by a VIEW: a record
 * with {@code action}, {@code node} and {@code detail}, which is the message handled or the value proposed. Without it,
 * the action is the definition that TLC reports, and the node is the one whose variables changed.
 *
 * @param steps the steps, starting with an initial state
 * @param ending for a liveness violation, how the behavior loops or stutters after the last step, in words; empty if
 *     the steps alone violate the property
 */
public record Counterexample(List<Step> steps, String ending) {
    /** The variable that records the step leading to a state. */
    static final String EVENT = "event";

    private static final int DEFAULT_WIDTH = 120;

    public Counterexample {
        steps = List.copyOf(steps);
    }

    /**
     * A step, with the state it leads to.
     *
     * @param action the action's name in the spec; "Init" for an initial state
     * @param node the server that took the step; null if unknown
     * @param detail the message handled or the value proposed; null if not recorded
     * @param state the value of each variable after the step, except {@code event}
     * @param changes the changes made by the step; empty for an initial state
     */
    public record Step(
            String action,
            @Nullable String node,
            @Nullable TlaValue detail,
            Map<String, TlaValue> state,
            List<Change> changes) {
        public Step {
            state = Collections.unmodifiableMap(new LinkedHashMap<>(state));
            changes = List.copyOf(changes);
        }

        /** The fields of the message handled, if any. */
        public Optional<Map<String, TlaValue>> message() {
            return detail instanceof TlaValue.Struct message && message.fields().containsKey("type")
                    ? Optional.of(ReadingOrder.ofFields(message.fields()))
                    : Optional.empty();
        }
    }

    /**
     * Converts the behavior to trace events, and inserts the steps that send the messages handled later. Steps of
     * unknown servers are omitted; if the model does not record messages, no sends are inserted.
     */
    public List<CounterexampleStep> toTrace() {
        return ImpliedSends.complete(steps);
    }

    /** The servers, in the order of the model. */
    public List<String> servers() {
        return steps.isEmpty() ? List.of() : new ModelState(steps.get(0).state()).servers();
    }

    /** A state as printed by TLC. */
    public record Printed(String label, String location, Map<String, TlaValue> state) {
        /** A variable and its value, which ends where the next variable begins. */
        private static final Pattern VARIABLE =
                Pattern.compile("(?ms)^(?:/\\\\ )?(\\w+) = (.*?)(?=^(?:/\\\\ )?\\w+ = |\\z)");

        /** Parses the variables of a printed state. */
        public static Map<String, TlaValue> variables(String text) {
            Map<String, TlaValue> values = new LinkedHashMap<>();
            VARIABLE.matcher(text)
                    .results()
                    .map(Match::new)
                    .forEach(variable -> values.put(variable.text(1), TlaValue.parse(variable.text(2))));
            return values;
        }
    }

    /** Creates a counterexample from the states that TLC printed. */
    public static Counterexample of(List<Printed> printed, String ending, SourceText sources) {
        List<Step> steps = new ArrayList<>();
        for (Printed state : printed) {
            steps.add(step(state, steps.isEmpty() ? Map.of() : steps.getLast().state(), sources));
        }
        return new Counterexample(steps, ending);
    }

    private static Step step(Printed printed, Map<String, TlaValue> before, SourceText sources) {
        Map<String, TlaValue> after = ReadingOrder.ofVariables(printed.state());
        TlaValue event = after.remove(EVENT);
        if (before.isEmpty()) {
            return new Step("Init", null, null, after, List.of());
        }
        List<Change> changes = Change.between(before, after);
        if (event instanceof TlaValue.Struct eventRecord
                && eventRecord.fields().get("action") instanceof TlaValue.Str action) {
            TlaValue node = eventRecord.fields().get("node");
            TlaValue detail = eventRecord.fields().get("detail");
            boolean empty =
                    detail instanceof TlaValue.Tuple tuple && tuple.elements().isEmpty();
            return new Step(
                    action.value(),
                    node == null ? null : TlaValue.plainText(node),
                    empty ? null : detail,
                    after,
                    changes);
        }
        ModelState from = new ModelState(before);
        ModelState to = new ModelState(after);
        String node = to.changedSince(from);
        String text = SourceText.Place.in(printed.location()).map(sources::text).orElse("");
        String action = RaftActions.nameOf(printed.label(), text, node, from, to);
        return new Step(action, node, null, after, changes);
    }

    /** Formats the behavior for people to read, in lines of at most 120 columns where values can be wrapped. */
    public String format() {
        return format(DEFAULT_WIDTH);
    }

    /**
     * Formats the behavior for people to read, {@code width} columns wide: for each step its action, node and message,
     * followed by the changes.
     */
    public String format(int width) {
        StringBuilder out = new StringBuilder();
        int digits = Integer.toString(steps.size()).length();
        int indent = digits + 4;
        boolean recordsMessages = steps.stream().anyMatch(step -> step.message().isPresent());
        for (int k = 0; k < steps.size(); k++) {
            Step step = steps.get(k);
            out.append(
                    String.format("%" + (digits + 1) + "d  %s%n", k + 1, k == 0 ? "the initial state" : title(step)));
            if (k == 0) {
                step.state()
                        .forEach((variable, value) -> out.append(initial(variable, value, indent, width))
                                .append(System.lineSeparator()));
            }
            for (Change change : step.changes()) {
                // If steps record the message that they handle, omit the messages variable, which only generates them.
                if (!recordsMessages || !change.where().startsWith(ModelState.MESSAGES)) {
                    out.append(change.format(indent, width)).append(System.lineSeparator());
                }
            }
        }
        if (!ending.isEmpty()) {
            out.append(" ".repeat(digits + 1)).append("  ").append(ending).append(System.lineSeparator());
        }
        return out.toString();
    }

    private static String title(Step step) {
        TlaValue detail = step.detail();
        return step.action()
                + (step.node() == null ? "" : " at " + step.node())
                + (detail == null ? "" : ": " + EntryNotation.abbreviate(describe(detail)));
    }

    /** Formats a message as "RequestVote from s1: term 1, lastLogIndex 0"; any other value as is. */
    private static String describe(TlaValue detail) {
        if (!(detail instanceof TlaValue.Struct message && message.fields().get("type") instanceof TlaValue.Str type)) {
            return detail.toString();
        }
        StringJoiner rest = new StringJoiner(", ");
        ReadingOrder.ofFields(message.fields()).forEach((field, value) -> {
            if (!field.equals("type") && !field.equals("from") && !field.equals("to")) {
                rest.add(field + " " + value);
            }
        });
        TlaValue from = message.fields().get("from");
        return type.value() + (from == null ? "" : " from " + TlaValue.plainText(from)) + ": " + rest;
    }

    /** Formats a variable's initial value. A constant function is reduced to its single value. */
    private static String initial(String variable, TlaValue value, int indent, int width) {
        if (value instanceof TlaValue.Function function
                && function.values().values().stream().distinct().count() == 1) {
            String arguments =
                    function.values().keySet().stream().map(TlaValue::toString).collect(Collectors.joining(", "));
            TlaValue same = function.values().values().iterator().next();
            return PrettyPrinter.format(variable + "[" + arguments + "] = ", same, indent, width);
        }
        return PrettyPrinter.format(variable + " = ", value, indent, width);
    }

    @Override
    public String toString() {
        return format();
    }
}
