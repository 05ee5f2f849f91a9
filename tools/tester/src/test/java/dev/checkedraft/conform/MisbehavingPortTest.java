package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.drive.Level;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.PortProcess;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the report is one line that names run and step, whatever a port writes or does. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("real-time") // depends on when processes write and end
class MisbehavingPortTest {
    /**
     * Wraps the Python port. The arguments are its folder, whether it numbers answers, and code that changes answers.
     */
    @SuppressWarnings("InlineFormatString") // a program, to be read on its own
    private static final String WRAPPER = """
        import json, os, sys, time
        sys.path.insert(0, %s)
        import raft
        node, count = None, 0
        for line in sys.stdin:
            count += 1
            asked = json.loads(line)
            number = asked.pop("number", None)
            [(kind, body)] = asked.items()
            if kind == "start":
                node = raft.Node(body)
                answer = node.answer("Restart", (node.raft.currentTerm, node.raft.votedFor))
                answer.update(numbered=%s)
            else:
                try:
                    answer = node.handle(kind, body)
                except raft.Refused as reason:
                    answer = {"error": str(reason)}
            if number is not None:
                answer["number"] = number
            text = json.dumps(answer)
            %s
            sys.stdout.write(text + "\\n")
            sys.stdout.flush()
        """;

    @TempDir
    Path folder;

    @BeforeAll
    static void python() {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
    }

    private ConformReport check(String seventhAnswer) throws IOException, InterruptedException {
        return check(false, "if count == 7: " + seventhAnswer);
    }

    private ConformReport check(boolean numbered, String answers) throws IOException, InterruptedException {
        String path = PortJson.write(PortingKit.PYTHON_PORT.getParent().toString());
        String port = String.format(WRAPPER, path, numbered ? "True" : "False", answers);
        return PortingKit.check(
                PortingKit.python(Files.writeString(folder.resolve("port.py"), port)),
                PortingKit.options(3, 2, Level.ALL)
                        .withRuns(2, 50)
                        .withWorkers(1)
                        .withPatience(PortingKit.PATIENCE, Duration.ofSeconds(1)));
    }

    @Test
    void reportsColumnOfInvalidJson() throws IOException, InterruptedException {
        assertOneLine(check("text = '{broken'"), ": not JSON at column 2");
    }

    @Test
    void reportsFieldOfWrongType() throws IOException, InterruptedException {
        assertOneLine(
                check("answer['state']['currentTerm'] = '2'; text = json.dumps(answer)"),
                ": state.currentTerm must be an integer from 0 to 9007199254740991, not \"2\"");
    }

    @Test
    void reportsUnknownField() throws IOException, InterruptedException {
        assertOneLine(
                check("answer['state']['leader'] = 'n1'; text = json.dumps(answer)"), ": unknown field state.leader");
    }

    @Test
    void reportsInvalidUtf8() throws IOException, InterruptedException {
        assertOneLine(check("sys.stdout.buffer.write(bytes([255, 254])); text = ''"), "not UTF-8");
    }

    /** .NET starts its output with a byte order mark, and Go writes null for an empty list. */
    @Test
    void acceptsByteOrderMarkAndNullFields() throws IOException, InterruptedException {
        ConformReport report = check(
                false,
                "answer['send'] = answer.get('send') or None; answer['persist'] = answer.get('persist') or None;"
                        + " text = (chr(0xFEFF) if count == 1 else '') + json.dumps(answer)");
        assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), report.text());
    }

    @ParameterizedTest
    @CsvSource({
        "empty value, a proposal of an empty value",
        "leads term, an AppendEntries from another leader of its own term"
    })
    void findsLeaderThatAcceptsInvalidInput(String refusal, String what) throws IOException, InterruptedException {
        assertOneLine(
                check(false, "text = '{}' if '" + refusal + "' in answer.get('error', '') else text"),
                "accepted " + what + ", which it must reject with an error");
    }

    /** The run that starts in the highest term needs no declaration by the port. */
    @Test
    void findsTermThatOverflows32Bits() throws IOException, InterruptedException {
        String source = Files.readString(PortingKit.PYTHON_PORT);
        String narrow = source.replace("self.currentTerm += 1", "self.currentTerm = (self.currentTerm + 1) % 2**32");
        ConformReport report = PortingKit.check(
                PortingKit.python(Files.writeString(folder.resolve("narrow.py"), narrow)),
                PortingKit.options(3, 2, Level.ALL).withRuns(24, 80).withPatience(PortingKit.PATIENCE, Duration.ZERO));
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.replayable().setup().baseTerm() > Integer.MAX_VALUE, report.text());
    }

    @Test
    void reportsWhyThereIsNoLeader() throws IOException, InterruptedException {
        ConformReport report = check(
                false,
                "if count == 1: raft.random.Random = lambda seed: type('', (), {'randint': lambda self, a, b: b})()");
        assertTrue(report.text().contains("there is no leader"), report.text());
        assertTrue(
                report.details().get(0).contains("n1, n2, n3 started elections at the same tick"),
                report.details().toString());
    }

    @Test
    void reportsExitCodeAndStderr() throws IOException, InterruptedException {
        ConformReport report = check("print('out of luck', file=sys.stderr); sys.exit(3)");
        assertOneLine(report, "exited with code 3 instead of responding to {");
        assertTrue(
                report.details().contains("stderr: out of luck"),
                report.details().toString());
    }

    @Test
    void reportsSignal() throws IOException, InterruptedException {
        assertOneLine(check("os.kill(os.getpid(), 9)"), "was killed by signal 9");
    }

    @Test
    void reportsExitInTheMiddleOfALine() throws IOException, InterruptedException {
        assertOneLine(check("sys.stdout.write('{'); sys.stdout.flush(); os._exit(1)"), "in the middle of a line");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsExtraLine(boolean numbered) throws IOException, InterruptedException {
        assertOneLine(
                check(numbered, "if count == 7: text = text + chr(10) + text"), "wrote an unsolicited output line");
    }

    /** Here the line arrives after the next input was sent. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsLateExtraLine(boolean numbered) throws IOException, InterruptedException {
        ConformReport report = check(
                numbered,
                "extra = text if count == 7 else extra + chr(10) + text if count == 8 else 0;"
                        + " text = extra if count == 8 else text");
        assertOneLine(report, "wrote an unsolicited output line");
        assertTrue(
                report.text().contains("unsolicited output line: {\"action\"")
                        || (!numbered && report.text().contains("now or earlier; the last two lines were {\"action\"")),
                report.text());
    }

    /** The report shows the line, even if it is no answer. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsDebugOutput(boolean numbered) throws IOException, InterruptedException {
        assertOneLine(
                check(numbered, "if count > 6: print('term is now', node.raft.currentTerm)"),
                "wrote an unsolicited output line: term is now ");
    }

    /** The port wrote as many lines as it had inputs, so the report must not say that there was an extra line. */
    @Test
    void reportsWrongNumberOfAnswer() throws IOException, InterruptedException {
        assertOneLine(
                check(true, "if count == 7: answer['number'] = 3; text = json.dumps(answer)"),
                ": number must be 7, not 3");
    }

    @Test
    void reportsMessageToWrongServer() throws IOException, InterruptedException {
        String twice = "if answer.get('action') == 'StartElection':"
                + " answer['send'][1] = answer['send'][0]; text = json.dumps(answer)";
        ConformReport report = check(false, twice);
        assertOneLine(report, "performed StartElection and sent a RequestVote twice to n");
        assertTrue(report.text().matches(".* twice to n\\d and none to n\\d.*"), report.text());
    }

    /** All fields are optional, including {@code state}. */
    @Test
    void portWithoutOptionalFieldsConforms() throws IOException, InterruptedException {
        ConformReport report = check(
                false,
                "answer.pop('state', 0); answer.pop('action', 0); answer.pop('apply', 0);"
                        + " text = json.dumps(answer)");
        assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), report.toString());
    }

    /** No later answer follows that would reveal the extra line. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsExtraLineAtTheEnd(boolean numbered) throws IOException, InterruptedException {
        String atTheEnd = "import atexit; atexit.register(print, 'good-bye') if count == 7 else None";
        assertOneLine(check(numbered, atTheEnd), "wrote an unsolicited output line: good-bye");
    }

    @Test
    void endlessOutputDoesNotFillMemory() throws IOException, InterruptedException {
        long before = usedMemory();
        ConformReport report = check("[sys.stdout.write('[]' + chr(10)) for _ in range(10**9)]");
        assertOneLine(report, "wrote an unsolicited output line: []");
        assertTrue(usedMemory() - before < 200_000_000L, "memory grew");
    }

    @Test
    void endlessLineDoesNotFillMemory() throws IOException, InterruptedException {
        assertOneLine(check("[sys.stdout.write('x' * 4096) for _ in range(10**9)]"), "a line of more than");
    }

    @Test
    void ignoresLongStderr() throws IOException, InterruptedException {
        ConformReport report = check("sys.stderr.write(('noise' * 20 + chr(10)) * 10500); sys.stderr.flush()");
        assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), report.text());
    }

    @Test
    void reportsLastLinesOfLongStderr() throws IOException, InterruptedException {
        ConformReport report = check(
                "sys.stderr.write(('noise' * 20 + chr(10)) * 10500 + 'the end'); sys.stderr.flush(); text = 'garbage'");
        assertOneLine(report, "not JSON");
        assertTrue(
                report.details().contains("stderr: the end"), report.details().toString());
        assertTrue(report.details().size() <= 9, report.details().toString());
    }

    @Test
    void findsNondeterministicAnswers() throws IOException, InterruptedException {
        String flag = PortJson.write(folder.resolve("flag").toString());
        ConformReport report = check(
                false,
                "if count == 7 and not os.path.exists(" + flag + "):" + " open(" + flag
                        + ", 'w'); del answer['state']; text = json.dumps(answer)");
        assertOneLine(report, "the same inputs with the same seed produced different output");
        assertTrue(
                report.details().get(0).startsWith("first:  action "),
                report.details().toString());
    }

    @Test
    void missingCommandIsReportedAsNotStarted() throws InterruptedException {
        ConformReport report = PortingKit.check(List.of("/no/such/command"), PortingKit.options(3, 1, Level.ALL));
        assertEquals(ConformReport.Verdict.NOT_STARTED, report.verdict());
        assertTrue(report.text().contains("n1 cannot be started"), report.text());
    }

    @Test
    void programThatExitsAtRestartIsReportedAsDead() throws InterruptedException {
        String program = """
            import json, sys
            for line in sys.stdin:
                start = json.loads(line).get("start")
                if start is not None and start.get("disk"):
                    sys.exit(7)
                state = {"currentTerm": 0, "role": "Follower", "commitIndex": 0}
                answer = {"did": [{"write": 1}, {"sync": True}], "state": state}
                print(json.dumps({"protocol": 3} if start is not None and "disk" not in start else answer), flush=True)
            """;
        ConformReport report = new Conformance(
                        () -> PortProcess.start(List.of("python3", "-c", program)), PortingKit.options(1, 1, Level.ALL))
                .replay(Schedule.parse("nodes 1\ncrash n1\nrestart n1\n"));
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report.text());
        assertTrue(report.text().contains("step 2: n1 exited with code 7"), report.text());
    }

    @Test
    void programThatExitsAtOnceIsReportedAsNotStarted() throws InterruptedException {
        ConformReport report =
                PortingKit.check(List.of("python3", "/no/such/file.py"), PortingKit.options(3, 1, Level.ALL));
        assertEquals(ConformReport.Verdict.NOT_STARTED, report.verdict());
        assertTrue(report.text().contains("exited with code 2"), report.text());
        assertTrue(
                report.details().get(0).contains("No such file"),
                report.details().toString());
    }

    private static void assertOneLine(ConformReport report, String says) {
        String text = report.text();
        assertTrue(text.contains(says), text);
        assertEquals(1, text.lines().count(), text);
        assertTrue(text.length() < 400, text);
        assertTrue(
                text.matches(
                        "(?s)does not conform: (dies: |deviates: )?seed 1, run 1, with [1-3] nodes?, (step \\d+|before the first step): .*"),
                text);
        assertFalse(text.contains("Exception"), text);
    }

    private static long usedMemory() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
