package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.Proof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code raft prove} on variants of Raft.tla with new actions, variables and message types. */
@Tag("prover") // each test loads the proof
class VariantProofTest {
    private static final String RESTART = "    \\/ \\E i \\in Server : Restart(i)\n";
    private static final String SAFE = "The safety properties are proved";

    private Path spec;

    @BeforeEach
    void copySpec() throws IOException {
        spec = SpecFiles.extract().root();
    }

    private void edit(String text, String replacement) throws IOException {
        EditedSpecs.edit(spec.resolve("Raft.tla"), text, replacement);
    }

    private void addAction(String definitions, String call) throws IOException {
        edit("Receive(m) ==", definitions + "\nReceive(m) ==");
        edit(RESTART, RESTART + "    \\/ \\E j \\in Server : " + call + "\n");
    }

    private void addArm(String arm) throws IOException {
        String last = "HandleAppendEntriesResponse(m.to, m)\n";
        edit(last, last + "      [] m.type = \"Ping\" -> " + arm + "\n");
    }

    /** A leader restarts, and leads the same term again. */
    private void addResume(String log, String commitIndex) throws IOException {
        addAction(
                "Resume(i) == role[i] = Leader /\\ " + log + " /\\ commitIndex' = [commitIndex EXCEPT ![i] = "
                        + commitIndex
                        + "] /\\ UNCHANGED <<currentTerm, votedFor, role, candidateVars, leaderVars>> /\\ Send({})",
                "Resume(j)");
    }

    private void deleteRefinements() throws IOException {
        Path plan = spec.resolve("proof/RaftInduction.json");
        Files.writeString(plan, Files.readString(plan).replaceFirst("(?s)\"refinements\".*?(\"claims\")", "$1"));
    }

    private String prove(int exit, String expected, String... options) {
        Stream<String> command = Stream.of("prove", "--module=Raft", "--spec=" + spec);
        CommandRun run = raft(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
        String report = run.out() + run.err();
        assertEquals(exit, run.exit(), report);
        assertTrue(report.contains(expected), report);
        return report;
    }

    private void assertUnsupported(String at, String advice) throws IOException {
        String text = Files.readString(spec.resolve("Raft.tla"));
        long line = text.substring(0, text.indexOf(at) + 1).lines().count();
        String report = prove(2, advice, "--list");
        assertTrue(report.contains("Raft.tla:" + line) && report.lines().count() == 1, report);
    }

    @Test
    void aNewVariableAndMessageTypeAreProved() throws IOException {
        edit("VARIABLE messages", "VARIABLES messages, pings");
        edit("<<matchIndex>>", "<<matchIndex, pings>>");
        edit("![i] = NoMatch]", "![i] = NoMatch] /\\ UNCHANGED pings");
        edit("![i] = match]", "![i] = match] /\\ UNCHANGED pings");
        addAction("""
                Ping(i) == UNCHANGED serverVars /\\ Send({[type |-> "Ping", to |-> i]})
                HandlePing(i, m) ==
                    /\\ pings' = [pings EXCEPT ![i] = @ + 1]
                    /\\ UNCHANGED <<durableVars, role, commitIndex, candidateVars, matchIndex>>
                    /\\ Send({})
                """, "Ping(j)");
        addArm("HandlePing(m.to, m)");
        assertUnsupported("VARIABLES messages", "to TypeOK");
        edit("TypeOK ==\n", "TypeOK ==\n    /\\ pings \\in [Server -> Nat]\n");
        assertUnsupported("Ping(i) ==", "add it to WellTypedMessages");
        edit("WellTypedMessages ==", "WellTypedMessages == [type : {\"Ping\"}, to : Server] \\cup");
        assertUnsupported("Init ==", "Init needs");
        edit("Init ==\n", "Init ==\n    /\\ pings = [i \\in Server |-> 0]\n");
        prove(2, "delete \"refinements\"", "--action=Ping");
        deleteRefinements();
        prove(0, "obligations proved");
    }

    @Test
    void safetyIsProvedWithoutTheClaimsThatAVariantGivesUp() throws IOException {
        addResume("UNCHANGED log", "0");
        deleteRefinements();
        assertTrue(
                prove(1, "Safety does not depend on CommitIndexNeverGoesBack.").contains(SAFE));
    }

    @Test
    void safetyForOneClusterSizeIsQualified() throws IOException {
        Proof proof = Proof.readWithoutRefinements(spec, "RaftInduction", 3);
        List<String> lines = FailedVariant.of(proof, List.of("CommitIndexNeverGoesBack"), true, 3)
                .lines();
        assertTrue(lines.toString().contains(SAFE + " for --servers 3 only"), lines.toString());
    }

    @Test
    void adviceUsesNoFalseClaim() throws IOException {
        addResume("UNCHANGED log /\\ commitIndex[i] > 1", "@ - 1");
        deleteRefinements();
        String report = prove(1, "Safety is undecided: its proof depends on LeaderCommits", "--action=Resume");
        assertFalse(report.contains("\"uses\": also") || report.contains(SAFE), report);
    }

    @Test
    void adviceUsesNoFalseClaimThatTheRunLeavesOut() throws IOException {
        addResume("Len(log[i]) > 1 /\\ log' = [log EXCEPT ![i] = SubSeq(@, 1, Len(@) - 1)]", "0");
        String report = prove(1, " is violated", "--action=Resume", "--conjunct=LeaderAppendOnly");
        assertFalse(report.contains("\"uses\": also"), report);
    }

    @Test
    void anUnsupportedVariantIsStillRefuted() throws IOException {
        edit("ASSUME NilIsNoServer", "CONSTANT Quorum\nASSUME Quorum > 0\nASSUME NilIsNoServer");
        edit("2 * Cardinality(servers) > Cardinality(Server)", "Cardinality(servers) >= Quorum");
        assertUnsupported(">= Quorum", "add ASSUME Quorum \\in S to Raft.tla");
        prove(1, " is violated");
    }

    @Test
    void aQuorumSizeIsProvedForAllItsValues() throws IOException {
        String meet = "2 * Quorum > Cardinality(Server)";
        edit(
                "ASSUME NilIsNoServer",
                "CONSTANT Quorum\nASSUME Quorum \\in 1..Cardinality(Server)\nASSUME " + meet
                        + "\nASSUME NilIsNoServer");
        edit("2 * Cardinality(servers) > Cardinality(Server)", "Cardinality(servers) >= Quorum");
        deleteRefinements();
        EditedSpecs.edit(
                spec.resolve("proof/RaftInduction.json"),
                "\"kinds\"",
                "\"assumptions\": [\"" + meet + "\"], \"kinds\"");
        prove(0, "assumptions: ServersAreFinite, Quorum \\in 1..Cardinality(Server), " + meet + ", NilIsNoServer\n");
    }

    @Test
    void aProvedLemmaHasAPartInTheResult() throws IOException {
        edit(
                "THEOREM Safety",
                "Planned == \\A i \\in Server : currentTerm[i] >= 0\nUnplanned == Planned\nTHEOREM Safety");
        EditedSpecs.edit(
                spec.resolve("proof/RaftInduction.json"),
                "\"claims\": [",
                "\"claims\": [{\"name\": \"Planned\", \"sort\": \"invariant\", \"uses\": [\"TypeOK\"]},");
        prove(0, "edits with no part in this result: Unplanned (", "--conjunct=Planned");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FALSE", "UNCHANGED serverVars /\\ Send({})"})
    void anArmNeedsAHandler(String arm) throws IOException {
        addArm(arm);
        assertUnsupported("\"Ping\"", "must call a handler");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            Idle(n) == UNCHANGED vars;       Idle(j);          Idle(n); the acting server is i
            Idle(i) == UNCHANGED serverVars; Idle(j);          Idle(i); UNCHANGED x for each variable
            Idle(i) == UNCHANGED vars;       TRUE /\\ Idle(j); Idle(j); must only call an action
            """)
    void anActionFollowsTheConventions(String definition, String call, String at, String advice) throws IOException {
        addAction(definition, call);
        assertUnsupported(at, advice);
    }

    @Test
    void theRefinementsModuleCannotHideThatOfThePlan() throws IOException {
        EditedSpecs.edit(spec.resolve("proof/RaftInduction.json"), "\"RaftInduction\"", "\"RaftFactsInduction\"");
        prove(2, "does not extend RaftFactsInduction", "--list");
    }
}
