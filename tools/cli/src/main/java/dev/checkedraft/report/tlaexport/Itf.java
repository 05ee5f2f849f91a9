package dev.checkedraft.report.tlaexport;

import dev.checkedraft.core.Entry;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.replay.tlc.Variables;
import dev.checkedraft.text.JsonWriter;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tlc2.value.impl.BoolValue;
import tlc2.value.impl.IntValue;
import tlc2.value.impl.LogValue;
import tlc2.value.impl.SetEnumValue;
import tlc2.value.impl.StringValue;
import tlc2.value.impl.Value;

/**
 * Writes the states of a behavior in the Informal Trace Format, the JSON format of Apalache and Quint
 * (https://apalache-mc.org/docs/adr/015adr-trace.html). Each state is written in full.
 */
public final class Itf {
    private final Behavior behavior;

    private Itf(Behavior behavior) {
        this.behavior = behavior;
    }

    /**
     * Writes the states of a behavior that explains its trace.
     *
     * @param first the number of the event that leads to the first state written; 0 for the initial state
     */
    public static void write(Behavior behavior, int first, OutputStream out) throws IOException {
        Map<String, Object> meta = new LinkedHashMap<>();
        meta.put("format", "ITF");
        meta.put("format-description", "https://apalache-mc.org/docs/adr/015adr-trace.html");
        meta.put("source", "Raft.tla");
        meta.put("description", "In votedFor \"\" is Nil; as an entry's value it is NoOp.");
        List<String> variables = new ArrayList<>(StateField.NAMES);
        variables.add("messages");
        Itf itf = new Itf(behavior);
        // Build each state only when it is written, since all states at once would take too much memory.
        List<JsonWriter.Convertible> states = IntStream.range(first, behavior.size())
                .<JsonWriter.Convertible>mapToObj(number -> () -> itf.state(number, number - first))
                .toList();
        Map<String, Object> trace = new LinkedHashMap<>();
        trace.put("#meta", meta);
        trace.put("vars", variables);
        trace.put("states", states);
        JsonWriter.write(out, trace);
        out.write('\n');
    }

    /** The ITF state after {@code number} events, which has position {@code index} in the output. */
    private Object state(int number, int index) {
        Map<String, Object> meta = new LinkedHashMap<>();
        meta.put("index", index);
        if (number > 0) {
            TraceEvent event = behavior.trace.events().get(number - 1);
            meta.put("event", String.valueOf(number)); // Rust's itf crate allows only strings beside the index
            meta.put("action", event.action().label());
            meta.put("node", event.node());
        }
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("#meta", meta);
        for (String variable : StateField.NAMES) {
            state.put(variable, function(server -> value(behavior.value(number, variable, server))));
        }
        state.put("messages", set(behavior.messages(number), message -> plain(behavior.cluster.fields(message))));
        return state;
    }

    private Object function(Function<String, Object> ofServer) {
        List<String> servers = behavior.trace.header().servers();
        return Map.of(
                "#map",
                servers.stream()
                        .map(server -> List.of(server, ofServer.apply(server)))
                        .toList());
    }

    private static <T> Object set(List<T> members, Function<T, Object> member) {
        return Map.of("#set", members.stream().map(member).toList());
    }

    /** Converts a value of a server's variable. */
    private Object value(Value value) {
        if (value instanceof IntValue number) {
            return plain((long) number.val);
        } else if (value instanceof BoolValue flag) {
            return flag.val;
        } else if (value instanceof StringValue string) {
            return string.val.toString();
        } else if (value instanceof SetEnumValue set) {
            return set(List.of(set.elems.toArray()), this::value);
        } else if (value instanceof LogValue || value.toTuple() != null) {
            return IntStream.rangeClosed(1, LogValue.length(value))
                    .mapToObj(k -> plain(Entries.get(value, k)))
                    .toList();
        }
        return function(peer -> value(Variables.at(value, peer)));
    }

    /** Converts a message, or one of its fields. */
    private static Object plain(@Nullable Object value) {
        if (value instanceof Long number) {
            return Map.of("#bigint", number.toString());
        } else if (value instanceof List<?> entries) {
            return entries.stream().map(Itf::plain).toList();
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        if (value instanceof Entry entry) {
            fields.put("term", plain(entry.term()));
            fields.put("value", entry.value());
            return fields;
        } else if (value instanceof Map<?, ?> message) {
            message.forEach((name, field) -> fields.put(String.valueOf(name), plain(field)));
            return fields;
        }
        return value instanceof Boolean ? value : String.valueOf(value);
    }
}
