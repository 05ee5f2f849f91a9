package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Action;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.LiveValidation;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.validate.MergedRuns;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the validation of traces while they are being written. */
@Timeout(120)
@Tag("real-time") // a thread that follows growing files
class FollowTest {
    private static final TraceEvent IMPOSSIBLE =
            new TraceEvent(Action.RESTART, "n2", null, null, null, Map.of("currentTerm", 99L));

    @TempDir
    Path dir;

    private final BlockingQueue<TraceReport> reports = new LinkedBlockingQueue<>();

    private LiveValidation follow(boolean merge, List<Path> files) {
        LiveValidation following = LiveValidation.of(
                files.stream().map(Path::toString).toList(), merge, true, ValidatorOptions.DEFAULT, reports::add);
        Thread thread = new Thread(() -> {
            try {
                following.run();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        thread.setDaemon(true);
        thread.start();
        return following;
    }

    /** The lines of a trace, including their line ends. */
    private List<String> lines(List<TraceEvent> events) throws IOException {
        Path file = dir.resolve("whole.ndjson");
        ValidateCommandTest.write(file, events);
        return Files.readAllLines(file).stream().map(line -> line + "\n").collect(Collectors.toList());
    }

    private static void append(Path file, String text) throws IOException {
        Files.writeString(file, text, StandardOpenOption.APPEND);
    }

    private TraceReport next() throws InterruptedException {
        TraceReport report = reports.poll(60, TimeUnit.SECONDS);
        assertNotNull(report, "no verdict within a minute");
        return report;
    }

    @Test
    void reportsDivergenceOnceItsLineIsComplete() throws Exception {
        List<TraceEvent> events = new ArrayList<>(TestRuns.events(7, 3, 200));
        events.add(IMPOSSIBLE);
        List<String> lines = lines(events);
        long best = Long.MAX_VALUE;
        for (int attempt = 1; attempt <= 3; attempt++) {
            Path file = Files.createFile(dir.resolve("t" + attempt + ".ndjson"));
            follow(false, List.of(file));
            // An incomplete line must not be validated yet.
            String all = String.join("", lines.subList(0, 201));
            append(file, all.substring(0, 10_000));
            append(file, all.substring(10_000) + lines.get(201).substring(0, 20));
            assertNull(reports.poll(300, TimeUnit.MILLISECONDS));
            long start = System.nanoTime();
            append(file, lines.get(201).substring(20));
            TraceReport report = next();
            best = Math.min(best, System.nanoTime() - start);
            assertEquals(ExitCode.FAILED, report.exit());
            assertTrue(report.line().startsWith(file + ":202: n2 Restart: currentTerm: spec "), report.line());
        }
        System.out.printf("a divergence was reported %.3f s after its line%n", best / 1e9);
    }

    /** Log rotation either renames the file, or copies it and then empties it. */
    @Test
    void followsTraceAcrossLogRotation() throws Exception {
        List<TraceEvent> events = new ArrayList<>(TestRuns.events(9, 3, 100));
        events.add(IMPOSSIBLE);
        List<String> lines = lines(events);
        for (boolean isMoved : new boolean[] {true, false}) {
            Path file = dir.resolve("rotated" + isMoved + ".ndjson");
            Files.writeString(file, String.join("", lines.subList(0, 61)));
            LiveValidation following = follow(false, List.of(file));
            while (following.events() < 60) {
                assertNull(reports.poll(10, TimeUnit.MILLISECONDS));
            }
            if (isMoved) {
                append(file, lines.get(61));
                Files.move(file, dir.resolve("rotated.ndjson.1"));
                Files.writeString(file, String.join("", lines.subList(62, 102)));
            } else {
                // The new file is shorter than the part read so far, which is how an emptied file is noticed.
                Files.writeString(file, String.join("", lines.subList(61, 102)));
            }
            TraceReport report = next();
            assertTrue(report.line().startsWith(file + ":102: n2 Restart: currentTerm: spec "), report.line());
        }
    }

    @Test
    void truncatedTraceIsNeverAccepted() throws Exception {
        List<String> lines = lines(TestRuns.events(9, 3, 100));
        Path file = Files.writeString(dir.resolve("t.ndjson"), String.join("", lines.subList(0, 61)));
        LiveValidation following = follow(false, List.of(file));
        while (following.events() < 60) {
            assertNull(reports.poll(10, TimeUnit.MILLISECONDS));
        }
        Files.writeString(file, lines.get(61));
        following.stop();
        assertReport(ExitCode.UNDECIDED, file + ":1: undecided");
        assertEquals(61, following.events());
    }

    @Test
    void mergesTracesWrittenInAnyOrder() throws Exception {
        List<TraceEvent> events = TestRuns.events(8, 3, 300);
        List<Path> files = new ArrayList<>();
        List<List<String>> lines = new ArrayList<>();
        for (int k = 1; k <= 3; k++) {
            String server = "n" + k;
            files.add(Files.createFile(dir.resolve(server + ".ndjson")));
            lines.add(lines(
                    events.stream().filter(event -> event.node().equals(server)).toList()));
        }
        LiveValidation following = follow(true, files);
        for (int k = 2; k >= 0; k--) {
            append(files.get(k), String.join("", lines.get(k)));
        }
        assertNull(reports.poll(300, TimeUnit.MILLISECONDS));
        append(files.get(1), lines(List.of(IMPOSSIBLE)).get(1));
        TraceReport report = next();
        assertEquals(TraceReport.Kind.DIVERGED, report.kind());
        String place = files.get(1) + ":" + (lines.get(1).size() + 1) + ": ";
        assertEquals(place, report.line().substring(0, place.length()), report.line());
        following.stop();
        assertNull(reports.poll(), "a run must be reported only once");
    }

    @Test
    void rejectsServerInTwoTraces() throws Exception {
        List<String> lines = lines(TestRuns.events(8, 1, 3));
        List<Path> files = List.of(dir.resolve("a.ndjson"), dir.resolve("b.ndjson"));
        for (Path file : files) {
            Files.writeString(file, lines.get(0) + lines.get(1));
        }
        follow(true, files);
        TraceReport report = next();
        assertEquals(ExitCode.USAGE, report.exit());
        assertTrue(report.line().contains("a.ndjson:2") && report.line().contains("b.ndjson:2"), report.line());
    }

    /** The most likely of 70 messages do not explain the leader's next event, so the merge must backtrack. */
    @Test
    void backtracksOnceWhenMergedTracesEnd() throws Exception {
        List<String> texts = new ArrayList<>(MergedRuns.files());
        for (int exit : new int[] {ExitCode.OK, ExitCode.FAILED}) {
            List<String> files = new ArrayList<>();
            for (String text : texts) {
                Path file = dir.resolve("of" + exit + "n" + files.size() + ".ndjson");
                files.add(Files.writeString(file, text).toString());
            }
            LiveValidation.of(files, true, false, ValidatorOptions.DEFAULT, reports::add)
                    .run();
            TraceReport report = next();
            assertEquals(exit, report.exit(), report.line());
            assertEquals(144, report.evidence().events());
            texts.set(0, MergedRuns.LEADER + MergedRuns.IMPOSSIBLE);
        }
    }

    @Test
    void stopReportsVerdictsSoFar() throws Exception {
        Path file = Files.createFile(dir.resolve("t.ndjson"));
        Path broken = Files.writeString(dir.resolve("broken.ndjson"), "hello\n");
        append(file, String.join("", lines(TestRuns.events(9, 3, 50))) + "{\"event\":");
        LiveValidation following = follow(false, List.of(file, broken));
        assertEquals(ExitCode.USAGE, next().exit());
        following.stop();
        assertTrue(next().name().endsWith("t.ndjson"));
    }

    @Test
    void ctrlCPrintsTheVerdictSoFar() throws Exception {
        Path good = dir.resolve("good.ndjson");
        Files.writeString(good, String.join("", lines(TestRuns.events(9, 3, 50))));
        List<TraceEvent> events = new ArrayList<>(TestRuns.events(9, 3, 50));
        events.add(IMPOSSIBLE);
        Path bad = dir.resolve("bad.ndjson");
        Files.writeString(bad, String.join("", lines(events)));
        Process raft = new ProcessBuilder(
                        ProcessHandle.current().info().command().orElse("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "validate",
                        "--follow",
                        good.toString(),
                        bad.toString())
                .redirectErrorStream(true)
                .start();
        try (BufferedReader out =
                new BufferedReader(new InputStreamReader(raft.getInputStream(), StandardCharsets.UTF_8))) {
            String first = String.valueOf(out.readLine());
            assertTrue(first.startsWith(bad + ":52: n2 Restart"), first);
            // The JVM handles SIGTERM like SIGINT. (Process.destroy would also close its output.)
            assertTrue(raft.toHandle().destroy());
            List<String> rest = out.lines().toList();
            assertEquals(ExitCode.FAILED, raft.waitFor(), rest::toString);
            assertTrue(rest.get(0).startsWith(good + ": accepted, "), rest::toString);
            assertTrue(rest.get(1).startsWith("2 traces: 1 accepted, 1 diverged"), rest::toString);
        } finally {
            raft.destroyForcibly();
        }
    }

    @Test
    void stopChecksTheBacklogAndAnUnendedLine() throws Exception {
        List<TraceEvent> events = new ArrayList<>(TestRuns.events(9, 3, 5000));
        events.add(IMPOSSIBLE);
        String text = String.join("", lines(events));
        Path file = Files.writeString(dir.resolve("t.ndjson"), text.strip());
        follow(false, List.of(file)).stop();
        assertReport(ExitCode.FAILED, file + ":5002: n2 Restart");
        Files.writeString(file, text.substring(0, text.length() - 9));
        follow(false, List.of(file)).stop();
        assertReport(ExitCode.UNDECIDED, file + ":5002: undecided");
    }

    @Test
    void stopNamesAnEventThatWaitsForAnotherServer() throws Exception {
        String header = lines(List.of()).get(0);
        Path silent = Files.writeString(dir.resolve("n2.ndjson"), header);
        Path waiting = dir.resolve("n1.ndjson");
        ValidateCommandTest.write(
                waiting,
                TestRuns.events(8, 3, 300).stream()
                        .filter(event -> event.node().equals("n1"))
                        .toList());
        follow(true, List.of(silent, waiting, Files.createFile(dir.resolve("n3.ndjson"))))
                .stop();
        assertReport(ExitCode.UNDECIDED, waiting + ":");
    }

    @Test
    void stopAcceptsMergedEventsThatOnlyWaitForAnOrder() throws Exception {
        List<Path> files = new ArrayList<>();
        for (String text : MergedRuns.files()) {
            files.add(Files.writeString(dir.resolve(files.size() + ".ndjson"), text));
        }
        follow(true, files).stop();
        TraceReport report = next();
        assertEquals(ExitCode.OK, report.exit(), report.line());
        assertEquals(144, report.evidence().events());
    }

    @Test
    void followsANodesTraceIntoNewParts() throws Exception {
        List<String> lines = lines(TestRuns.events(9, 3, 100));
        Path first = Files.writeString(dir.resolve("trace-000001.ndjson"), String.join("", lines.subList(0, 61)));
        LiveValidation following = follow(false, List.of(first));
        while (following.events() < 60) {
            assertNull(reports.poll(10, TimeUnit.MILLISECONDS));
        }
        append(first, lines.get(61));
        Files.writeString(dir.resolve("trace-000002.ndjson"), String.join("", lines.subList(62, 101)));
        Path last = Files.writeString(
                dir.resolve("trace-000003.ndjson"), lines(List.of(IMPOSSIBLE)).get(1));
        following.stop();
        assertReport(ExitCode.FAILED, last + ":1: n2 Restart");
    }

    private void assertReport(int exit, String start) throws InterruptedException {
        TraceReport report = next();
        assertEquals(exit, report.exit(), report.line());
        assertTrue(report.line().startsWith(start), report.line());
    }
}
