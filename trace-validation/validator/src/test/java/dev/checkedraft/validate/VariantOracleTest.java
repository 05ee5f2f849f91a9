package dev.checkedraft.validate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.spec.substitute.NotEvaluated;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares {@code validate --strict} with TLC, for each variant in {@code variant-styles.txt}. Every behavior that TLC
 * finds is extended by every event, and the verdict must say whether TLC also found the result.
 */
@Tag("long") // starts TLC, and loads both replays, for each variant
class VariantOracleTest {
    /** How a trace is written. */
    private enum Notation {
        /** As in FORMAT.md, without {@code sent}. The compiled replay gets such a trace first. */
        PLAIN,
        /** As in VARIANTS.md, with an array in {@code sent}. Only the replay against Next reads it. */
        LISTS_MESSAGES
    }

    @ParameterizedTest
    @MethodSource("dev.checkedraft.validate.VariantStyle#all")
    void theVerdictAgreesWithTlc(VariantStyle style, @TempDir Path folder) throws Exception {
        List<List<TlaValue>> behaviors = TlcBehaviors.of(style, folder);
        UnaryOperator<String> validator = isolated(style.raft());
        Map<String, Integer> verdicts = new TreeMap<>();
        for (Notation notation : Notation.values()) {
            Map<List<String>, Set<TlaValue>> claims = new LinkedHashMap<>();
            Set<String> events = new TreeSet<>();
            for (List<TlaValue> behavior : behaviors) {
                List<String> lines =
                        behavior.stream().map(step -> line(step, notation)).toList();
                Set<TlaValue> holds = claims.computeIfAbsent(lines, first -> new HashSet<>());
                if (!behavior.isEmpty()) {
                    TlaValue last = behavior.get(behavior.size() - 1);
                    holds.add(fields(last).get("holds"));
                    similarEvents(last, style).forEach(event -> events.add(line(event, notation)));
                }
            }
            for (List<String> prefix : claims.keySet()) {
                if (prefix.size() < Integer.parseInt(style.value("depth", "3")) && isAccepted(prefix, claims, style)) {
                    for (String event : events) {
                        List<String> trace =
                                Stream.concat(prefix.stream(), Stream.of(event)).toList();
                        if (style.has("open") && !claims.containsKey(trace)) {
                            continue; // TLC tries only one candidate of a CHOOSE
                        }
                        String expected = lastVerdict(trace, claims, style);
                        String text = header(style, notation) + "\n" + String.join("\n", trace) + "\n";
                        String actual = validator.apply(text);
                        assertEquals(expected, actual.lines().findFirst().orElseThrow(), text + actual);
                        verdicts.merge(expected.split(" ", 2)[0], 1, Integer::sum);
                    }
                }
            }
        }
        System.out.println(style + ": " + verdicts);
        assertTrue(verdicts.containsKey(style.has("open") ? "undecided" : "accepted"), verdicts.toString());
        assertTrue(style.has("open") || verdicts.containsKey("diverged"), verdicts.toString());
    }

    /** Only the compiled replay supports {@code omits}, so it must judge these values itself. */
    @Test
    void aValueMayBeAStringOfTheOriginalSpec() throws ReflectiveOperationException {
        UnaryOperator<String> validator =
                validator("replace IN /\\ role[i] = Leader ==> IN /\\ role[i] = Leader /\\ value # Follower");
        String trace = """
                {'format':'checked-raft-trace','version':1,'servers':['n1'],'omits':['SendAppendEntries']}
                {'event':'StartElection','node':'n1'}
                {'event':'Propose','node':'n1','value':'%s'}
                """;
        assertVerdict("accepted 2", validator, trace.formatted("Leader"));
        assertVerdict("accepted 2", validator, trace.formatted("RequestVote"));
        assertVerdict("diverged after 1", validator, trace.formatted("Follower"));
    }

    /** The claim holds if TLC picks one server, and fails if it picks the other. */
    @Test
    void aPropertyThatDependsOnAChooseHasNoVerdict() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator("claim currentTerm'[CHOOSE j \\in Server : TRUE] = 0");
        for (String node : List.of("n1", "n2")) {
            for (String sent : List.of("", ",'sent':[{}]")) {
                String verdict = validator.apply("""
                        {"format":"checked-raft-trace","version":1,"servers":["n1","n2"]}
                        {"event":"StartElection","node":"%s"%s}
                        """.formatted(node, sent.replace('\'', '"')));
                assertTrue(verdict.contains("depends on which candidate the CHOOSE"), verdict);
            }
        }
    }

    /** In alphabetical order, the first 11 of the 16 majorities contain n1. Without n1, the new term is 2. */
    @Test
    void everyCandidateOfAChooseIsTried() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator("replace LET term == currentTerm[i] + 1 ==> LET term =="
                + " currentTerm[i] + IF i \\in (CHOOSE Q \\in SUBSET Server : IsMajority(Q)) THEN 1 ELSE 2");
        String trace = """
                {'format':'checked-raft-trace','version':1,'servers':['n5','n4','n3','n2','n1']}
                {'event':'StartElection','node':'n1','state':{'currentTerm':%d}}
                """;
        assertVerdict("undecided after 0", validator, trace.formatted(2));
        assertVerdict("undecided after 0", validator, trace.formatted(1));
    }

    /** The new term is 2 only if one CHOOSE picks its last candidate, and the other its first. */
    @Test
    void twoChoicesAreTriedIndependently() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator("replace LET term == currentTerm[i] + 1 ==> LET term =="
                + " currentTerm[i] + IF (CHOOSE a \\in {\"n1\", \"n2\"} : TRUE) = (CHOOSE b \\in {\"n2\", \"n3\"} : TRUE)"
                + " THEN 2 ELSE 1");
        assertVerdict("undecided after 0", validator, """
                {'format':'checked-raft-trace','version':1,'servers':['n2','n1','n3']}
                {'event':'StartElection','node':'n1','state':{'currentTerm':2}}
                """);
    }

    /** A value and a server are different model values, even if a trace gives them the same name. */
    @Test
    void aValueWithTheNameOfAServerIsNoServer() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator("add ASSUME Value \\cap Server = {} /\\ \"n2\" \\notin Value");
        String trace = """
                {'format':'checked-raft-trace','version':1,'servers':['%1$s']%2$s}
                {'event':'StartElection','node':'%1$s'}
                {'event':'Propose','node':'%1$s','value':'%1$s'}
                """;
        assertVerdict("accepted 2", validator, trace.formatted("n1", ",'omits':['SendAppendEntries']"));
        assertVerdict("diverged after 1", validator, trace.formatted("n2", ""));
    }

    /** A validator for a variant that is given as lines of {@code variant-styles.txt}. */
    private static UnaryOperator<String> validator(String... lines) throws ReflectiveOperationException {
        return isolated(new VariantStyle("", List.of(lines)).raft());
    }

    /** In the trace, ' stands for ". */
    private static void assertVerdict(String expected, UnaryOperator<String> validator, String trace) {
        String actual = validator.apply(trace.replace('\'', '"'));
        assertEquals(expected, actual.lines().findFirst().orElseThrow(), trace + actual);
    }

    private static boolean isAccepted(List<String> trace, Map<List<String>, Set<TlaValue>> claims, VariantStyle style) {
        return trace.isEmpty()
                || (lastVerdict(trace, claims, style).startsWith("accepted")
                        && isAccepted(trace.subList(0, trace.size() - 1), claims, style));
    }

    /** The verdict that TLC's behaviors imply for a trace, if all events before the last are accepted. */
    private static String lastVerdict(List<String> trace, Map<List<String>, Set<TlaValue>> claims, VariantStyle style) {
        int before = trace.size() - 1;
        Set<TlaValue> holds = claims.get(trace);
        if (style.has("open") && trace.get(before).contains('"' + style.value("open", "") + '"')) {
            return "undecided after " + before;
        } else if (holds == null) {
            return "diverged after " + before;
        }
        return holds.contains(new TlaValue.Bool(false)) ? "violated" : "accepted " + trace.size();
    }

    /** An event of TLC's, and copies of it that send nothing, are at another server, or propose a foreign value. */
    private static List<TlaValue> similarEvents(TlaValue event, VariantStyle style) {
        List<TlaValue> events = new ArrayList<>(List.of(event));
        events.add(with(event, "sent", new TlaValue.Set(Set.of())));
        elements(style.constants().get("Server")).forEach(server -> events.add(with(event, "node", server)));
        if (fields(event).containsKey("value")) {
            elements(style.value("foreign", "{}")).forEach(value -> events.add(with(event, "value", value)));
        }
        return events;
    }

    private static TlaValue with(TlaValue event, String key, TlaValue value) {
        Map<String, TlaValue> fields = new LinkedHashMap<>(fields(event));
        fields.put(key, value);
        return new TlaValue.Struct(fields);
    }

    private static Map<String, TlaValue> fields(TlaValue record) {
        return ((TlaValue.Struct) record).fields();
    }

    private static Set<TlaValue> elements(String set) {
        return ((TlaValue.Set) TlaValue.parse(set)).elements();
    }

    private static String header(VariantStyle style, Notation notation) {
        Set<TlaValue> servers = new LinkedHashSet<>();
        elements(style.constants().get("Server")).forEach(server -> servers.add(name(server, notation)));
        return "{\"format\":\"checked-raft-trace\",\"version\":1,\"servers\":" + json(new TlaValue.Set(servers))
                + (style.has("header") ? "," + style.value("header", "") : "") + "}";
    }

    private static String line(TlaValue event, Notation notation) {
        Map<String, TlaValue> fields = new LinkedHashMap<>(fields(event));
        fields.remove("holds");
        fields.put("node", name(fields.get("node"), notation));
        if (notation == Notation.PLAIN) {
            fields.remove("sent");
            fields.computeIfPresent(
                    "msg", (key, msg) -> with(msg, "from", name(fields(msg).get("from"), notation)));
        }
        return json(new TlaValue.Struct(fields));
    }

    /** The plain notation has a numbered server in quotation marks. */
    private static TlaValue name(TlaValue server, Notation notation) {
        return notation == Notation.PLAIN && server instanceof TlaValue.Int
                ? new TlaValue.Str(server.toString())
                : server;
    }

    private static String json(TlaValue value) {
        if (value instanceof TlaValue.Struct record) {
            return new TreeMap<>(record.fields())
                    .entrySet().stream()
                            .map(field -> '"' + field.getKey() + "\":" + json(field.getValue()))
                            .collect(Collectors.joining(",", "{", "}"));
        } else if (value instanceof TlaValue.Set set) {
            return set.elements().stream()
                    .map(VariantOracleTest::json)
                    .sorted()
                    .toList()
                    .toString();
        } else if (value instanceof TlaValue.Bool flag) {
            return String.valueOf(flag.value());
        }
        return value instanceof TlaValue.Atom atom ? '"' + atom.name() + '"' : value.toString();
    }

    /** The compiled replay can load only one spec in each class loader. */
    @SuppressWarnings("unchecked") // the class is Validator
    private static UnaryOperator<String> isolated(String raft) throws ReflectiveOperationException {
        return (UnaryOperator<String>) new Evaluator.Loader("dev.checkedraft.")
                .loadClass(Validator.class.getName())
                .getConstructor(String.class)
                .newInstance(raft);
    }

    /** Returns the verdict on a trace in one line, followed by the details. */
    public static final class Validator implements UnaryOperator<String> {
        private final ValidatorOptions options;

        public Validator(String raft) {
            options = ValidatorOptions.DEFAULT.raftOnly().withSpec(TraceSpec.BUILT_IN.with("Raft", raft));
        }

        @Override
        public String apply(String trace) {
            try (TraceInput input = TraceInput.open(TraceSource.of("trace", trace.getBytes(UTF_8)))) {
                Verdict verdict = new Judge(options, Acceptance.NOTHING, false)
                        .ofTrace(input, null)
                        .verdict();
                return summary(verdict) + "\n" + verdict;
            } catch (IOException e) {
                return "malformed\n" + e.getMessage();
            } catch (NotEvaluated e) {
                return "undecided\n" + e.getMessage();
            }
        }

        private static String summary(Verdict verdict) {
            long events = verdict.evidence().events();
            if (verdict instanceof Verdict.Accepted) {
                return "accepted " + events;
            } else if (verdict instanceof Verdict.Undecided) {
                return "undecided after " + events;
            }
            boolean isStep = verdict instanceof Verdict.Rejected rejected
                    ? rejected.isUnsafe()
                    : !(verdict instanceof Verdict.Diverged);
            return isStep ? "violated" : "diverged after " + events;
        }
    }
}
