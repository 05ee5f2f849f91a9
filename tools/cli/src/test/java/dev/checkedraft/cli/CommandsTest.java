package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the exit codes, standard output and error messages of the commands. */
class CommandsTest {
    private static final String HEADER =
            "{\"format\":\"checked-raft-trace\",\"version\":1,\"servers\":[\"a\",\"b\",\"c\"],\"observes\":[]}\n";
    private static final String ELECTION =
            "{\"event\":\"StartElection\",\"node\":\"a\",\"state\":{\"currentTerm\":1,\"role\":\"Candidate\"}}\n";

    @TempDir
    Path dir;

    private String file(String content) throws IOException {
        Path file = Files.createTempFile(dir, "t", ".ndjson");
        Files.writeString(file, content);
        return file.toString();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 7})
    void simulateIsDeterministicAndItsTraceIsAccepted(int nodes) throws IOException {
        Path first = dir.resolve("first.ndjson");
        Path second = dir.resolve("second.ndjson");
        for (Path file : List.of(first, second)) {
            CommandRun run = raft(
                    "simulate",
                    "--nodes=" + nodes,
                    "--seed=7",
                    "--steps=20000",
                    "--drop=0.05",
                    "--duplicate=0.02",
                    "--crash=0.001",
                    "-o",
                    file.toString());
            assertEquals(0, run.exit(), run.err());
        }
        assertArrayEquals(Files.readAllBytes(first), Files.readAllBytes(second));
        CommandRun verdict = raft("validate", first.toString());
        assertEquals(0, verdict.exit(), verdict.out() + verdict.err());
        assertTrue(verdict.out().contains("accepted"), verdict.out());
    }

    @Test
    void simulateWritesToStandardOutput() {
        CommandRun run = raft("simulate", "--steps", "50", "-o", "-");
        assertEquals(0, run.exit());
        assertTrue(run.out().startsWith("{\"format\":\"checked-raft-trace\""), run.out());
    }

    @Test
    @Tag("long") // TLC runs twice
    void checkWritesWitnessAsTraceAndPage() throws IOException {
        String file = dir.resolve("witness.ndjson").toString();
        Path page = dir.resolve("witness.html");
        CommandRun found = raft("check", "witness-older-term", "--workers=1", "--trace=" + file, "--html=" + page);
        assertEquals(0, found.exit(), found.out() + found.err());
        assertTrue(found.out().contains("NeverCommitsOlderTerm is violated, as expected"), found.out());
        CommandRun verdict = raft("validate", file);
        assertEquals(0, verdict.exit(), verdict.out() + verdict.err());
        String drawn = Files.readString(page);
        assertTrue(drawn.contains("<title>witness-older-term</title>"), drawn);
        assertTrue(drawn.contains("<h2 class=\"other\">witness-older-term: invariant NeverCommitsOlderTerm is"), drawn);
        assertTrue(drawn.contains(">elected</em>"), drawn);
        assertFalse(drawn.contains("log truncated"), "no log is cut in this run");
    }

    @Test
    void simulateRunsSavedSchedule() {
        String schedule = Path.of("../impl/simulator/src/test/resources/schedules/figure-8.schedule")
                .toString();
        CommandRun run = raft(
                "simulate",
                "--schedule=" + schedule,
                "-o",
                dir.resolve("t.ndjson").toString());
        assertEquals(0, run.exit(), run.err());
        assertTrue(run.err().contains("n1 handles AppendEntriesResponse{term 3 from n2, matches up to 1}"), run.err());
        assertEquals(0, raft("validate", dir.resolve("t.ndjson").toString()).exit());
    }

    @Test
    @Tag("real-time") // three JVMs
    void distributedCheckFindsSameStates() {
        CommandRun run = raft("check", "smoke", "--distributed");
        assertEquals(0, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains(" 3,097 distinct"), run.out());
    }

    @Test
    void divergenceHasLocationAndExitCode1() throws IOException {
        String file = file(HEADER + ELECTION.replace("\"currentTerm\":1", "\"currentTerm\":2"));
        CommandRun run = raft("validate", file);
        assertEquals(1, run.exit(), run.err());
        assertTrue(run.out().contains(file + ":2"), run.out());
        assertTrue(run.out().contains("currentTerm"), run.out());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "not JSON                | hello",
                "unknown event           | {\"event\":\"Explode\",\"node\":\"a\"}",
                "unknown node            | {\"event\":\"Restart\",\"node\":\"z\"}",
                "unknown field           | {\"event\":\"Restart\",\"node\":\"a\",\"mood\":1}",
                "wrong type              | {\"event\":\"Restart\",\"node\":\"a\",\"state\":{\"currentTerm\":\"1\"}}",
                "NaN                     | {\"event\":\"Restart\",\"node\":\"a\",\"state\":{\"currentTerm\":NaN}}",
                "a fraction              | {\"event\":\"Restart\",\"node\":\"a\",\"state\":{\"currentTerm\":1.5}}",
                "a number too large      |"
                        + " {\"event\":\"Restart\",\"node\":\"a\",\"state\":{\"currentTerm\":3000000000}}",
                "truncated line          | {\"event\":\"Restart\",\"no",
            })
    void malformedTraceHasOneLineErrorAndExitCode2(String what, String line) throws IOException {
        String file = file(HEADER + ELECTION + line);
        assertOneLineError(raft("validate", file), file + ":3:");
    }

    @Test
    void wrongUsageHasOneLineErrorWithHint() {
        assertOneLineError(raft("simulate", "--steps", "many", "-o", "-"), "'--steps'");
        assertOneLineError(raft("simulate"), "Missing required option: '--output=FILE' (see raft simulate --help)");
        assertOneLineError(raft("validate", "--no-such-option", "f"), "Unknown option: '--no-such-option'");
        assertOneLineError(raft("nonsense"), "'nonsense'");
        assertOneLineError(raft("check", "--host", "h"), "--host needs --distributed (see raft check --help)");
        assertOneLineError(raft("validat"), "did you mean validate");
        assertOneLineError(raft("simulate", "--step=5", "-o", "-"), "did you mean --steps");
    }

    @Test
    void rejectsEmptyMissingAndOversizedTraces() throws IOException {
        String empty = file("");
        assertOneLineError(raft("validate", empty), empty + ":1");
        String headless = file(ELECTION);
        assertOneLineError(raft("validate", headless), headless + ":1");
        String missing = dir.resolve("missing.ndjson").toString();
        assertOneLineError(raft("validate", missing), missing);
        String longLine = file(HEADER + "{\"event\":\"" + "x".repeat(10_000_000) + "\"}");
        assertOneLineError(raft("validate", longLine), longLine + ":2");
        String deep = file(HEADER + "{\"event\":".repeat(100_000));
        assertOneLineError(raft("validate", deep), deep + ":2");
    }

    /**
     * The output is checked before the input, which is missing here, too, so that no verdict is lost after long work.
     */
    @Test
    void reportsUnwritableOutputBeforeReadingInput() {
        String none = dir.resolve("missing/page.html").toString();
        for (String[] command : new String[][] {
            {"validate", "missing.ndjson", "--junit-xml", none},
            {"render", "missing.ndjson", "-o", none},
            {"export", "missing.ndjson", "--as", "itf", "-o", none},
            {"check", "smoke", "--html", none},
            {"play", "-o", none}
        }) {
            assertOneLineError(raft(command), none + ": no such file: its directory does not exist");
        }
        assertOneLineError(raft("play", "-o", dir.toString()), "found a directory");
    }

    @Test
    void traceWithoutEventsIsUndecided() throws IOException {
        String page = dir.resolve("empty.html").toString();
        for (CommandRun run : List.of(
                raft("validate", file(HEADER)),
                raft("validate", "--strict", file(HEADER)),
                raft("validate", "--go-on", "--fail-on=unsafe", file(HEADER)),
                raft("validate", "--merge", file(HEADER), file(HEADER)),
                CommandRun.withInput(HEADER, "validate", "-"))) {
            assertEquals(3, run.exit(), run::toString);
            assertTrue(run.out().contains("nothing was checked"), run.out());
        }
        assertEquals(3, raft("render", file(HEADER), "-o", page).exit());
    }

    @Test
    void unreadableTraceHasJsonObject() throws IOException {
        String file = file("hello");
        CommandRun run = raft("validate", "--format=json", file);
        assertOneLineError(run, file + ":1:1");
        assertTrue(run.out().startsWith("{\"verdict\":\"unreadable\",\"file\":"), run.out());
        assertTrue(run.out().contains("\"problem\":"), run.out());
    }

    @Test
    void readsWindowsLineEndsAndByteOrderMark() throws IOException {
        CommandRun run = raft("validate", file('\uFEFF' + (HEADER + ELECTION).replace("\n", "\r\n")));
        assertEquals(0, run.exit(), run.err());
    }

    @Test
    void exitCodeIsWorstOfSeveralVerdicts() throws IOException {
        String good = file(HEADER + ELECTION);
        String bad = file(HEADER + ELECTION.replace("Candidate", "Leader"));
        assertEquals(1, raft("validate", good, bad).exit());
        assertEquals(2, raft("validate", bad, dir.resolve("missing").toString()).exit());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "frobnicate",
                "simulate --nodes 0 -o -",
                "simulate --nodes 10 -o -",
                "simulate --drop 2 -o -",
                "simulate --steps -1 -o -",
                "simulate",
                "validate",
                "check no-such-model",
                "check --workers 0",
                "explore --nodes 9",
                "play",
                "verify --runs -1",
                "verify --runs x",
                "verify --part nothing"
            })
    void wrongUsageExitsWith2WithoutStackTrace(String line) {
        CommandRun run = raft(line.isEmpty() ? new String[0] : line.split(" "));
        assertEquals(2, run.exit(), run.out() + run.err());
        assertFalse(run.err().contains("\tat "), run.err());
        assertFalse(run.err().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "verify",
                "check",
                "invariant",
                "simulate",
                "validate",
                "render",
                "export",
                "explore",
                "play",
                "conform",
                "lockstep",
                "port",
                "fuzz"
            })
    void everyCommandHasHelp(String command) {
        CommandRun run = raft(command, "--help");
        assertEquals(0, run.exit());
        assertTrue(run.out().startsWith("Usage: raft " + command), run.out());
        assertEquals(run, raft("help", command));
    }

    @Test
    void helpAloneListsTheCommands() {
        assertEquals(raft("--help"), raft("help"));
    }

    @Test
    void checkListsModels() {
        CommandRun run = raft("check", "--list");
        assertEquals(0, run.exit());
        assertTrue(run.out().contains("\nsmall "), run.out());
        run.out().lines().forEach(line -> assertTrue(line.matches("[a-z0-9-]+ +\\S.*"), line));
        assertTrue(run.out().indexOf("\nmembership ") < run.out().indexOf("\nliveness "), run.out());
        assertTrue(run.err().contains("Liveness:"), run.err());
    }

    private static void assertOneLineError(CommandRun run, String place) {
        assertEquals(2, run.exit(), run.out() + run.err());
        assertEquals(1, run.err().lines().count(), run.err());
        assertTrue(run.err().contains(place), run.err());
    }
}
