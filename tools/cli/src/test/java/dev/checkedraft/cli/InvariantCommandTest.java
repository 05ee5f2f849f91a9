package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.spec.invariant.FormulaModel;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.substitute.Substitutes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The four answers of {@code raft invariant}. */
class InvariantCommandTest {
    private static final String COMMIT_WITHIN_MESSAGE =
            "\\A m \\in messages : m.type = \"AppendEntries\" => m.leaderCommit <= m.prevLogIndex + Len(m.entries)";

    @TempDir
    Path dir;

    private static void assertAnswer(int exit, String text, CommandRun run) {
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue((run.out() + run.err()).contains(text), run.out() + run.err());
    }

    @Test
    void coreRefutesWithASchedule() throws IOException {
        Path saved = dir.resolve("run.schedule");
        CommandRun run = raft("invariant", "\\A i \\in Server : currentTerm[i] < 2", "--save=" + saved);
        assertAnswer(1, "where currentTerm[i] = 2", run);
        assertEquals(2, Schedule.load(saved).size());
    }

    @Test
    void namesTheHelpers() {
        assertAnswer(1, "Always: not checked", raft("invariant", "Always == TRUE\nA == ~Always"));
    }

    @Test
    void wrongTextHasItsPlace() {
        assertAnswer(2, "formula:1:19: Unknown operator", raft("invariant", "\\A i \\in Server : term[i] > 0"));
        assertAnswer(2, "none.tla", raft("invariant", dir.resolve("none.tla").toString()));
    }

    @Test
    void fileIsAboutTheSpecThatItExtends() {
        String text = """
                EXTENDS RaftMembership
                Durable == \\A i \\in Server : commitIndex[i] > 0 =>
                               2 * Cardinality({j \\in Server : Len(log[j]) >= commitIndex[i]}) > Cardinality(Server)
                """;
        assertAnswer(1, "(RaftMembership.tla)", raft("invariant", text));
    }

    @Test
    void serversAndValuesOfTheSpecHaveNoNames() {
        assertAnswer(2, "its servers are anonymous", raft("invariant", "\\A i \\in Server : votedFor[i] # \"Nil\""));
    }

    @Test
    @Tag("long")
    void runsGoThroughManyTermsAndServers() {
        assertAnswer(
                1,
                "with 7 servers",
                raft("invariant", "Cardinality({i \\in Server : role[i] = Leader}) <= 3", "--runs=5000"));
    }

    @Test
    @Tag("prover")
    void proofSaysWhichPremiseWasNeverTrue() {
        String text = "\\A i \\in Server : commitIndex[i] > Len(log[i]) => role[i] = Leader";
        assertAnswer(
                0,
                "commitIndex[i] > Len(log[i]) was never true in 10 random runs",
                raft("invariant", text, "--runs=10"));
    }

    @Test
    @Tag("prover")
    void neitherSaysHowFarItHasLookedAndGuessesNothing() {
        CommandRun run = raft("invariant", "\\A i \\in Server : currentTerm[i] < 1000", "--runs=10");
        assertAnswer(3, " terms and ", run);
        assertFalse(run.out().contains("probably"), run.out());
    }

    /** No small state breaks this formula. */
    @Test
    @Tag("prover")
    void neitherAdvisesAnInvariantOnlyWithACounterexampleToInduction() {
        CommandRun run = raft("invariant", "\\A i \\in Server : currentTerm[i] < 1000", "--runs=10");
        assertAnswer(3, "search further with --runs", run);
        assertFalse(run.out().contains("an invariant") || run.out().contains("supporting"), run.out());
    }

    @Test
    @Tag("prover")
    void tlcRefutesAPropertyOfSteps() {
        String text = "\\A i \\in Server : role[i] = Candidate => role'[i] # Follower";
        assertAnswer(1, "refuted", raft("invariant", text, "--runs=0"));
    }

    @Test
    @Tag("prover")
    void provesEachFormulaOfAFile() throws IOException {
        Path file = Files.writeString(dir.resolve("mine.tla"), """
                CommitTermBound == \\A i \\in Server : \\A k \\in 1..commitIndex[i] : log[i][k].term <= currentTerm[i]
                MatchInOwnLog == \\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[i])
                VotedForItself == \\A i \\in Server : role[i] = Leader => votedFor[i] = i
                NoneToItself == \\A i \\in Server : matchIndex[i][i] < 1
                NotForTlc == \\A t \\in Nat : \\A i \\in Server : currentTerm[i] < t => LastTerm(log[i]) < t
                """);
        CommandRun run = raft("invariant", file.toString(), "--runs=10");
        assertAnswer(0, "MatchAcked", run);
        assertEquals(
                5,
                run.outLines().stream()
                        .filter(line -> line.contains(": proved"))
                        .count(),
                run.out());
    }

    @Test
    @Tag("prover")
    void tlcRefutesOnTheRealMessages() {
        CommandRun run = raft("invariant", COMMIT_WITHIN_MESSAGE, "--runs=0");
        assertAnswer(1, "the schedule:", run);
    }

    /** Only a sole voter goes from follower to leader, and neither these runs nor TLC's model have one. */
    @Test
    @Tag("prover")
    void counterexampleToInductionFromTheInitialStateRefutes() {
        CommandRun run = raft("invariant", "--runs=0", """
                A == [][\\A i \\in Server : role[i] = Follower => role'[i] # Leader]_vars
                B == [][\\A i \\in Server : role'[i] = Leader => role[i] # Follower]_vars
                """);
        assertAnswer(1, "A: refuted by TLC, in one step from the initial state", run);
        assertAnswer(1, "B: refuted by TLC, in one step from the initial state", run);
    }

    /** The search for small states lets a few numbers stand for Nat. */
    @Test
    @Tag("prover")
    void truncatedNatRefutesNothing() {
        String text = """
                F == [][(\\A i \\in Server : role[i] = Follower /\\ votedFor[i] = Nil) => ((\\A r \\in messages : r.type = "RequestVoteResponse" => \\E q \\in messages : q.type = "RequestVote" /\\ q.from = r.to) /\\ (\\A i \\in Server : currentTerm[i] + 100 \\in Nat))]_vars
                """;
        assertAnswer(3, "neither", raft("invariant", "--runs=2", text));
    }

    /** The second formula follows from the first, which is false only in long runs. */
    @Test
    @Tag("prover")
    void proofNeitherWaitsForNorLeansOnAnUndecidedFormula() {
        CommandRun run = raft("invariant", "--runs=2", """
                Open == \\A i \\in Server : matchIndex[i][i] < 1 /\\ \\A m \\in messages : m.term < 1000
                NoneToItself == \\A i \\in Server : matchIndex[i][i] < 1
                """);
        assertAnswer(3, "Open: neither", run);
        assertTrue(run.out().startsWith("NoneToItself: proved"), run.out());
    }

    @Test
    @Tag("prover")
    void formulaKeepsItsModelBesideOneThatReadsTheHistory() throws IOException, InterruptedException {
        String text = "NoTerm == \\A i \\in Server : currentTerm[i] < 1\n";
        for (boolean members : List.of(false, true)) {
            Formulas alone = FormulaArgument.of(text).parse(SpecFolder.of(null), members);
            Formulas both =
                    FormulaArgument.of(text + "NoCommit == Len(committed) = 0").parse(SpecFolder.of(null), members);
            FormulaModel model = FormulaModel.of(both, "NoTerm", Substitutes.of(both.files()));
            assertEquals(FormulaModel.of(alone, "NoTerm", Substitutes.of(alone.files())), model);
            var result = model.check(both, List.of("NoTerm"));
            assertNotNull(result.counterexample(), result::toString);
        }
    }

    /** Its proof is close to the solver's limit, so any state that the solver keeps between queries shows. */
    @Test
    @Tag("prover")
    void formulaHasTheSameProofAloneAndAfterAnother() {
        String hard = """
                Rollback == \\E s \\in Server : \\E k \\in DOMAIN committed :
                    Holds(s, k, committed[k].entry) /\\ k <= commitIndex[s] /\\ Len(log'[s]) < k
                NoRollback == [][~Rollback]_vars
                """;
        CommandRun alone = raft("invariant", "--runs=0", hard);
        assertAnswer(0, "NoRollback: proved", alone);
        String other = "Terms == \\A m \\in messages : m.term <= currentTerm[m.from]\n";
        assertAnswer(
                0,
                alone.out().substring(alone.out().indexOf("NoRollback:")),
                raft("invariant", "--runs=0", other + hard));
    }

    /** With fixed voters, a leader is always a voter. */
    @Test
    @Tag("prover")
    void membersHaveOtherInvariants() throws IOException {
        Path file = Files.writeString(dir.resolve("mine.tla"), """
                LeaderVotes == \\A i \\in Server : role[i] = Leader => IsVoter(i, log[i])
                MatchInOwnLog == \\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[i])
                """);
        CommandRun run = raft("invariant", "--members", file.toString(), "--runs=100");
        assertAnswer(1, "LeaderVotes: refuted", run);
        assertAnswer(1, "MatchInOwnLog: proved", run);
    }

    @Test
    @Tag("prover")
    void formulaWithoutValueIsWrong() {
        CommandRun run = raft("invariant", "\\A i \\in Server : log[i][1].term > 0");
        assertAnswer(2, "formula:1:19: undefined in the initial state", run);
        assertAnswer(2, "Test the index first", run);
    }

    /** The facts of an edited spec may be false, so they are not taken on trust. */
    @Test
    @Tag("prover")
    void editedSpecIsProvedFirst() throws IOException {
        Path spec = EditedSpecs.with("voted \\in {Nil, m.from} /\\ ", "");
        CommandRun run = raft("invariant", "--spec=" + spec, "OneLeaderPerTerm");
        assertFalse(run.out().contains("proved for"), run.out());
        assertTrue(run.exit() == 1 || run.exit() == 3, run.out() + run.err());
    }

    @Test
    void tabsThatChangeAListCauseAWarning() {
        assertAnswer(1, "formula:3: warning", raft("invariant", "A ==\n    /\\ FALSE\n\t/\\ TRUE"));
    }
}
