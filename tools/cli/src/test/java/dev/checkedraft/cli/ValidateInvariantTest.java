package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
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

    /** A server whose name is that of a constant leads, and commits a value. */
    private static final String ALONE = """
            {"format":"checked-raft-trace","version":1,"servers":["Nil"],"observes":["currentTerm","votedFor","role","commitIndex","log"]}
            {"event":"StartElection","node":"Nil","state":{"currentTerm":1,"votedFor":"Nil","role":"Leader","commitIndex":1,\
            "log":{"from":1,"entries":[{"term":1,"value":""}]}}}
            {"event":"Propose","node":"Nil","value":"größer ∀","state":{"commitIndex":2,\
            "log":{"from":2,"entries":[{"term":1,"value":"größer ∀"}]}}}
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
    void stringsAreQuotedAsWritten() throws IOException {
        CommandRun run = validate(
                ALONE, "\\A k \\in DOMAIN log[\"Nil\"] : log[\"Nil\"][k].value = \"café\"", 1, ".value = \"café\"");
        assertFalse(run.out().contains("caf?"), run.out());
        validate("\\A i \\in Server : i # \"cafè\" /\\ Len(log[i]) = \"café\"", 2, "\"café\" is a string");
        validate("\\A i \\in Server \"café\"", 2, "Encountered \"\"café\"\"");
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
        validate(header.replace("MATCH", ""), formula, 3, "does not report matchIndex of the leader a");
        validate(header.replace("MATCH", ",\"matchIndex\":{\"b\":0}"), formula, 0, "holds after every event");
    }

    @Test
    void formulaWithoutValueIsWrong() throws IOException {
        validate("\\A i \\in Server : 1 \\div currentTerm[i] = 0", 2, "is undefined in the first state");
    }

    @Test
    void formulaWithoutValueHidesNoOther() throws IOException {
        validate(
                ALONE,
                "A == \\A i \\in Server : role[i] = Follower\nB == log[\"Nil\"][1].term = 1",
                2,
                "A does not hold");
    }

    @Test
    void stringsAreTheNamesAndValuesOfTheTrace() throws IOException {
        CommandRun run = validate(ALONE, """
                Leads == \\A i \\in Server : i = "Nil" => role[i] # Leader
                Voted == \\A i \\in Server : votedFor[i] = Nil
                Value_ == \\A k \\in DOMAIN log["Nil"] : log["Nil"][k].value # "größer ∀"
                NoOp_ == \\A k \\in DOMAIN log["Nil"] : log["Nil"][k].value # ""
                Other == \\A k \\in DOMAIN log["Nil"] : log["Nil"][k].value # "other"
                """, 1, "no entry had the value \"other\"");
        for (String name : List.of("Leads", "Voted", "Value_", "NoOp_")) {
            assertTrue(run.out().contains(name + " does not hold"), run.out());
        }
        validate(ALONE, "\\A i \\in Server : i = \"n9\" => FALSE", 2, "unknown server \"n9\"");
    }

    @Test
    void saysWhichSpecAndWhichPremiseWasNeverTrue() throws IOException {
        CommandRun run = validate(
                "EXTENDS RaftMembership\nA == \\A i \\in Server : currentTerm[i] > 1 => FALSE",
                0,
                "formula:2:24: currentTerm[i] > 1 was never true");
        assertTrue(run.out().contains("RaftMembership.tla"), run.out());
    }

    /** The trace has only some of {@code vars}, which matters only where the action does not hold. */
    @Test
    void eachEventIsAStep() throws IOException {
        CommandRun run = validate("""
                Rises == [][\\A i \\in Server : currentTerm'[i] >= currentTerm[i]]_vars
                Stays == \\A i \\in Server : role[i] = Candidate => role'[i] = Candidate
                Moves == [][role' # role]_<<role, log>>
                Once == [][role' # role]_role
                """, 1, "t.ndjson:4: Stays does not hold");
        for (String text : List.of("Rises holds", "Moves was not checked in 1 of 3 steps", "Once holds")) {
            assertTrue(run.out().contains(text), run.out());
        }
    }

    @Test
    void historyIsRecordedFromWhatTheTraceReports() throws IOException {
        CommandRun run = validate("Led_ == <<1, \"a_1\">> \\notin elected\nLogs == Led = {}", 1, "t.ndjson:4: Led_");
        assertTrue(run.out().contains("so termLog is not known"), run.out());
        validate(ALONE, "Len(committed) < 2 \\/ termLog[1][2] # committed[2].entry", 1, "t.ndjson:3: Formula");
    }

    @Test
    void fileMayHaveAnyNameAndEncoding() throws IOException {
        Path file = dir.resolve("a=b (1).txt");
        Files.writeString(file, "∀ i ∈ Server : role[i] ≠ Leader", StandardCharsets.UTF_16);
        validate(file.toString(), 1, "t.ndjson:4: Formula");
        Files.writeString(file, "\\* Prüfung\nOneLeaderPerTerm", StandardCharsets.ISO_8859_1);
        validate(file.toString(), 0, "holds");
    }
}
