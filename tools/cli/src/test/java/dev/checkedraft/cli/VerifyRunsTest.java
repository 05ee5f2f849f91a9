package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.verify.CheckedRun;
import dev.checkedraft.report.verify.FailingRun;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.RunPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the random runs of {@code raft verify}, and failing schedules. */
class VerifyRunsTest {
    @TempDir
    Path dir;

    /** Uses other seeds than {@code raft verify} does by default. */
    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NODES") // NodesTest runs it
    void runsSinglePart(RunPart part) throws IOException {
        Path page = dir.resolve("verify.html");
        int runs = Math.min(part.runs(), 12);
        CommandRun run =
                raft("verify", "--part", part.name(), "--runs", "" + runs, "--seed", "5001", "--html", page.toString());
        assertEquals(0, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains("events replayed, 0 runs diverged or unsafe"), run.out());
        assertTrue(run.out().endsWith("all holds\nwritten to " + page + "\n"), run.out());
        String html = Files.readString(page);
        assertTrue(html.contains("<h1>Checked Raft: all holds</h1>"), html);
        assertTrue(html.contains("<iframe loading"), "the slowest run is drawn");
    }

    @Test
    void stepsShortenTheRunsOfTheFaultsWorkload() {
        CommandRun run = raft("verify", "--part", "faults", "--runs", "20", "--steps", "10");
        assertEquals(0, run.exit(), run.out() + run.err());
        String events = run.out().replaceAll("(?s).*from seed 1: +([\\d,]+) events.*", "$1");
        assertTrue(Integer.parseInt(events.replace(",", "")) < 500, run.out());
    }

    @Test
    void printsCountersOnlyOnRequest() {
        String brief = raft("verify", "--part", "options", "--runs", "1").out();
        assertTrue(brief.contains("passed  RaftServer: 1 simulated run,"), brief);
        assertTrue(brief.lines().count() < 20 && !brief.contains("proved"), brief);
        String verbose =
                raft("verify", "--part", "options", "--runs", "1", "--verbose").out();
        assertTrue(verbose.contains("leaders elected") && verbose.contains("branches of Raft.tla"), verbose);
    }

    /** A cluster that does not recover in time is a failure, which the saved schedule reproduces. */
    @Test
    void failsIfClusterDoesNotRecoverInTime() throws IOException {
        Schedule schedule = Schedule.parse("nodes 3\nrecover 5\n");
        CheckedRun run = CheckedRun.of(schedule);
        CheckedRun.Failure failure = run.failure();
        assertNotNull(failure);
        assertEquals("Progress", failure.kind());
        assertTrue(run.recursIn(Schedule.parse(schedule.text())));
        FailingRun.of(run, dir, "this test").picture().draw(dir.resolve("run.html"));
        String drawn = Files.readString(dir.resolve("run.html"));
        assertTrue(drawn.contains("<h2 class=\"other\">FAILED: " + failure.what()), drawn);
    }

    @Test
    void savedFailureRequiresItsDecisionsUpToTheFirstWrongStep() throws IOException {
        CheckedRun run = CheckedRun.of(Schedule.parse("nodes 3\nrecover 5\n"));
        Path file = FailingRun.of(run, dir, "this test").file();
        assertEquals(1, Schedule.load(file).required());
        // More time stands in for a fix.
        Files.writeString(file, Files.readString(file).replace("recover 5", "recover 500"));
        assertEquals(
                0, raft("simulate", "--schedule", file.toString(), "-o", "-").exit());
    }

    /** "send" injects a message in a node's name. The node handles no input, so it cannot crash meanwhile. */
    @Test
    void rejectsCrashDuringSend() throws IOException {
        Path file = dir.resolve("some.schedule");
        Files.writeString(file, "nodes 3\nsend n1 n2 0 0 0 crash-after-sending 0\n");
        CommandRun run = raft("conform", "--replay", file.toString(), "--", "true");
        assertEquals(2, run.exit(), run.out() + run.err());
        assertTrue(run.err().contains("\"send\" cannot be combined with a crash"), run.err());
    }
}
