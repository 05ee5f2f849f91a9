package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.delivery.SampleTrace;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.LiveValidation;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.validate.MergedRuns;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks live validations of several traces. They are stopped before they begin, so that nothing waits. */
class LiveValidationTest {
    private static final List<String> LINES = SampleTrace.correct(8, 300);

    /** With this little memory, a reader cannot get far ahead of the validation. */
    private static final ValidatorOptions OPTIONS = new ValidatorOptions(
            ValidatorOptions.DEFAULT.frontier(), ValidatorOptions.DEFAULT.messages(), 24 << 20, false);

    @TempDir
    private Path dir;

    private List<TraceReport> validate(boolean merge, boolean follow, List<String> texts)
            throws IOException, InterruptedException {
        List<String> files = new ArrayList<>();
        for (String text : texts) {
            files.add(Files.writeString(dir.resolve(files.size() + ".ndjson"), text)
                    .toString());
        }
        Judge judge = new Judge(OPTIONS, Acceptance.NOTHING, false);
        LiveValidation validation = LiveValidation.of(files, merge, follow, judge);
        validation.stop();
        List<TraceReport> reports = new ArrayList<>();
        validation.run(reports::add);
        return reports;
    }

    private static String eventsOf(String server) {
        return LINES.get(0) + "\n"
                + String.join(
                        "\n",
                        LINES.stream()
                                .filter(line -> line.contains("\"node\":\"" + server))
                                .toList());
    }

    private void assertMerged(int exit, String text, String... traces) throws IOException, InterruptedException {
        TraceReport report = validate(true, true, List.of(traces)).get(0);
        assertEquals(exit, report.exit(), report.line());
        assertTrue(report.line().contains(text), report.line());
    }

    @Test
    void unreadableTraceCostsOnlyItsOwnVerdict() throws Exception {
        List<TraceReport> reports = validate(false, true, List.of("hello\n", String.join("\n", LINES)));
        assertEquals(
                List.of(ExitCode.OK, ExitCode.USAGE),
                reports.stream().map(TraceReport::exit).sorted().toList());
    }

    @Test
    void rejectsTracesThatAreNotOfOneRun() throws Exception {
        assertMerged(ExitCode.USAGE, "1.ndjson:2", eventsOf("n1"), eventsOf("n1"));
        assertMerged(
                ExitCode.USAGE, "same header", eventsOf("n1"), eventsOf("n2").replace("\"n3\"]", "\"n3\",\"n4\"]"));
        assertMerged(ExitCode.USAGE, "empty file", "", "");
    }

    @Test
    void stopNamesAnEventThatWaitsForAnotherServer() throws Exception {
        assertMerged(ExitCode.UNDECIDED, "waiting for another server", LINES.get(0), eventsOf("n1"), "");
    }

    /** The event of b may handle any message, so it waits. Meanwhile, the reader of b is still far from the end. */
    @Test
    void stopDoesNotAcceptAWaitingEventWhileAnotherTraceIsStillRead() throws Exception {
        String header = "{\"format\":\"checked-raft-trace\",\"version\":1,\"servers\":[\"a\",\"b\",\"c\"]}\n";
        assertMerged(
                ExitCode.UNDECIDED,
                "undecided after",
                header + "{\"event\":\"StartElection\",\"node\":\"a\"}\n",
                header + "{\"event\":\"HandleRequestVote\",\"node\":\"b\"}\n"
                        + "{\"event\":\"Restart\",\"node\":\"b\"}\n".repeat(15_000),
                header + "{\"event\":\"HandleRequestVote\",\"node\":\"c\",\"msg\":{\"type\":\"RequestVote\",\"term\":7,"
                        + "\"from\":\"a\",\"to\":\"c\",\"lastLogIndex\":0,\"lastLogTerm\":0}}\n");
    }

    @Test
    void stoppedLogOfMessagesIsNotTakenForComplete() throws Exception {
        String log = """
            {"format":"checked-raft-messages","version":1,"servers":["a","b","c"],"complete":"run"}
            {"type":"RequestVote","term":1,"from":"a","to":"b","lastLogIndex":0,"lastLogTerm":0}
            {"type":"AppendEntries","term":1,"from":"a","to":"b","prevLogIndex":0,"prevLogTerm":0,"entries":[],"leaderCommit":0}
            """;
        assertEquals(
                ExitCode.FAILED, validate(false, false, List.of(log)).get(0).exit());
        assertEquals(
                ExitCode.UNDECIDED, validate(false, true, List.of(log)).get(0).exit());
    }

    @Test
    void stopDoesNotAcceptARunWithAnUnwrittenTrace() throws Exception {
        String start = LINES.get(0) + "\n" + LINES.get(1);
        assertMerged(ExitCode.UNDECIDED, "1.ndjson:1: undecided", start, "");
        assertMerged(ExitCode.UNDECIDED, "1.ndjson:1: undecided", start, "{\"format\":");
        assertMerged(ExitCode.UNDECIDED, "1.ndjson:2: undecided", start, LINES.get(0) + "\n{\"event\":");
    }

    /** The most likely of 70 messages do not explain the leader's next event, so the merge must backtrack. */
    @Test
    void endOfMergedTracesResolvesTheirOrder() throws Exception {
        List<String> texts = new ArrayList<>(MergedRuns.files());
        assertMerged(ExitCode.OK, "accepted, 144 events", texts.toArray(String[]::new));
        texts.set(0, MergedRuns.LEADER + MergedRuns.IMPOSSIBLE);
        TraceReport report = validate(true, false, texts).get(0);
        assertEquals(ExitCode.FAILED, report.exit(), report.line());
        assertEquals(144, report.evidence().events());
    }
}
