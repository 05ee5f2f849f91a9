package dev.checkedraft.report;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.spec.result.Counterexample;
import dev.checkedraft.spec.result.CounterexampleStep;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Converts a TLC counterexample to a trace. */
public final class CounterexampleTrace {
    /** The spec's model values for a no-op and for "no server". */
    private static final String NO_OP = "NoOp";

    private static final String NIL = "Nil";

    private CounterexampleTrace() {}

    /** Why the trace format cannot express this counterexample; null if it can. */
    public static @Nullable String obstacle(Counterexample run, String model) {
        try {
            of(run, model).writeTo(OutputStream.nullOutputStream());
            return null;
        } catch (IOException | RuntimeException e) {
            // An edited spec can reach any state, such as a negative index, which the core's own types reject.
            return Objects.requireNonNullElse(e.getMessage(), e.toString());
        }
    }

    /** The contents of the trace file. */
    public static AtomicFile.Content of(Counterexample run, String model) throws IOException {
        if (run.servers().isEmpty()) {
            throw new IOException("cannot write a trace: the model " + model + " has no servers");
        }
        TraceHeader header = new TraceHeader(run.servers(), Set.of(), Map.of("model", model));
        return out -> {
            Map<String, List<Entry>> logs = new HashMap<>();
            try (TraceWriter writer = new TraceWriter(out, header)) {
                for (CounterexampleStep step : run.toTrace()) {
                    writer.accept(event(step, logs));
                }
            }
        };
    }

    /** Converts a step to an event. Updates {@code logs}, each server's log, to the state after the step. */
    private static TraceEvent event(CounterexampleStep step, Map<String, List<Entry>> logs) throws IOException {
        Action action = Action.OF_RAFT.stream()
                .filter(known -> known.label().equals(step.action()))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "cannot write a trace: " + step.action() + " is not an action of the original Raft.tla"));
        TlaValue value = step.value();
        return new TraceEvent(
                action,
                step.node(),
                step.message().isEmpty() ? null : message(step.message()),
                null,
                action == Action.PROPOSE && value != null ? TlaValue.plainText(value) : null,
                step.implied() ? Map.of() : state(step.node(), step.after(), logs));
    }

    private static Map<String, Object> state(String name, Map<String, TlaValue> server, Map<String, List<Entry>> logs) {
        String vote = TlaValue.plainText(server.get("votedFor"));
        Map<String, Object> state = new LinkedHashMap<>();
        state.put("currentTerm", number(server.get("currentTerm")));
        state.put("votedFor", vote.equals(NIL) ? Optional.empty() : Optional.of(vote));
        state.put("role", TlaValue.plainText(server.get("role")));
        state.put("commitIndex", number(server.get("commitIndex")));
        for (String votes : List.of("votesGranted", "votesRefused")) {
            if (server.get(votes) instanceof TlaValue.Set voters) {
                state.put(
                        votes,
                        voters.elements().stream().map(TlaValue::plainText).toList());
            }
        }
        Map<String, TlaValue> indexes = TlaValue.byArgument(server.get("matchIndex"));
        if (!indexes.isEmpty()) {
            Map<String, Long> byPeer = new LinkedHashMap<>();
            indexes.forEach((peer, index) -> byPeer.put(peer, number(index)));
            byPeer.remove(name);
            state.put("matchIndex", byPeer);
        }
        List<Entry> log = entries(server.get("log"));
        List<Entry> before = logs.getOrDefault(name, List.of());
        int same = 0;
        while (same < Math.min(log.size(), before.size()) && log.get(same).equals(before.get(same))) {
            same++;
        }
        logs.put(name, log);
        state.put("log", new LogChange(same + 1, log.subList(same, log.size())));
        return state;
    }

    private static Map<String, Object> message(Map<String, TlaValue> fields) {
        Map<String, Object> message = new LinkedHashMap<>();
        fields.forEach((name, value) ->
                message.put(name, name.equals("from") || name.equals("to") ? TlaValue.plainText(value) : field(value)));
        return message;
    }

    private static Object field(TlaValue value) {
        return switch (value) {
            case TlaValue.Int number -> (long) number.value();
            case TlaValue.Bool flag -> flag.value();
            case TlaValue.Tuple _ -> entries(value);
            default -> TlaValue.plainText(value);
        };
    }

    private static List<Entry> entries(@Nullable TlaValue value) {
        List<Entry> entries = new ArrayList<>();
        if (value instanceof TlaValue.Tuple tuple) {
            for (TlaValue element : tuple.elements()) {
                if (element instanceof TlaValue.Struct entry) {
                    String text = TlaValue.plainText(entry.fields().get("value"));
                    entries.add(new Entry(number(entry.fields().get("term")), text.equals(NO_OP) ? Entry.NO_OP : text));
                }
            }
        }
        return entries;
    }

    private static long number(@Nullable TlaValue value) {
        if (value instanceof TlaValue.Int number) {
            return number.value();
        }
        throw new IllegalArgumentException("expected a number in TLC's run, not " + value);
    }
}
