package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.trace.TraceSink;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the files that {@code check --save} and {@code check --trace} write for a counterexample. */
@Tag("long") // each test searches for a counterexample
class SavedCounterexampleTest {
    @TempDir
    Path folder;

    private CommandRun check(String model, String option) {
        String limit = model.equals("hunt") ? "--steps=20000" : "--workers=1";
        return raft(
                "check",
                model,
                option,
                limit,
                "--save=" + folder.resolve("schedule"),
                "--trace=" + folder.resolve("trace"));
    }

    /** The saved schedule must be a regression test that the correct core passes, without skipping a decision. */
    private void assertCorePassesSchedule() throws IOException {
        RunOutcome outcome = RunOutcome.of(Schedule.load(folder.resolve("schedule")), TraceSink.NONE);
        assertNull(outcome.failure());
        assertEquals(0, outcome.skipped());
    }

    @Test
    void saysWhichStepTheCoreSkips() throws IOException {
        Path spec = EditedSpecs.with(
                "granted  == m.term = term /\\ voted \\in {Nil, m.from} /\\ upToDate",
                "granted  == m.term = term /\\ upToDate");
        CommandRun run = check("hunt", "--spec=" + spec);
        assertEquals(1, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains("The core skips HandleRequestVoteResponse at "), run.out());
        assertCorePassesSchedule();
    }

    @Test
    void traceShowsAWrongMatchIndex() throws IOException {
        Path spec = EditedSpecs.with(
                "LET match == [matchIndex[i] EXCEPT ![m.from] = Max(@, m.matchIndex)]",
                "LET match == [matchIndex[i] EXCEPT ![m.from] = m.matchIndex]");
        CommandRun run = check("hunt", "--spec=" + spec);
        assertTrue(run.out().contains("MatchIndexNeverGoesBack"), run.out() + run.err());
        CommandRun verdict =
                raft("validate", "--strict", folder.resolve("trace").toString());
        assertEquals(1, verdict.exit(), verdict.out());
        assertTrue(verdict.out().contains("matchIndex"), verdict.out());
        assertCorePassesSchedule();
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"a\", \"b\"}", "{1, 2}", "{4, 7}"})
    void serversAndValuesKeepTheirText(String servers) throws IOException {
        Path spec = EditedSpecs.with(
                "THEOREM Safety",
                "ASSUME Server = " + servers + " /\\ Value = {\"x\"}\n"
                        + "THEOREM Spec => [](\\A i \\in Server : \\A k \\in 1..commitIndex[i] : log[i][k].value = NoOp)\n"
                        + "THEOREM Safety");
        CommandRun run = check("hunt", "--spec=" + spec);
        assertEquals(1, run.exit(), run.out() + run.err());
        assertFalse(run.out().contains("The core skips"), run.out());
        assertCorePassesSchedule();
        assertTrue(
                Schedule.load(folder.resolve("schedule")).decisions().stream()
                        .anyMatch(one -> one instanceof Decision.Propose propose
                                && propose.value().equals("x")),
                Files.readString(folder.resolve("schedule")));
        String trace = Files.readString(folder.resolve("trace"));
        assertTrue(trace.contains("\"value\":\"x\"") && trace.contains("\"matchIndex\":{"), trace);
        CommandRun verdict =
                raft("validate", "--strict", folder.resolve("trace").toString());
        assertEquals(0, verdict.exit(), verdict.toString());
    }

    @Test
    void runWithAnotherActionIsNoInternalError() {
        CommandRun run = check("witness-leader-removed", "--heap=1g");
        assertEquals(0, run.exit(), run.out() + run.err());
        assertEquals(
                2,
                run.err()
                        .lines()
                        .filter(line -> line.contains("is not an action"))
                        .count(),
                run.err());
        assertFalse(Files.exists(folder.resolve("schedule")) || Files.exists(folder.resolve("trace")));
    }
}
