package dev.checkedraft.lockstep;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.lockstep.cluster.Violation;
import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Field;
import dev.checkedraft.lockstep.protocol.Formats;
import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.protocol.Tokens;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BinaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the checks on the Java server with changed answers, in this process. */
class LockstepTest {
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);
    private static final Path PAGE = Path.of("..", "docs", "PORT-THE-SERVER.md");
    private static final Path PROTOCOL_PAGE = Path.of("..", "docs", "LOCKSTEP.md");

    /** @param change gets an input and the Java server's answer, and returns the port's */
    private static ServerPort port(BinaryOperator<String> change) {
        return InProcessPort.of(() -> {
            JavaServer java = new JavaServer();
            return input -> change.apply(input, java.answer(input));
        });
    }

    private static PortDifference shortest(ServerPort port, Feature feature) {
        PortDifference first = Lockstep.check(port, feature, ALL, 100_000, 1).difference();
        assertNotNull(first);
        return first.shrink(port, feature.withEarlier(ALL), () -> false);
    }

    /** Adds one to a number in each packet of a kind. */
    private static String withRaised(String answer, String kind, String name) {
        String changed = answer;
        for (String token : Line.of(answer).items("packets")) {
            Field packet = Formats.read(Tokens.bytes(token));
            for (Field field : packet.parts()) {
                if (packet.name().equals(kind) && field.name().equals(name)) {
                    byte[] raised = Formats.varint(Tokens.number(field.token()) + 1);
                    changed = changed.replace(
                            token, Tokens.hex(Formats.splice(Tokens.bytes(token), field.from(), field.to(), raised)));
                }
            }
        }
        return changed;
    }

    @Test
    void sameAnswersAgreeWhateverTheirComments() {
        ServerPort port = port((input, answer) -> Line.withoutComment(answer) + " # any text\r");
        for (Feature feature : port.features()) {
            Lockstep.Result result = Lockstep.check(port, feature, ALL, 5_000, 1);
            assertNull(result.difference(), feature::label);
            assertTrue(result.inputs() >= 50, feature::label);
        }
    }

    @Test
    void differenceIsShortenedNamedAndReplayed(@TempDir Path folder) throws IOException {
        ServerPort port = port((input, answer) -> withRaised(answer, "PreVote", "lastLogIndex"));
        PortDifference difference = shortest(port, Feature.ELECTIONS);
        assertTrue(difference.testCase().size() <= 16, () -> TestCaseFile.text(difference.testCase()));
        assertTrue(DifferenceText.of(difference).contains("the last answer differs in packets[0].lastLogIndex:"));

        TestCase saved =
                TestCaseFile.read(Files.writeString(folder.resolve("saved"), TestCaseFile.text(difference.testCase())));
        assertEquals(difference.answer(), PortDifference.find(port, saved).answer());
        assertNull(PortDifference.find(port((input, answer) -> answer), saved));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "CODEC; ^invalid; ok; the last answer differs in its first token:",
                "ELECTIONS; ' hasStatus'; ''; the last answer differs in hasStatus:",
                "ELECTIONS; (role=\\S+) (term=\\S+); $2 $1; the last answer differs in the order or"
                        + " spelling of its tokens:",
                "ELECTIONS; (packets=\\w+),\\w+; $1; the last answer differs in packets:",
                "ELECTIONS; save=; save=zz; the last answer differs in save:",
                "ELECTIONS; ^(ok role=CANDIDATE); hello $1; an answer begins with ok, invalid or broken",
                "ELECTIONS; ^ok role=CANDIDATE.*; dies; the port exited with code 101"
            })
    void reportSaysWhatDiffers(Feature feature, String right, String wrong, String expected) {
        PortDifference difference = shortest(port((input, answer) -> answer.replaceAll(right, wrong)), feature);
        String report = String.join("\n", DifferenceText.of(difference));
        assertTrue(report.contains(expected), report);
        assertTrue(report.lines().count() < 30, report);
    }

    /** This port campaigns at its first tick, which at first shows only in hasOutput. */
    @Test
    void reportShowsNextStatusAndOutput() {
        ServerPort port = InProcessPort.of(() -> {
            JavaServer java = new JavaServer();
            return input -> java.answer(input.replace("tick", "campaign"));
        });
        String state = Line.of(new JavaServer().answer("create a a")).field("bytes");
        List<String> inputs = List.of("open a a " + state + " 0", "takeOutput", "saved", "takeOutput", "tick", "tick");
        PortDifference difference = PortDifference.find(port, TestCase.validPrefix(inputs, ALL));
        assertTrue(DifferenceText.of(difference).contains("the last answer differs in hasOutput:"));
        String more = String.join("\n", DifferenceText.consequences(difference, port, ALL));
        assertTrue(more.startsWith("the next status differs in role:\n  Java: FOLLOWER\n  port: LEADER"), more);
        assertTrue(more.contains("the next takeOutput differs in save:"), more);
    }

    @Test
    void onlyAPortWhoseProcessesDisagreeIsNondeterministic() {
        TestCase testCase = TestCase.validPrefix(List.of("create a a"), ALL);
        Random random = new Random(1);
        ServerPort varying = port((input, answer) -> answer + random.nextInt());
        ServerPort wrong = port((input, answer) -> answer + "0 # " + random.nextInt());
        assertTrue(PortDifference.find(varying, testCase).isNondeterministic(varying));
        assertFalse(PortDifference.find(wrong, testCase).isNondeterministic(wrong));
    }

    @Test
    void portWithAFixedLineBufferGetsNoLongLines() {
        ServerPort limited = port((input, answer) -> input.length() > 1 << 16 ? "dies" : answer);
        assertNull(Lockstep.check(limited, Feature.READS, ALL, 125_000, 1).difference());
        assertEquals("exited with code 101", limited.longLineFailure());
        ServerPort cutting = port((input, answer) -> answer.substring(0, Math.min(answer.length(), 1 << 16)));
        assertEquals(TestCase.MAX_INPUT_LENGTH, cutting.maxLineLength());
        ServerPort wrong = port((input, answer) -> answer.length() > 1 << 16 ? "ok wrong=1" : answer);
        assertEquals(ServerPort.LONG_LINE_LENGTH, wrong.maxLineLength());
        ServerPort accepting = port((input, answer) ->
                input.startsWith("packet 00") && input.length() > ServerPort.LONG_LINE_LENGTH ? "ok" : answer);
        assertEquals(
                "ok",
                Lockstep.check(accepting, Feature.CODEC, ALL, 125_000, 1)
                        .difference()
                        .answer());
        assertEquals(
                ServerPort.LONG_LINE_LENGTH, port((input, answer) -> answer).maxLineLength());
    }

    @Test
    void replayFileMayHaveCommentsAndBlankLines(@TempDir Path folder) throws IOException {
        String text = "# why => not\n\nfeatures # first\r\n  \n  create a a => ok # second\n\n";
        Path file = Files.writeString(folder.resolve("inputs"), text);
        assertEquals(List.of("features", "create a a"), TestCaseFile.read(file).inputs());
        Files.writeString(file, text + "tick\n");
        String message = assertThrows(IllegalArgumentException.class, () -> TestCaseFile.read(file))
                .getMessage();
        assertTrue(message.startsWith(file + ":7: "), message);
        Files.writeString(file, "# nothing\n");
        assertThrows(IllegalArgumentException.class, () -> TestCaseFile.read(file));
    }

    /** The page says for each feature what it needs, and which inputs it adds. */
    @Test
    void portGetsOnlyTheInputsOfItsFeatures() throws IOException {
        String page = Files.readString(PAGE);
        for (Feature feature : EnumSet.range(Feature.CODEC, Feature.STORAGE)) {
            Set<Feature> features = EnumSet.of(feature);
            List.of(Feature.values())
                    .forEach(round -> List.copyOf(features).forEach(each -> features.addAll(each.dependencies())));
            Set<String> allowed = new TreeSet<>(Set.of("features"));
            features.forEach(each -> allowed.addAll(cell(page, each, 2)));
            Set<String> given = new TreeSet<>();
            ServerPort port = port((input, answer) -> {
                given.add(Line.of(input).head());
                return answer;
            });
            Lockstep.check(port, feature, features, 30_000, 1);
            assertTrue(allowed.containsAll(given), feature + " gets " + given);
        }
        for (Feature feature : Feature.values()) {
            assertEquals(feature.dependencies().stream().map(Feature::label).toList(), cell(page, feature, 1));
        }
    }

    private static List<String> cell(String page, Feature feature, int column) {
        String row = page.lines()
                .filter(line -> line.startsWith("| `" + feature.label() + "` |"))
                .findFirst()
                .orElseThrow();
        Matcher tokens = Pattern.compile("`(\\w+)`").matcher(row.split("\\|", -1)[column + 1]);
        return tokens.results().map(token -> token.group(1)).toList();
    }

    @Test
    void portWithOnlyElectionsHandlesNoAppendButWins() {
        List<String> lines = new ArrayList<>();
        ServerPort port = port((input, answer) -> {
            Line given = Line.of(input);
            Stream.concat(
                            Line.of(answer).items("packets").stream(),
                            given.head().equals("receive") ? given.tokens().stream() : Stream.of())
                    .forEach(packet ->
                            lines.add(Formats.read(Tokens.bytes(packet)).name()));
            lines.add(answer.replaceAll(" term=.*", ""));
            return answer;
        });
        Lockstep.check(port, Feature.ELECTIONS, EnumSet.of(Feature.CODEC, Feature.ELECTIONS), 100_000, 1);
        assertTrue(lines.containsAll(List.of("Vote", "VoteResponse", "ok role=LEADER")));
        assertFalse(lines.contains("Append") || lines.contains("AppendResponse"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"~; the feature codec", "codec,leases; the feature reads", "codec,election; features among codec,"
            })
    void featuresThatMakeNoSenseAreRefused(String features, String expected) {
        ServerPort port = port((input, answer) -> "ok features=" + features);
        String message = assertThrows(ServerPort.Failed.class, port::features).getMessage();
        assertTrue(message.contains(expected), message);
    }

    @Test
    void sessionOnPageIsTheJavaServers() throws IOException {
        List<String> session = Files.readAllLines(PROTOCOL_PAGE).stream()
                .filter(line -> line.matches("\\w[\\w ]* => ok.*"))
                .toList();
        JavaServer java = new JavaServer();
        assertTrue(session.size() > 5);
        for (String line : session) {
            String input = line.substring(0, line.indexOf(" => "));
            assertEquals(line, input + " => " + java.answer(input));
        }
    }

    @Test
    void changedInputsAreAnsweredOrCalledMalformed() throws IOException {
        List<String> inputs = new ArrayList<>();
        for (Feature feature : List.of(Feature.STORAGE, Feature.REJOIN)) {
            inputs.addAll(TestCaseFile.inputs(ServerVectorsTest.file(feature)));
        }
        JavaServer java = new JavaServer();
        int malformed = 0;
        for (int seed = 0; seed < inputs.size(); seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            StringBuilder input = new StringBuilder(inputs.get(seed));
            int at = random.nextInt(input.length());
            input.replace(
                    at,
                    at + random.nextInt(random.nextBoolean() ? 2 : 500),
                    "" + " ,:=%~-9z\u00e9".charAt(random.nextInt(10)));
            for (String line : List.of(input.toString(), inputs.get(seed))) {
                try {
                    assertTrue(Line.of(java.answer(line)).isAnswer(), line);
                } catch (BadLineException e) {
                    malformed++;
                } catch (RuntimeException e) {
                    throw new AssertionError("seed " + seed + ": " + line, e);
                }
            }
        }
        assertTrue(malformed > inputs.size() / 4, "" + malformed);
    }

    // Mixed clusters --------------------------------------------------------------------------------------------------

    private static void runMixed(BinaryOperator<String> change, int runs) {
        try (MixedClusters clusters = new MixedClusters(port(change), ALL)) {
            for (int seed = 1; seed <= runs; seed++) {
                clusters.run(seed);
            }
            assertTrue(clusters.portInputs() > 0);
        }
    }

    /** It tells of changes of its status that it has not had. */
    @Test
    void portThatChoosesDifferentlyPassesOnlyInMixedClusters() {
        BinaryOperator<String> change = (input, answer) -> input.equals("takeOutput") ? answer + " hasStatus" : answer;
        runMixed(change, 3);
        assertNotNull(Lockstep.check(port(change), Feature.ELECTIONS, ALL, 1, 1).difference());
    }

    @Test
    @Tag("long") // about half a minute
    void javaServerPassesInManyClusters() {
        runMixed((input, answer) -> answer, 1_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "(commands=\\d+:)00; $1ee; applies different commands|acknowledges a write that is lost",
                ":DONE:\\d+:; :DONE:0:; from a stale state|acknowledges a write that is lost",
                "(commands=.*answers=.*):DONE:\\d+:; $1:REFUSED:BUSY:; rejects a write that was applied",
                "(answers=)([^ ,]+); $1$2,$2; which is not pending",
                "packets=01; packets=02; sends a packet that the Java server rejects",
                "(save|record)=4; $1=5; saves a record that the Java server cannot read",
                "' packets=\\S+'; ''; after the faults",
                "' answers=\\S+'; ''; after the faults",
                "' commands=\\S+'; ''; applies different commands|acknowledges a write that is lost",
                "^ok request.*; invalid; with: invalid"
            })
    void mixedClustersFindWrongAnswers(String right, String wrong, String expected) {
        Violation found =
                assertThrows(Violation.class, () -> runMixed((input, answer) -> answer.replaceAll(right, wrong), 30));
        assertTrue(Pattern.compile(expected).matcher(found.getMessage()).find(), found::getMessage);
    }

    /** This port compares only one of the two fields with which a vote names the candidate's last entry. */
    @ParameterizedTest
    @CsvSource({"index, lastLogIndex", "term, lastLogTerm"})
    void findsRejoinedServerThatIgnoresOneFieldOfAVote(String ignored, String requested) {
        ServerPort port = InProcessPort.of(() -> {
            JavaServer server = JavaServer.reference();
            AtomicLong own = new AtomicLong();
            return input -> {
                String answer = server.answer(withVoteField(input, ignored, own.get()));
                Line.of(answer).items("packets").stream()
                        .map(token -> Formats.read(Tokens.bytes(token)))
                        .filter(packet -> packet.name().equals("NamedVote"))
                        .forEach(vote -> own.set(vote.number(requested)));
                return answer;
            };
        });
        Set<Feature> features = EnumSet.range(Feature.CODEC, Feature.REJOIN);
        assertNotNull(Lockstep.check(port, Feature.REJOIN, features, 0, 1).difference());
    }

    private static String withVoteField(String input, String name, long value) {
        byte[] bytes =
                input.startsWith("receive ") ? Tokens.bytes(Line.of(input).argument(0)) : new byte[0];
        Field packet = Formats.read(bytes);
        if (value == 0 || !packet.name().equals("NamedVoteResponse")) {
            return input;
        }
        Field field = packet.part("request").part(name);
        return "receive " + Tokens.hex(Formats.splice(bytes, field.from(), field.to(), Formats.varint(value)));
    }
}
