package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.UncheckedReasons;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.words.CaseFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the text of reports. Each port is the Java core with changed answers. */
class ReportsTest {
    private static final Schedule HIGH = Schedule.parse("""
        nodes 3
        base-term 4294967294
        base-log 5
        timeout n1
        deliver n1 n2
        deliver n2 n1
        propose n1 x
        deliver n1 n2 AppendEntries -1
        deliver n2 n1 AppendEntriesResponse -1
        timeout n2
        """);

    private static Pipe.Launcher changed(UnaryOperator<String> answers) {
        return () -> new ChangedPipe(new RecordingPipe(), answers);
    }

    private static ConformReport replay(Schedule schedule, UnaryOperator<String> answers) throws InterruptedException {
        return new Conformance(changed(answers), PortingKit.options(3, 1, Level.ALL)).replay(schedule);
    }

    private static ConformReport check(int runs, UnaryOperator<String> answers) throws InterruptedException {
        return new Conformance(
                        changed(answers), PortingKit.options(3, runs, Level.ALL).withWorkers(1))
                .check(totals -> {});
    }

    /** The replay counts terms and indexes from 0, but the report must show those of the port. */
    @Test
    void reportUsesTermsAndIndexesOfPort() throws InterruptedException {
        ConformReport cut = replay(HIGH, answer -> answer.replace("4294967296", "0"));
        assertEquals(
                "does not conform: deviates: step 7: n2 StartElection: currentTerm: spec 4294967296, trace 0;"
                        + " sent.term: spec 4294967296, trace 0",
                cut.text());
        assertTrue(
                cut.details().contains("This cluster started in term 4294967294 with a log of 5 entries."),
                cut.details()::toString);
        ConformReport late = replay(HIGH, answer -> answer.replace("\"commitIndex\":7", "\"commitIndex\":6"));
        assertTrue(late.text().endsWith("n1 HandleAppendEntriesResponse: commitIndex: spec 7, trace 6"), late.text());
    }

    /** The report does not need a crash that reveals the bug. */
    @Test
    void reportsUnpersistedVoteAtItsStep() throws InterruptedException {
        Schedule refusing = Schedule.parse("""
            nodes 3
            timeout n1
            deliver n1 n2
            deliver n2 n1
            timeout n3
            timeout n3
            deliver n3 n1 RequestVote 2
            """);
        ConformReport report = replay(refusing, answer -> answer.replace(",\"votedFor\":null},\"send\"", "},\"send\""));
        assertEquals(
                "does not conform: deviates: step 6: n1 has no vote in term 2 and did not persist this: after a crash, it"
                        + " would again"
                        + " have voted for n1",
                report.text());
    }

    /** This port does not report its log, which is only visible in its messages. */
    @Test
    void reportsWhereUnreportedLogWasTruncated() throws InterruptedException {
        Schedule overtaken = Schedule.parse("""
            nodes 2
            timeout n1
            deliver n1 n2
            deliver n2 n1
            propose n1 a
            deliver n1 n2 AppendEntries 2
            deliver n1 n2 AppendEntries 1
            timeout n2
            """);
        Pipe.Launcher port = changed(answer -> answer.replaceAll("\"persist\":\\{.*\\},(?=\"send\")", "")
                .replace("\"lastLogIndex\":2", "\"lastLogIndex\":1"));
        ConformReport report = new Conformance(port, PortingKit.options(2, 1, Level.REPLICATION)).replay(overtaken);
        assertEquals(
                "does not conform: deviates: step 7: n2 StartElection: sent.lastLogIndex: spec 2, trace 1",
                report.text());
        assertTrue(
                report.details().get(0).startsWith("likely: n2 truncated its log in step 6, "),
                report.details()::toString);
    }

    /** Rules that figure 2 of the paper leaves open, and many ports get wrong at first. */
    @Test
    void reportExplainsRulesBeyondThePaper() throws IOException, InterruptedException {
        CaseFile words = CaseFile.ofTester("ports");
        ConformReport alone = replay(
                Schedule.parse("nodes 1\ntimeout n1\n"), answer -> answer.replace("\"Leader\"", "\"Candidate\""));
        words.assertCase(
                "the only server stays a candidate",
                alone.replayable().text(),
                alone.details().get(0));
        Schedule refused = Schedule.parse("""
            nodes 2
            timeout n1
            deliver n1 n2
            deliver n2 n1
            crash n1
            restart n1
            timeout n1
            deliver n1 n2 RequestVote 2
            deliver n2 n1 RequestVoteResponse 2
            deliver n1 n2 AppendEntries -1
            """);
        ConformReport index = replay(
                refused,
                answer -> answer.replace("\"success\":false,\"matchIndex\":1", "\"success\":false,\"matchIndex\":0"));
        assertEquals(
                "does not conform: deviates: step 9: n2 HandleAppendEntries: sent.matchIndex: spec 1, trace 0",
                index.text());
        words.assertCase(
                "a refusal has matchIndex 0", refused.text(), index.details().get(0));
        ConformReport polite = check(
                1,
                answer -> answer.contains("stranger")
                        ? "{\"send\":[{\"type\":\"RequestVoteResponse\",\"term\":1,\"from\":\"n1\",\"to\":\"stranger\","
                                + "\"voteGranted\":true}]}"
                        : answer);
        assertTrue(
                polite.details()
                        .contains("likely: it accepted a message from an unknown server, which it must reject"
                                + " with an error"),
                polite.details()::toString);
    }

    /** Some ports report their state at the start, and then only what they send and persist. */
    @Test
    void portMayReportStateOnlyAtStart() throws InterruptedException {
        AtomicInteger silent = new AtomicInteger();
        Pipe.Launcher nodes = () -> new ChangedPipe(new RecordingPipe(), answer -> answer) {
            @Override
            public String ask(String input, Duration patience) throws PortException, InterruptedException {
                String answer = super.ask(input, patience);
                int state = answer.lastIndexOf(",\"state\":{");
                if (state < 0 || input.startsWith("{\"start\"")) {
                    return answer;
                }
                silent.incrementAndGet();
                return answer.substring(0, state) + "}";
            }
        };
        new Conformance(nodes, PortingKit.options(3, 5, Level.ALL))
                .check(totals -> {})
                .mustConform();
        assertTrue(silent.get() > 500, silent::toString);
    }

    @Test
    @Tag("long") // shrinks a run with many replays
    void reportSuggestsHashMapOrder() throws InterruptedException {
        Set<String> answers = new HashSet<>();
        ConformReport report = check(1, answer -> {
            int first = answer.indexOf("{\"type\":\"RequestVote\"");
            int second = answer.indexOf("},{", first);
            int end = answer.indexOf("}]", second);
            return first < 0 || second < 0 || answers.add(answer)
                    ? answer
                    : answer.substring(0, first) + answer.substring(second + 2, end + 1) + ","
                            + answer.substring(first, second + 1) + answer.substring(end + 1);
        });
        assertTrue(
                report.text().contains("the same inputs with the same seed produced different output"), report.text());
        assertTrue(
                report.details().contains("Only the order of \"send\" differs: does it come from a hash map?"),
                report.details()::toString);
    }

    @Test
    void reportFoldsTicksWithoutEffect() throws InterruptedException {
        Schedule schedule =
                Schedule.parse("nodes 3\n" + "tick n1\ntick n2\n".repeat(3) + "timeout n1\ndeliver n1 n2\n");
        String report = String.join(
                "\n",
                replay(schedule, answer -> answer.replace("\"voteGranted\":true", "\"voteGranted\":false"))
                        .lines());
        assertTrue(report.contains("   1  clocks tick without effect, up to step 6\n   7  n1's election"), report);
    }

    @Test
    void reportSaysThatShorteningReachedItsLimit() throws InterruptedException {
        Pipe.Launcher votesTwice = changed(answer -> answer.replace("\"voteGranted\":false", "\"voteGranted\":true"));
        ConformOptions options = PortingKit.options(3, 50, Level.ALL);
        List<String> news = new ArrayList<>();
        Conformance hurried = new Conformance(votesTwice, options.withPatience(PortingKit.PATIENCE, Duration.ZERO));
        hurried.listen(news::add);
        ConformReport report = hurried.check(totals -> {});
        String note = "Shrinking stopped at its limit; raise it with --shorten, or in Java with withPatience.";
        assertTrue(report.details().contains(note), report.details()::toString);
        assertTrue(news.get(0).startsWith("first finding: "), news::toString);
        assertTrue(news.get(1).matches("run \\d+ failed at step \\d+; shrinking its schedule"), news::toString);

        ConformReport whole = new Conformance(votesTwice, options).check(totals -> {});
        assertFalse(whole.details().contains(note), whole.details()::toString);
        assertTrue(whole.schedule().size() < report.schedule().size(), whole::text);
    }

    /** n3 commits the no-op of an earlier term by counting replicas, and n2 is then elected without that entry. */
    @Test
    void figure8IsUnsafeWithOnlyNoOps(@TempDir Path folder) throws Exception {
        PortingKit.Language python = PortingKit.Language.PYTHON;
        assumeTrue(python.isHere(), "python3 is not installed");
        Schedule schedule = Schedule.parse("""
                nodes 3
                timeout n3
                deliver n3 n1 RequestVote
                deliver n1 n3 RequestVoteResponse
                timeout n2
                timeout n2
                deliver n2 n1 RequestVote -1
                deliver n1 n2 RequestVoteResponse -1
                deliver n2 n3 RequestVote -1
                timeout n3
                deliver n3 n2 RequestVote -1
                deliver n3 n1 RequestVote -1
                deliver n1 n3 RequestVoteResponse -1
                send n3 n1 0 1 0
                deliver n3 n1 AppendEntries -1
                deliver n1 n3 AppendEntriesResponse -1
                timeout n2
                deliver n2 n1 RequestVote -1
                deliver n1 n2 RequestVoteResponse -1
                """);
        PortingKit.Bug bug = PortingKit.bugs(python).stream()
                .filter(each -> each.id().equals("figure-8"))
                .findFirst()
                .orElseThrow();
        ConformOptions options = PortingKit.options(3, 1, Level.ALL).withFailOn(Grade.UNSAFE);
        ConformReport report =
                PortingKit.replay(PortingKit.python(PortingKit.broken(python, bug, folder)), options, schedule);
        assertEquals(Grade.UNSAFE, report.grade(), report::text);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict());
        Conformance.replay(JavaPort::new, options, schedule).mustConform();
    }

    /**
     * Shrinks a failure of a port whose processes answer wrongly from their second start on.
     *
     * @param whenFresh changes the answers after the first start of a process
     */
    private static List<String> notesOnAgingPort(UnaryOperator<String> whenFresh) throws InterruptedException {
        Pipe.Launcher port = () -> new ChangedPipe(new RecordingPipe(), answer -> answer) {
            private int starts = 0;

            @Override
            public String ask(String input, Duration patience) throws PortException, InterruptedException {
                starts += input.contains("\"start\"") ? 1 : 0;
                String answer = super.ask(input, patience);
                return starts > 1 ? answer.replace("\"Candidate\"", "\"Follower\"") : whenFresh.apply(answer);
            }
        };
        LinkedSchedule election = LinkedSchedule.of(Schedule.parse("nodes 2\ntimeout n1"));
        try (TestCluster cluster = TestCluster.ofPort(port, PortingKit.options(2, 1, Level.ALL))) {
            cluster.replay(election.with(List.of()), /* fresh= */ false);
            RunResult result = cluster.replay(election, /* fresh= */ false);
            Shrinker shrinker =
                    new Shrinker(cluster, new FailureLog.FailedRun(1, result.failure(), result), 0, line -> {});
            shrinker.shrink();
            return shrinker.notes;
        }
    }

    @Test
    void noteSaysWhatHappensInFreshProcesses() throws InterruptedException {
        String passes = notesOnAgingPort(answer -> answer).toString();
        assertTrue(passes.contains("does not fail in fresh processes"), passes);
        String fails =
                notesOnAgingPort(answer -> answer.replace("\"Candidate\"", "7")).toString();
        assertTrue(fails.contains("fails differently, at step 1") && !fails.contains("does not fail"), fails);
    }

    @Test
    void electionLevelDoesNotBlameThePortsMessages() throws InterruptedException {
        ConformReport report =
                new Conformance(PortingKit.inProcess(), PortingKit.options(3, 10, Level.ELECTION)).check(totals -> {});
        String details = report.mustConform().details().toString();
        assertTrue(details.contains(UncheckedReasons.ELECTION_LEVEL), details);
        assertFalse(details.contains(UncheckedReasons.NO_LEADER_MESSAGE), details);
    }

    @Test
    void longSearchShowsItsProgress() {
        ConformOptions options = PortingKit.options(3, 1, Level.ALL);
        List<String> lines = new ArrayList<>();
        try (TestCluster cluster = TestCluster.ofPort(PortingKit.inProcess(), options)) {
            ViolationSearch search = new ViolationSearch(cluster, lines::add);
            for (long left : List.of(200_000L, 150_000L, 140_000L, 100_000L, 0L)) {
                assertEquals(left > 0, search.hasBudgetLeft(200_000, cluster.cost() + left));
            }
        }
        assertEquals(2, lines.size(), lines::toString);
        assertTrue(lines.get(0).contains("25%") && lines.get(1).contains("50%"), lines::toString);
    }

    /** If the first answer is late, the machine may be busy, so this is no failure of the port. */
    @Test
    void slowStartIsUndecided() throws InterruptedException {
        Pipe.Launcher slow = () -> new ChangedPipe(new RecordingPipe(), answer -> answer) {
            @Override
            public String ask(String input, Duration patience) throws PortException {
                throw new PortException(Failure.Kind.SLOW, "gave no answer");
            }
        };
        ConformReport report = new Conformance(slow, PortingKit.options(3, 1, Level.ALL)).check(totals -> {});
        assertEquals(ConformReport.Verdict.UNDECIDED, report.verdict());
        assertTrue(
                report.details().contains("The machine may be busy; use --deadline to increase the response timeout."),
                report.details()::toString);
    }

    /** The runs only show a deviation. The test is stopped when it begins to shrink what the search has found. */
    @Test
    @Tag("planted") // searches
    void stoppedTestReportsWhatItsSearchHasFound(@TempDir Path folder) throws Exception {
        PortingKit.Language python = PortingKit.Language.PYTHON;
        assumeTrue(python.isHere(), "python3 is not installed");
        PortingKit.Bug bug = PortingKit.bugs(python).stream()
                .filter(each -> each.id().equals("vote-forgotten"))
                .findFirst()
                .orElseThrow();
        Path port = PortingKit.broken(python, bug, folder);
        List<ConformReport> reports = new ArrayList<>();
        List<String> progress = new ArrayList<>();
        try (Interpreter interpreter = new Interpreter(python)) {
            Conformance conformance =
                    new Conformance(() -> interpreter.launch(port), ConformOptions.DEFAULT.withWorkers(1));
            conformance.listen(line -> {
                progress.add(line);
                if (line.contains("shrinking its schedule")) {
                    reports.add(conformance.stop());
                    throw new CancellationException();
                }
            });
            assertThrows(CancellationException.class, () -> conformance.check(totals -> {}));
        }
        assertEquals(Grade.LOSES_DATA, reports.get(0).grade(), reports.get(0)::text);
        assertEquals(3, progress.size(), "the loss must come from the search: " + progress);
    }

    /** The thread that searches may have made any of the runs, and so have any of the processes running. */
    @Test
    void searchDoesNotDependOnEarlierRunsOfItsThread() throws InterruptedException {
        ConformOptions options = PortingKit.options(3, 1, Level.ALL);
        Pipe.Launcher port = changed(answer -> answer.replace("\"Candidate\"", "\"Follower\""));
        try (TestCluster used = TestCluster.ofPort(port, options);
                TestCluster unused = TestCluster.ofPort(port, options)) {
            FailureLog failures = new FailureLog(options);
            failures.add(1, new RunPlanner(used).run(new RandomRun(options.forGenerators(), 1)));
            used.executeWithoutSpecCheck(Setup.of(3, 1), run -> {}); // leaves its processes running
            List<List<String>> notes = new ArrayList<>();
            List<Long> costs = new ArrayList<>();
            for (TestCluster cluster : List.of(used, unused)) {
                Investigation investigation = new Investigation(cluster, line -> {});
                long before = cluster.cost();
                notes.add(investigation
                        .investigate(failures.findings(), /* searches= */ true, failed -> "")
                        .get(0)
                        .notes());
                costs.add(cluster.cost() - before);
            }
            assertTrue(notes.get(0).toString().contains("A search of"), notes::toString);
            assertEquals(notes.get(0), notes.get(1));
            assertEquals(costs.get(0), costs.get(1));
        }
    }

    @Test
    void stoppedTestReportsRunsSoFar() throws InterruptedException {
        Conformance conformance = new Conformance(changed(answer -> answer), PortingKit.options(3, 1000, Level.ALL));
        List<ConformReport> reports = new ArrayList<>();
        conformance.check(totals -> {
            synchronized (reports) {
                if (totals.runs() == 3) {
                    reports.add(conformance.stop());
                }
            }
        });
        ConformReport report = reports.get(0);
        assertEquals(ConformReport.Verdict.UNDECIDED, report.verdict());
        assertTrue(
                report.text().matches("undecided: stopped after \\d+ of 1,000 runs, none of which failed; .*"),
                report.text());
    }

    /** A partition has no answer, and a recovery has many. */
    @Test
    void nondeterminismIsReportedAtTheStepWhoseAnswerDiffers() throws InterruptedException {
        AtomicInteger errors = new AtomicInteger();
        UnaryOperator<String> numbersErrors =
                answer -> answer.replace("\"error\":\"", "\"error\":\"" + errors.incrementAndGet());
        for (String prefix : List.of("cut n1 n2\ncut n1 n3\ncut n2 n3\n", "recover 600\ncrash n1\nrestart n1\n")) {
            Schedule schedule = Schedule.parse("nodes 3\n" + prefix + "propose n1 x\ntick n2\n");
            ConformReport report = replay(schedule, numbersErrors);
            assertEquals(Failure.Kind.NOT_DETERMINISTIC, report.kind(), report.text());
            assertTrue(report.text().contains(" step 4: "), report.text());
        }
    }
}
