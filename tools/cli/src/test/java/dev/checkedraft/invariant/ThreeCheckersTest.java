package dev.checkedraft.invariant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.evaluation.FailingPart;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.invariant.FormulaProof;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.trace.TraceEvent;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares the prover, the monitor of traces, and TLC on random formulas. Here TLC takes the steps of the spec itself, and its
 * servers and values are plain strings, so it shares nothing with the monitor's reading of names.
 */
@Tag("prover")
class ThreeCheckersTest {
    private static final long SEED = Long.getLong("raft.seed", 1);
    private static final int FORMULAS = Integer.getInteger("raft.formulas", 60);
    private static final int RUNS = 6;
    private static final String SERVERS = "{\"n1\", \"n2\", \"n3\"}";

    private enum Truth {
        TRUE,
        FALSE,
        NO_VALUE;

        static Truth of(FailingPart failure) {
            return failure == null ? TRUE : failure.isFalse() ? FALSE : NO_VALUE;
        }
    }

    private final List<String> texts = new ArrayList<>();
    private final Map<String, Truth> truths = new TreeMap<>();

    @Test
    void noneIsProvedThatIsFalseOrHasNoValueInAStateThatWasReached() throws Exception {
        SpecFiles spec = SpecFiles.extract();
        int refused = generate(spec);
        String file = IntStream.range(0, texts.size())
                .mapToObj(k -> "F" + k + " == " + texts.get(k) + "\n")
                .collect(Collectors.joining());
        Formulas formulas = Formulas.parse(spec, file, "random", false);
        RunSearch search = new RunSearch(formulas);
        Evaluator tlc = Evaluator.of(
                formulas.files().root(), "UserFormulas", "Init", "Next", List.of("Server", "Value", "NoOp", "Nil"));
        for (int run = 0; run < RUNS; run++) {
            compare(formulas, search, tlc, SEED * RUNS + run);
        }
        // A false formula costs the prover seconds, and other tests have many.
        List<String> tried = new ArrayList<>(having(Truth.NO_VALUE));
        tried.addAll(having(Truth.TRUE));
        having(Truth.FALSE).stream().limit(FORMULAS / 20).forEach(tried::add);
        FormulaProof proof = FormulaProof.of(formulas, tried, 0);
        List<String> proved = tried.stream().filter(proof::isProved).toList();
        proved.forEach(name -> assertEquals(Truth.TRUE, truths.get(name), "proved: " + text(name)));
        String counts = "seed " + SEED + ": " + refused + " refused, "
                + having(Truth.NO_VALUE).size() + " without a value, "
                + having(Truth.FALSE).size() + " false, " + having(Truth.TRUE).size() + " held, " + proved.size()
                + " proved";
        System.out.println(counts);
        assertFalse(refused == 0 || formulas.literals().isEmpty(), counts);
        assertTrue(having(Truth.NO_VALUE).size() >= FORMULAS / 10 && proved.size() >= FORMULAS / 20, counts);
    }

    /** Keeps the formulas that are accepted; returns the number of the others. */
    private int generate(SpecFiles spec) throws IOException {
        RandomFormula random = new RandomFormula(new Random(SEED));
        for (int k = 0; k < FORMULAS; k++) {
            String text = random.next();
            try {
                Formulas.parse(spec, text, "random", false);
                texts.add(text);
            } catch (IllegalArgumentException e) {
                assertTrue(e.getMessage().matches("random:1:\\d+: .*"), text + ": " + e.getMessage());
            }
        }
        return FORMULAS - texts.size();
    }

    private List<String> having(Truth truth) {
        return truths.keySet().stream()
                .filter(name -> truths.get(name) == truth)
                .toList();
    }

    private String text(String name) {
        return texts.get(Integer.parseInt(name.substring(1))) + ", seed " + SEED;
    }

    /** The monitor finds each formula broken in exactly the first state in which TLC does. */
    private void compare(Formulas formulas, RunSearch search, Evaluator tlc, long seed) {
        Setup setup = Setup.of(3, seed);
        List<TraceEvent> events = new ArrayList<>();
        try (Simulation simulation = new Simulation(setup, events::add, StepChecker.NONE)) {
            new ElectionRun(simulation, seed).run();
        }
        FormulaMonitor monitor = search.monitor(formulas.names(), setup.traceHeader(Map.of()), null);
        State state = initial(tlc);
        Map<String, Truth> first = new HashMap<>();
        for (int k = 0; k <= Math.min(events.size(), 40); k++) {
            if (k > 0) {
                monitor.accept(events.get(k - 1));
                state = after(state, events.get(k - 1));
            }
            for (FormulaMonitor.Watch watch : monitor.watches()) {
                String name = watch.name();
                if (first.getOrDefault(name, Truth.TRUE) == Truth.TRUE) {
                    first.put(name, Truth.of(state.failure(name)));
                    // Whether it is false or has no value may depend on the order in which the servers are tried.
                    assertEquals(first.get(name) == Truth.TRUE, watch.failure() == null, text(name));
                    truths.merge(name, first.get(name), (a, b) -> a.compareTo(b) > 0 ? a : b);
                }
            }
        }
    }

    /** The state of the spec after its step that agrees with an event. */
    private static State after(State state, TraceEvent event) {
        TlaValue messages = state.variables().get("messages");
        List<State> next = new ArrayList<>(List.of(state));
        next.addAll(state.successors("Next"));
        return next.stream()
                .filter(one -> agrees(one.variables(), state.variables(), event))
                .filter(one -> sends(one.variables().get("messages"), messages, event))
                .findFirst()
                .orElseThrow(() -> new AssertionError("the spec has no step " + event));
    }

    private static boolean agrees(Map<String, TlaValue> after, Map<String, TlaValue> before, TraceEvent event) {
        TlaValue node = new TlaValue.Str(event.node());
        return before.keySet().stream().filter(name -> !name.equals("messages")).allMatch(name -> {
            Map<TlaValue, TlaValue> expected = new HashMap<>(function(before.get(name)));
            Object reported = event.state().get(name);
            if (reported instanceof LogChange change) {
                List<TlaValue> entries = new ArrayList<>(
                        ((TlaValue.Tuple) expected.get(node)).elements().subList(0, (int) change.from() - 1));
                change.entries().forEach(entry -> entries.add(value(entry)));
                expected.put(node, new TlaValue.Tuple(entries));
            } else if (reported instanceof Map<?, ?> indexes) {
                Map<TlaValue, TlaValue> match = new HashMap<>(function(expected.get(node)));
                indexes.forEach((peer, index) -> match.put(value(peer), value(index)));
                expected.put(node, new TlaValue.Function(match));
            } else if (reported != null) {
                expected.put(node, value(reported));
            }
            return expected.equals(function(after.get(name)));
        });
    }

    /** Whether the new messages are of the event's node, and one message has all that the event says was sent. */
    private static boolean sends(TlaValue after, TlaValue before, TraceEvent event) {
        Map<String, Object> sent = event.action().isSend() ? event.msg() : event.sent();
        if (sent == null) {
            return after.equals(before);
        }
        Map<String, Object> fields = new HashMap<>(sent);
        fields.put("from", event.node());
        if (!event.action().isSend() && event.msg() != null) {
            fields.put("to", event.msg().get("from"));
        }
        return ((TlaValue.Set) after)
                .elements().stream()
                        .anyMatch(message -> fields.keySet().stream().allMatch(name -> {
                            TlaValue its = ((TlaValue.Struct) message).fields().get(name);
                            return fields.get(name) instanceof List<?> entries
                                    ? new TlaValue.Tuple(entries.stream()
                                                    .map(ThreeCheckersTest::value)
                                                    .toList())
                                            .equals(its)
                                    : value(fields.get(name)).equals(its);
                        }));
    }

    /** TLC takes a function of strings for a record. */
    private static Map<TlaValue, TlaValue> function(TlaValue value) {
        return value instanceof TlaValue.Struct record
                ? record.fields().entrySet().stream()
                        .collect(Collectors.toMap(field -> new TlaValue.Str(field.getKey()), Map.Entry::getValue))
                : ((TlaValue.Function) value).values();
    }

    private static TlaValue value(Object value) {
        return switch (value) {
            case Entry entry -> {
                TlaValue held = entry.isNoOp() ? new TlaValue.Atom("NoOp") : value(entry.value());
                yield new TlaValue.Struct(Map.of("term", value(entry.term()), "value", held));
            }
            case Optional<?> vote -> vote.map(ThreeCheckersTest::value).orElse(new TlaValue.Atom("Nil"));
            case List<?> servers ->
                new TlaValue.Set(servers.stream().map(ThreeCheckersTest::value).collect(Collectors.toSet()));
            case Boolean flag -> new TlaValue.Bool(flag);
            default ->
                value instanceof Long number ? new TlaValue.Int(number.intValue()) : new TlaValue.Str(value.toString());
        };
    }

    private static State initial(Evaluator tlc) {
        State state = tlc.newState();
        Map.of("Server", SERVERS, "Value", "{\"v1\", \"v2\"}", "NoOp", "NoOp", "Nil", "Nil", "messages", "{}")
                .forEach((name, value) -> state.set(name, TlaValue.parse(value)));
        Map.of(
                        "currentTerm", "0",
                        "votedFor", "Nil",
                        "log", "<<>>",
                        "role", "\"Follower\"",
                        "commitIndex", "0",
                        "votesGranted", "{}",
                        "votesRefused", "{}",
                        "matchIndex", forAll("0"))
                .forEach((name, value) -> state.set(name, TlaValue.parse(forAll(value))));
        assertEquals(null, state.failure("Init"));
        return state;
    }

    private static String forAll(String value) {
        return "(\"n1\" :> $ @@ \"n2\" :> $ @@ \"n3\" :> $)".replace("$", value);
    }
}
