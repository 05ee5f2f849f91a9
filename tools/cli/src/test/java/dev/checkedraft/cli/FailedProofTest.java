package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The report on a failed proof tells a wrong change from a right one, and says what a plan lacks. */
@Tag("prover")
class FailedProofTest {
    private static final String BROKEN = "No fact or hint can prove it";

    /** In a cluster of up to three, a follower commits at once what the leader and it both have. */
    private static Path followerCommits(String condition) throws IOException {
        return EditedSpecs.with(
                "Max(@, Min(m.leaderCommit, lastNew))",
                "Max(@, IF Len(m.entries) > 0 " + condition
                        + " /\\ IsMajority({i, m.from}) THEN lastNew ELSE Min(m.leaderCommit, lastNew))");
    }

    private static String report(int exit, Path spec, String... options) {
        String[] arguments = new String[options.length + 3];
        System.arraycopy(new String[] {"prove", "--module=Raft", "--spec=" + spec}, 0, arguments, 0, 3);
        System.arraycopy(options, 0, arguments, 3, options.length);
        CommandRun run = raft(arguments);
        assertEquals(exit, run.exit(), run.out() + run.err());
        return run.out();
    }

    @Test
    void wrongChangeGetsAState() throws IOException {
        String report = report(1, followerCommits(""), "--conjunct=CommitCert", "--action=HandleAppendEntries");
        assertTrue(report.contains(BROKEN) && report.contains("the step: HandleAppendEntries"), report);
        assertTrue(report.contains("CommitCert == \\A i \\in Server"), report);
    }

    @Test
    void rightChangeGetsNone() throws IOException {
        Path spec = followerCommits("/\\ m.entries[Len(m.entries)].term = m.term");
        String report = report(1, spec, "--conjunct=CommitCert", "--action=HandleAppendEntries");
        assertFalse(report.contains(BROKEN), report);
        assertTrue(report.contains("or the solver may need a hint"), report);
    }

    @Test
    void stepThatAnyRaftLacksGetsAState() throws IOException {
        Path spec = followerCommits("/\\ m.entries[Len(m.entries)].term = m.term");
        String report = report(1, spec, "--conjunct=RefinesAnyRaft", "--action=HandleAppendEntries");
        assertTrue(report.contains("the step: HandleAppendEntries") && report.contains("false: AnyRaft!Next"), report);
    }

    @Test
    void missingFactIsNamed() throws IOException {
        Path spec = withOwnLog("{\"name\": \"InOwnLog\", \"sort\": \"invariant\", \"uses\": [\"InOwnLog\"]}");
        String report = report(1, spec, "--conjunct=InOwnLog");
        assertTrue(report.matches("(?s).*\"uses\": also [^\n]*AckBound.*"), report);
    }

    @Test
    void entryNeedsOnlyAName() throws IOException {
        assertTrue(report(0, withOwnLog("{\"name\": \"InOwnLog\"}"), "--conjunct=InOwnLog")
                .contains("MatchAcked"));
    }

    @Test
    void entryAboutStepsNeedsOnlyAName() throws IOException {
        report(0, withOwnLog("{\"name\": \"Grows\"}"), "--conjunct=Grows");
        String report = report(1, withOwnLog("{\"name\": \"Stays\"}"), "--conjunct=Stays", "--action=Propose");
        assertTrue(report.contains("then false: Len(log'[i]) = Len(log[i])"), report);
    }

    private static Path withOwnLog(String entry) throws IOException {
        Path spec = SpecFiles.extract().root();
        EditedSpecs.edit(spec.resolve("RaftProperties.tla"), "\nHistorySpec ==", """

                InOwnLog == \\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[i])
                Grows == [][messages \\subseteq messages']_vars
                Stays == [][\\A i \\in Server : Len(log'[i]) = Len(log[i])]_vars
                HistorySpec ==""");
        EditedSpecs.edit(spec.resolve("proof/RaftInduction.json"), "\n  ]\n}", ",\n" + entry + "]}");
        return spec;
    }
}
