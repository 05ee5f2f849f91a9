package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code raft validate --invariant}. */
class ValidateInvariantTest {
    /** An election, of which the trace has only terms and roles. */
    private static final String ELECTION = """
            {"format":"checked-raft-trace","version":1,"servers":["a_1","b_1","c"],"observes":["currentTerm","role"]}
            {"event":"StartElection","node":"a_1","state":{"currentTerm":1,"role":"Candidate"}}
            {"event":"HandleRequestVote","node":"b_1","state":{"currentTerm":1}}
            {"event":"HandleRequestVoteResponse","node":"a_1","state":{"role":"Leader"}}
            """;

    @TempDir
    Path dir;

    private CommandRun validate(String formulas, int exit, String text) throws IOException {
        return validate(ELECTION, formulas, exit, text);
    }

    private CommandRun validate(String events, String formulas, int exit, String text) throws IOException {
        Path trace = Files.writeString(dir.resolve("t.ndjson"), events);
        CommandRun run = raft("validate", trace.toString(), "--invariant", formulas);
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue((run.out() + run.err()).contains(text), run.out() + run.err());
        return run;
    }

    @Test
    void holds() throws IOException {
        validate("OneLeaderPerTerm", 0, "Formula holds after every event");
    }

    @Test
    void failsAtItsLineThoughItHoldsAtTheEnd() throws IOException {
        CommandRun run =
                validate("Fine == TRUE\nMine == \\A i \\in Server : role[i] # Candidate", 1, "t.ndjson:2: Mine");
        assertTrue(run.out().contains("for i = a_1") && run.out().contains("Fine holds"), run.out());
        assertFalse(run.out().contains("accepted"), run.out());
    }

    @Test
    void saysWhatTheTraceOmits() throws IOException {
        CommandRun run = validate(
                "Votes == \\A i \\in Server : votedFor[i] = Nil\nSent == messages = {}", 3, "does not report votedFor");
        assertTrue(run.out().contains("of each RequestVote sent") && run.out().contains("in 3 of 4 states"), run.out());
    }

    @Test
    void namesTheHelpers() throws IOException {
        validate("Never == FALSE\nA == Never => TRUE", 0, "Never is not checked");
    }

    @Test
    void valuesAreThoseOfTheLogs() throws IOException {
        String proposals = raft("simulate", "--steps=200", "-o", "-").out();
        validate(proposals, "Value = {}", 1, "false: Value = {}");
        validate("Value = {}", 3, "does not report log");
    }

    @Test
    void matchIndexOfTheFirstLeaderMustBeReported() throws IOException {
        String header = """
                {"format":"checked-raft-trace","version":2,"servers":["a","b"],"observes":["currentTerm","role"],\
                "initial":{"b":{"currentTerm":2},"a":{"currentTerm":2,"role":"Leader","votedFor":"a"MATCH}}}
                {"event":"SendAppendEntries","node":"a","msg":{"type":"AppendEntries","term":2,"from":"a","to":"b",\
                "prevLogIndex":0,"prevLogTerm":0,"entries":[],"leaderCommit":0}}
                """;
        String formula = "\\A i, j \\in Server : matchIndex[i][j] = 0";
        validate(header.replace("MATCH", ""), formula, 3, "does not report matchIndex of a");
        validate(header.replace("MATCH", ",\"matchIndex\":{\"b\":0}"), formula, 0, "holds after every event");
    }

    @Test
    void formulaWithoutValueIsWrong() throws IOException {
        validate("\\A i \\in Server : role[i].term = 0", 2, "has no value in the first state");
    }
}
