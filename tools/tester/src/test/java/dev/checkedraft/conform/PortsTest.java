package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.drive.Level;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.plantedbugs.GeneratedSections;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that correct ports conform, and that broken ones fail with a short schedule that can be replayed. */
class PortsTest {
    private static final int MAX_SCHEDULE = 25;
    private static final Path BROKEN = PortingKit.BROKEN;

    @TempDir
    Path folder;

    @Test
    @Tag("long") // 30 runs of processes
    void javaScriptPortConforms() throws InterruptedException {
        PortingKit.Language javaScript = PortingKit.Language.JAVASCRIPT;
        assumeTrue(javaScript.isHere(), "no node here");
        ConformReport report =
                PortingKit.check(javaScript.command(javaScript.port), PortingKit.options(0, 30, Level.ALL));
        report.mustConform();
        System.out.println(
                "javascript port: " + report.text() + "; " + report.details().get(0));
    }

    @ParameterizedTest
    @EnumSource(Level.class)
    @Tag("long") // 90 runs of processes
    void pythonPortConforms(Level level) throws InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        ConformReport report =
                PortingKit.check(PortingKit.python(PortingKit.PYTHON_PORT), PortingKit.options(0, 30, level));
        assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), report.toString());
        assertEquals(level == Level.ALL, report.totals().kills() > 0, report.toString());
        assertEquals(
                level == Level.ELECTION,
                !report.totals().events().containsKey(Action.PROPOSE)
                        || report.totals().events().get(Action.PROPOSE) == 0);
        System.out.println(
                "python port: " + report.text() + "; " + report.details().get(0));
    }

    @Test
    void sameSeedGivesSameSteps() throws InterruptedException {
        List<List<Item>> runs = Stream.of(1, 2)
                .map(k -> {
                    try (TestCluster cluster = PortingKit.cluster(PortingKit.inProcess(), Set.of())) {
                        RunResult result = PortingKit.randomRun(cluster, 5, false);
                        assertNull(result.failure());
                        return result.steps();
                    } catch (InterruptedException e) {
                        throw new AssertionError(e);
                    }
                })
                .toList();
        assertEquals(runs.get(0), runs.get(1));
    }

    /** Every action and crash occurs often within few runs. */
    @Test
    void runsCoverAllActionsAndCrashes() throws InterruptedException {
        RunTotals tally = new RunTotals(PortingKit.options(0, 60, Level.ALL));
        for (int run = 1; run <= 60; run++) {
            try (TestCluster cluster = PortingKit.cluster(PortingKit.inProcess(), Set.of())) {
                RunResult result = PortingKit.randomRun(cluster, run, true);
                assertNull(result.failure(), () -> String.valueOf(result.failure()));
                tally.count(result, false);
            }
        }
        ConformReport.Totals totals = tally.totals();
        for (Action action : Action.OF_RAFT) {
            assertTrue(totals.events().getOrDefault(action, 0L) > 50, action + ": " + totals);
        }
        assertTrue(totals.crashes() > 50 && totals.applied() > 200, totals.toString());
    }

    private static String markdown(ConformReport report) {
        return Stream.of(
                        Stream.of("```", report.text()),
                        report.details().stream().map(line -> "  " + line),
                        Stream.of("", "The schedule:"),
                        IntStream.range(0, report.schedule().size())
                                .mapToObj(
                                        k -> (k + 1) + ". " + report.schedule().get(k)),
                        Stream.of("```"))
                .flatMap(lines -> lines)
                .collect(Collectors.joining("\n"));
    }

    static Stream<PortingKit.Bug> examples() throws IOException, ProtocolException {
        return PortingKit.bugs(PortingKit.Language.PYTHON).stream().filter(PortingKit.Bug::example);
    }

    @ParameterizedTest
    @MethodSource("examples")
    @Tag("long") // each schedule is made short
    void brokenPortFailsWithShortSchedule(PortingKit.Bug bug) throws IOException, InterruptedException {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
        ConformOptions options = PortingKit.options(0, 500, Level.ALL);
        List<String> command = PortingKit.python(PortingKit.broken(PortingKit.Language.PYTHON, bug, folder));
        ConformReport report = PortingKit.check(command, options);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, report.verdict(), report.toString());
        assertEquals(Grade.LOSES_DATA, report.grade(), report::text);
        ConformReport.Finding first = report.findings().get(report.findings().size() - 1);
        assertTrue(first.steps().size() <= MAX_SCHEDULE, first.steps()::toString);
        System.out.printf(
                "%s: caught in run %d after %.1f s, %d steps%n",
                bug, report.run(), report.totals().seconds(), report.schedule().size());

        // The file must show the actual report: -Draft.rewrite=true rewrites it.
        String text = markdown(report);
        if (Boolean.getBoolean("raft.rewrite")) {
            GeneratedSections.write(BROKEN, bug.toString(), text);
        }
        assertEquals(text, GeneratedSections.read(BROKEN, bug.toString()), BROKEN + ", " + bug);

        Path file = folder.resolve(bug + ".schedule");
        Schedule schedule = report.replayable();
        assertTrue(schedule != null);
        schedule.save(file, report.text());
        ConformReport replayed = PortingKit.replay(command, options, Schedule.load(file));
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, replayed.verdict(), replayed.toString());
        assertEquals(report.schedule(), replayed.schedule());
        assertEquals(report.text().replaceFirst("seed .*? nodes?, ", ""), replayed.text());

        ConformReport right =
                PortingKit.replay(PortingKit.python(PortingKit.PYTHON_PORT), options, Schedule.load(file));
        // The correct port does not send all messages of the schedule, so the result may be undecided.
        assertEquals(List.of(), right.findings(), right::text);
    }

    /** Replays a schedule with an initial term and log, messages sent by the test, and a recovery. */
    @Test
    void scheduleCanStartWithTermAndLog() {
        Schedule schedule = Schedule.parse("""
            nodes 3
            base-term 5000000000
            base-log 7
            timeout n1
            deliver n1 n2
            deliver n2 n1
            propose n1 x
            send n1 n3 7 1 0
            deliver n1 n3 AppendEntries -1
            send n1 n2 3 5 0
            deliver n1 n2 AppendEntries -1
            recover 300
            """);
        ConformReport report = Conformance.replay(JavaPort::new, PortingKit.options(0, 1, Level.ALL), schedule);
        report.mustConform();
        List<String> steps = report.schedule();
        assertEquals(schedule.size(), steps.size());
        assertTrue(steps.get(0).contains("persists currentTerm 5000000001, votedFor n1"), steps.get(0));
        assertTrue(steps.get(4).contains("prevLogIndex 7, prevLogTerm 1, entries [no-op@5000000001]"), steps.get(4));
        assertTrue(steps.get(6).contains("prevLogIndex 3, prevLogTerm 1, entries [no-op@1, "), steps.get(6));
    }

    /** The port uses the names in the schedule, and the report uses n1, n2 and n3. */
    @Test
    void nodesMayHaveAnyNames() throws InterruptedException {
        Schedule schedule = Schedule.parse("""
            nodes 3
            names __proto__ n1 db-1:2380
            timeout n1
            deliver n1 n2
            deliver n2 n1
            propose n1 n1
            recover 300
            """);
        List<RecordingPipe> pipes = new ArrayList<>();
        Pipe.Launcher recording = () -> {
            RecordingPipe pipe = new RecordingPipe();
            pipes.add(pipe);
            return pipe;
        };
        ConformReport report = new Conformance(recording, PortingKit.options(0, 1, Level.ALL)).replay(schedule);
        report.mustConform();
        List<String> starts = pipes.stream()
                .map(pipe -> pipe.transcript.get(0).input())
                .limit(3)
                .toList();
        for (int node = 0; node < 3; node++) {
            String begin = "{\"start\":{\"id\":\"" + schedule.setup().names().get(node)
                    + "\",\"servers\":[\"__proto__\",\"n1\",\"db-1:2380\"],";
            assertTrue(starts.get(node).startsWith(begin), starts.get(node));
        }
        String step = report.schedule().get(3);
        assertTrue(step.startsWith("a client proposes n1 to n1"), step);
        assertTrue(step.contains("to n2, n3"), step);
    }
}
