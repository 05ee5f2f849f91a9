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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares {@code validate --strict} with TLC, for each variant in {@code variant-styles.txt}. Every behavior that TLC
 * finds is extended by every event, and the verdict must say whether TLC also found the result.
 */
@Tag("long") // starts TLC, and loads both replays, for each variant
class VariantOracleTest {
    private static final String PROPOSAL_WITH_VOTERS = """
            {'format':'checked-raft-trace','version':3,'servers':['n1','n2'],\
            'voters':[['n1']],'votersTakeEffect':'appended'}
            {'event':'StartElection','node':'n1'}
            {'event':'Propose','node':'n1','value':'%s'}
            """;

    private static final String ADD_VOTER = "{'event':'ChangeVoters','node':'n1','voters':[['n1','n2']]}\n";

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
        UnaryOperator<String> validator = isolated(style.modules());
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

    /** Only the compiled replay supports {@code omits}, so it must evaluate these assumptions itself. */
    @Test
    void assumptionsThatHoldKeepTheCompiledReplay() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(
                "property history == << ==> ASSUME Value \\subseteq STRING /\\ \"x\" \\notin Value history == <<",
                "add ASSUME Server \\subseteq STRING /\\ NoOp \\notin Value /\\ Cardinality(Value) <= 2",
                "claim \\A i \\in Server : \\A k \\in 2..Len(log'[i]) : log'[i][k].value \\in STRING \\cap Value");
        String trace = """
                {'format':'checked-raft-trace','version':1,'servers':['n1'],'omits':['SendAppendEntries']}
                {'event':'StartElection','node':'n1'}
                {'event':'Propose','node':'n1','value':'a'}
                {'event':'Propose','node':'n1','value':'%s'}
                """;
        assertVerdict("accepted 3", validator, trace.formatted("b"));
        assertVerdict("undecided after 0", validator, trace.formatted("x"));
    }

    /** The header gives only the length of a log. The unknown value of its entry violates no assumption. */
    @Test
    void anAssumptionDoesNotExcludeAnUnknownValue() throws ReflectiveOperationException {
        UnaryOperator<String> validator =
                validator("add ASSUME Value = {\"a\", \"b\"}", "claim \\A i \\in Server : log'[i] \\in Seq(Entry)");
        assertVerdict("accepted 2", validator, """
                {'format':'checked-raft-trace','version':2,'servers':['n1'],\
                'initial':{'n1':{'currentTerm':1,'log':{'length':1,'lastTerm':1}}}}
                {'event':'StartElection','node':'n1'}
                {'event':'Propose','node':'n1','value':'a'}
                """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AXIOM \\A S : IsFiniteSet(S) => Cardinality(S) \\in Nat",
                "AXIOM \\A s \\in Seq(Entry) : Len(s) \\in Nat",
                "Hash(v) == CHOOSE n \\in Nat : TRUE AXIOM \\A v, w \\in Value : v # w => Hash(v) # Hash(w)",
                "RECURSIVE Down(_) Down(n) == IF n = 0 THEN 0 ELSE Down(n - 1) AXIOM Down(0 - 1) \\in {Down(0 - 1)}"
            })
    void anAxiomForAProverIsSkipped(String axiom) throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(
                assumption(axiom),
                "property /\\ RefinesReplicatedLog ==> /\\ [](\\A i \\in Server : currentTerm[i] < 2)");
        assertVerdict("accepted 1", validator, electionAmongEight(1));
        assertVerdict("diverged after 0", validator, electionAmongEight(2));
        assertVerdict("accepted 3", validator, """
                {'format':'checked-raft-trace','version':1,'servers':['n1']}
                {'event':'StartElection','node':'n1'}
                {'event':'Propose','node':'n1','value':'a'}
                {'event':'Propose','node':'n1','value':'b'}
                """);
        assertVerdict("violated", validator, electionAmongEight(1) + "{'event':'StartElection','node':'n1'}\n");
    }

    /** TLC can evaluate the second axiom only for strings. */
    @Test
    void anAxiomAboutValuesApplies() throws ReflectiveOperationException {
        UnaryOperator<String> validator =
                validator(assumption("AXIOM Value \\subseteq STRING AXIOM \\A v \\in Value : Len(v) < 20"));
        assertVerdict("accepted 2", validator, PROPOSAL_WITH_VOTERS.formatted("a"));
        assertVerdict("undecided after 0", validator, PROPOSAL_WITH_VOTERS.formatted("a".repeat(20)));
    }

    /** Each property compares a client's value with a configuration, which TLC cannot do for a string. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Value \\subseteq STRING  | a     | Members!Config(log[i]) # {}
            Value \\subseteq {"a"}   | a     | Members!Config(log[i]) # {}
            Value \\subseteq STRING  | a     | k > 1 => log[i][k].value # log[i][k - 1].value
            Value \\subseteq STRING  | a     | log[i][k].value \\in Value \\cup {NoOp} \\cup Configurations
            Value = STRING           | a     | "b" \\in Value /\\ (k = 2 <=> log[i][k].value \\in Value)
            Value = STRING           | a     | log[i][k].value \\in Value \\cup {NoOp} \\cup Configurations
            Value = {"a", "b"}       | a     | Cardinality(Value) = 2 /\\ log[i][k].value \\in Value \\cup {NoOp} \\cup Configurations
            Server \\subseteq STRING | n1    | Members!Config(log[i]) # {} /\\ (k = 2 => log[i][k].value # i)
            Server # {}              | n2    | i = "n1" => Members!Config(log[i]) # {}
            Server # {}              | value | Members!Config(log[i]) # {}
            Server # {}              | entry | Members!Config(log[i]) # {}
            Server # {}              | a     | log[i][k].value # "shutdown"
            Server # {}              | a     | log[i][k].value # 7 /\\ log[i][k].value \\notin Nat /\\ log[i][k].value \\notin 1..2
            Value \\subseteq STRING  | a     | log[i][k].value \\in STRING => Len(log[i][k].value) <= 4
            """)
    void valuesCanShareALogWithConfigurations(String assumed, String value, String property)
            throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(assumption("ASSUME " + assumed), ofEveryEntry(property));
        assertVerdict("accepted 3", validator, PROPOSAL_WITH_VOTERS.formatted(value) + ADD_VOTER);
    }

    @Test
    void aValueMayBeTheFieldOfAHelperRecordWhereVotersChange() throws ReflectiveOperationException {
        UnaryOperator<String> validator =
                validator(ofEveryEntry("[index |-> k].index = k /\\ Members!Config(log[i]) # {}"));
        assertVerdict("accepted 3", validator, PROPOSAL_WITH_VOTERS.formatted("index") + ADD_VOTER);
    }

    @Test
    void anAssumedRangeKeepsItsElementsWhereVotersChange() throws ReflectiveOperationException {
        String trace = PROPOSAL_WITH_VOTERS.replaceFirst(".*Propose.*\n", "") + ADD_VOTER;
        String range = assumption("ASSUME Value = 1..3");
        assertVerdict("accepted 2", validator(range, ofEveryEntry("Cardinality(Value) = 3")), trace);
        assertVerdict("violated", validator(range, ofEveryEntry("\\A v \\in Value : k <= v")), trace);
        assertVerdict(
                "accepted 2",
                validator(assumption("ASSUME Value = 1..0"), ofEveryEntry("Cardinality(Value) = 0")),
                trace);
    }

    @Test
    void aViolationIsReportedInALogWithAStringAndAConfiguration() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(ofEveryEntry("k < 3 /\\ role[i] # \"a\""));
        assertVerdict("violated", validator, PROPOSAL_WITH_VOTERS.formatted("a") + ADD_VOTER);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            n1        ; log[i][k].value \\notin Server
            term      ; log[i][k].value # "term"
            b         ; log[i][k].value \\notin DOMAIN [b |-> 1] /\\ [b |-> 1].b = 1
            value     ; log[i][k].value \\notin DOMAIN [value |-> 1, b |-> 2]
            n1        ; Members!Config(log[i]) # {} /\\ log[i][k].value \\notin Server
            shut      ; log[i][k].value # SubSeq("shutdown", 1, 4)
            term      ; log[i][k].value \\notin DOMAIN [term |-> 1, value |-> 2]
            remove n2 ; Members!Config(log[i]) # {} /\\ log[i][k].value \\notin {"remove " \\o j : j \\in Server}
            """)
    void aValueCanEqualAStringOfAPropertyWhereVotersChange(String value, String property)
            throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(
                assumption("ASSUME Value \\subseteq STRING /\\ Server \\subseteq STRING"), ofEveryEntry(property));
        assertVerdict("accepted 2", validator, PROPOSAL_WITH_VOTERS.formatted("a"));
        assertVerdict("violated", validator, PROPOSAL_WITH_VOTERS.formatted(value));
    }

    @Test
    void anOperatorArgumentSeesThatValuesAreStrings() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(
                assumption("ASSUME Value \\subseteq STRING IsText(e) == e.value \\in STRING"),
                ofEveryEntry("SelectSeq(log[i], IsText) = << >>"));
        assertVerdict("violated", validator, PROPOSAL_WITH_VOTERS.formatted("a"));
    }

    /** The edit that adds a declaration to RaftProperties.tla. */
    private static String assumption(String declaration) {
        return "property history == << ==> " + declaration + " history == <<";
    }

    /** The edit that adds an invariant about each {@code log[i][k]} to RaftMembershipProperties.tla. */
    private static String ofEveryEntry(String formula) {
        return "members /\\ RefinesReplicatedLog ==> /\\ [](\\A i \\in Server : \\A k \\in DOMAIN log[i] : " + formula
                + ")";
    }

    @Test
    void anAssumptionAboutServersCountsInEitherModule() throws ReflectiveOperationException {
        String assumption = "ASSUME Cardinality(Server) > 1";
        for (String edit :
                List.of("add " + assumption, "property history == << ==> " + assumption + " history == <<")) {
            UnaryOperator<String> validator = validator(edit);
            String trace = """
                    {'format':'checked-raft-trace','version':1,'servers':[%s]}
                    {'event':'StartElection','node':'n1'}
                    """;
            assertVerdict("undecided after 0", validator, trace.formatted("'n1'"));
            assertVerdict("accepted 1", validator, trace.formatted("'n1','n2'"));
        }
    }

    /** The term is 2 for only one of 256 candidates, or for only one combination of several picks. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "(CHOOSE Q \\in SUBSET Server : TRUE) = {\"n8\"}",
                "(CHOOSE a \\in {\"n1\", \"n2\"} : TRUE) = (CHOOSE b \\in {\"n2\", \"n3\"} : TRUE)",
                "\\A j \\in Server : (CHOOSE k \\in {j, \"none\"} : TRUE) = IF j = \"n3\" THEN j ELSE \"none\""
            })
    void aRareChoiceIsNoDivergence(String condition) throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator("replace LET term == currentTerm[i] + 1 ==> LET term =="
                + " currentTerm[i] + IF " + condition + " THEN 2 ELSE 1");
        assertVerdict("undecided after 0", validator, electionAmongEight(1));
        assertVerdict("undecided after 0", validator, electionAmongEight(2));
    }

    /** Eight servers have 40,320 orders. The order of a plain sum cannot matter, but that of another may. */
    @Test
    void tooManyChoicesGiveNoVerdict() throws ReflectiveOperationException {
        String sum = "replace Max(a, b) == ==> RECURSIVE Sum(_, _) Sum(f, S) == IF S = {} THEN 0 ELSE"
                + " LET j == CHOOSE j \\in S : TRUE IN %s Max(a, b) ==";
        String guard = "replace IN /\\ role[i] # Leader ==> IN /\\ role[i] # Leader /\\ Sum(currentTerm, Server) = 0";
        UnaryOperator<String> plain = validator(sum.formatted("f[j] + Sum(f, S \\ {j})"), guard);
        assertVerdict("accepted 1", plain, electionAmongEight(1));
        assertVerdict("diverged after 0", plain, electionAmongEight(2));
        UnaryOperator<String> weighted = validator(sum.formatted("f[j] * Cardinality(S) + Sum(f, S \\ {j})"), guard);
        String verdict = weighted.apply(electionAmongEight(1).replace('\'', '"'));
        assertTrue(verdict.startsWith("undecided after 0") && verdict.contains("over 10000 combinations"), verdict);
        String lastIsN1 = "(IF S = {\"n1\"} THEN 1 ELSE 0) + Sum(f, S \\ {j})";
        assertVerdict("undecided after 0", validator(sum.formatted(lastIsN1), guard), electionAmongEight(1));
    }

    /** The recursion has only 325 combinations of picks, although its longest path passes 9, 8, 7, 6 and 5 candidates. */
    @Test
    void aRecursionThatUsuallyStopsEarlyIsTriedInFull() throws ReflectiveOperationException {
        UnaryOperator<String> validator = validator(
                "replace Max(a, b) == ==> RECURSIVE Walk(_) Walk(S) == LET j == CHOOSE j \\in S : TRUE IN"
                        + " IF j \\in {\"n1\", \"n2\", \"n3\", \"n4\"} THEN <<j>> \\o Walk(S \\ {j}) ELSE << >>"
                        + " Max(a, b) ==",
                "replace IN /\\ role[i] # Leader ==> IN /\\ role[i] # Leader"
                        + " /\\ Walk(Server \\cup {\"n9\"}) # <<\"n1\", \"n2\", \"n4\", \"n3\">>");
        String verdict = validator.apply(electionAmongEight(1).replace('\'', '"'));
        assertTrue(verdict.contains("depends on which candidate the CHOOSE"), verdict);
    }

    private static String electionAmongEight(int term) {
        return """
                {'format':'checked-raft-trace','version':1,'servers':['n1','n2','n3','n4','n5','n6','n7','n8']}
                {'event':'StartElection','node':'n1','state':{'currentTerm':%d}}
                """.formatted(term);
    }

    /** The new theorem holds if the CHOOSE picks one server, and fails if it picks the other. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "elected' = elected \\cup ==> elected' = {<<1, CHOOSE j \\in Server : TRUE>>} \\cup elected \\cup",
                "elected' = elected \\cup ==> elected' = {e \\in {1} \\X Server : e[2] = CHOOSE j \\in Server : TRUE}"
                        + " \\cup elected \\cup",
                "elected = {} ==> elected = {<<1, CHOOSE j \\in Server : TRUE>>}"
            })
    void aHistoryThatDependsOnAChooseHasNoVerdict(String edit) throws ReflectiveOperationException {
        // Changing Next selects the replay against Next.
        for (String next : List.of("", "next Restart(i)")) {
            UnaryOperator<String> validator = validator(
                    next,
                    "property " + edit,
                    "property /\\ RefinesReplicatedLog ==> /\\ [](\\A e \\in elected : role[e[2]] = Follower)");
            for (String node : List.of("n1", "n2")) {
                String verdict = validator.apply("""
                        {"format":"checked-raft-trace","version":1,"servers":["n1","n2"]}
                        {"event":"StartElection","node":"%s"}
                        """.formatted(node));
                assertTrue(verdict.contains("depends on which candidate the CHOOSE"), verdict);
            }
        }
    }

    /** A validator for a variant that is given as lines of {@code variant-styles.txt}. */
    private static UnaryOperator<String> validator(String... lines) throws ReflectiveOperationException {
        return isolated(new VariantStyle("", List.of(lines)).modules());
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
        return switch (value) {
            case TlaValue.Struct record ->
                new TreeMap<>(record.fields())
                        .entrySet().stream()
                                .map(field -> '"' + field.getKey() + "\":" + json(field.getValue()))
                                .collect(Collectors.joining(",", "{", "}"));
            case TlaValue.Set set ->
                set.elements().stream()
                        .map(VariantOracleTest::json)
                        .sorted()
                        .toList()
                        .toString();
            case TlaValue.Bool flag -> String.valueOf(flag.value());
            default -> value instanceof TlaValue.Atom atom ? '"' + atom.name() + '"' : value.toString();
        };
    }

    /** The compiled replay can load only one spec in each class loader. */
    @SuppressWarnings("unchecked") // the class is Validator
    private static UnaryOperator<String> isolated(Map<String, String> modules) throws ReflectiveOperationException {
        return (UnaryOperator<String>) new Evaluator.Loader("dev.checkedraft.")
                .loadClass(Validator.class.getName())
                .getConstructor(Map.class)
                .newInstance(modules);
    }

    /** Returns the verdict on a trace in one line, followed by the details. */
    public static final class Validator implements UnaryOperator<String> {
        private final ValidatorOptions options;

        public Validator(Map<String, String> modules) {
            options = ValidatorOptions.DEFAULT.raftOnly().withSpec(TraceSpec.of(modules));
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
