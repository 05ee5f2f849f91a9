package dev.checkedraft.spec.variant.search;

import dev.checkedraft.spec.variant.VariantReplay.Event;
import dev.checkedraft.spec.variant.VariantReplay.Malformed;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;
import tla2sany.semantic.FormalParamNode;
import tla2sany.semantic.SemanticNode;

/** What an event says about one call of its action, with {@code value} and {@code msg} mapped to the call's arguments. */
final class ReportedStep {
    private static final List<String> SEND_PARAMETERS = List.of("i", "j", "prevLogIndex", "count", "leaderCommit");

    final Event event;
    final Route route;
    final List<String> parameters;
    /** The reported values of the action's parameters, and of the names that {@code \E} binds within the action. */
    final Map<String, Object> args;
    /** The reported fields of the message that the step handles; null if the event has none. */
    final @Nullable Map<String, Object> received;
    /** The reported fields of the message that an event such as SendAppendEntries sends; null for other events. */
    final @Nullable Map<String, Object> outgoing;

    /** @param guesses whether a renamed parameter of SendAppendEntries is assumed to have kept its meaning */
    ReportedStep(Event event, Route route, boolean guesses) {
        this.event = event;
        this.route = route;
        parameters = route.parameters();
        args = new HashMap<>(event.args());
        Map<String, Object> msg = event.msg();
        boolean isSend = !route.receives() && event.name().startsWith("Send");
        received = isSend ? null : msg;
        outgoing = isSend ? msg : null;
        Object value = event.value();
        if (value != null) {
            String name = valueName(event, route);
            if (!args.getOrDefault(name, value).equals(value)) {
                throw new Malformed("\"value\" and \"args\" give " + name + " different values");
            }
            args.put(name, value);
        }
        if (event.name().equals("SendAppendEntries")) {
            Object sent = event.sent() instanceof List<?> all && all.size() == 1 ? all.get(0) : event.sent();
            if ((outgoing != null ? outgoing : sent) instanceof Map<?, ?> message) {
                sendArguments(message, parameters, guesses).forEach(args::putIfAbsent);
            }
        }
    }

    private static String valueName(Event event, Route route) {
        if (route.arguments().anyMatch("value"::equals)) {
            return "value";
        } else if (route.action().getArity() < 2 || route.receives()) {
            throw new Malformed("expected no \"value\" in " + event.name());
        }
        return route.parameters().get(1);
    }

    /** Derives the arguments of SendAppendEntries from its message. Trying all arguments is cubic in the log's length. */
    private static Map<String, Object> sendArguments(Map<?, ?> message, List<String> parameters, boolean guesses) {
        Map<String, Object> arguments = new HashMap<>();
        boolean goesByPosition = guesses && parameters.size() == SEND_PARAMETERS.size();
        for (int k = 1; k < SEND_PARAMETERS.size(); k++) {
            String name = SEND_PARAMETERS.get(k);
            Object json = switch (name) {
                case "j" -> message.get("to");
                case "count" -> message.get("entries") instanceof List<?> entries ? (Object) entries.size() : null;
                default -> message.get(name);
            };
            if (json != null && parameters.contains(name)) {
                arguments.put(name, json);
            } else if (json != null && goesByPosition && !SEND_PARAMETERS.contains(parameters.get(k))) {
                arguments.put(parameters.get(k), json);
            }
        }
        return arguments;
    }

    /** The key in {@code args} for a bound name; null if an event cannot report it. */
    @Nullable
    String keyOf(SemanticNode bound) {
        Integer position = route.passed().get(bound);
        if (position != null) {
            return parameters.get(position);
        }
        if (!(bound instanceof FormalParamNode inner) || !route.inner().contains(inner)) {
            return null;
        }
        String name = inner.getName().toString();
        return parameters.contains(name) ? null : name;
    }
}
