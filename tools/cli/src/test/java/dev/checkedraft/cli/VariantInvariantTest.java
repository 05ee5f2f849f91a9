package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code raft invariant --spec} on variants with new variables, constants and names. The walks have a fixed seed. */
class VariantInvariantTest {
    /** A variant that counts each server's restarts, up to a new constant. AnyRaft.tla does not parse with it. */
    private static Path counting() throws IOException {
        Path spec = EditedSpecs.with("VARIABLE messages\n", """
                VARIABLE messages
                VARIABLE restarts
                CONSTANT MostCounted
                ASSUME MostCounted \\in 2..3
                """);
        Path raft = spec.resolve("Raft.tla");
        EditedSpecs.edit(raft, "<<serverVars, messages>>", "<<serverVars, messages, restarts>>");
        EditedSpecs.edit(raft, "\nInit ==\n", "\nInit ==\n    /\\ restarts = [i \\in Server |-> 0]\n");
        EditedSpecs.edit(raft, "\nNext ==\n", "\nUncounted ==\n");
        EditedSpecs.edit(raft, "    \\/ \\E i \\in Server : Restart(i)\n", """

                Next ==
                    \\/ Uncounted /\\ UNCHANGED restarts
                    \\/ \\E i \\in Server : Restart(i) /\\ restarts' = [restarts EXCEPT ![i] = Min(@ + 1, MostCounted)]
                """);
        return spec;
    }

    private static CommandRun invariant(int exit, String text, Path spec, String formulas) {
        CommandRun run = raft("invariant", "--spec=" + spec, formulas);
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue((run.out() + run.err()).contains(text), run.out() + run.err());
        return run;
    }

    @Test
    void formulaAboutANewVariableAndConstantIsRefutedWithItsRun() throws IOException {
        CommandRun run = invariant(
                1, "refuted by a run of the spec", counting(), "\\A i \\in Server : restarts[i] < MostCounted");
        assertTrue(run.out().contains("MostCounted = ") && run.out().contains(": 1 -> 2"), run.out());
        assertTrue(run.out().contains("false: restarts[i] < MostCounted"), run.out());
    }

    @Test
    void errorsNameTheFormulaAndNotAModuleThatDoesNotFit() throws IOException {
        Path spec = counting();
        invariant(2, "formula:1:19: Unknown operator", spec, "\\A i \\in Server : restart[i] > 0");
        invariant(2, "or write the formula about Raft.tla", spec, "EXTENDS RaftMembership\nF == TRUE");
    }

    @Test
    @Tag("long") // a search for each formula
    void stepsHistoryAndUndefinedValuesAreChecked() throws IOException {
        CommandRun run = invariant(2, "Second: formula:4:", counting(), """
                Grows == \\A i \\in Server : Len(log'[i]) >= Len(log[i])
                Few == Cardinality(elected) < 3
                Short == \\A t \\in Led : Len(termLog[t]) < 3
                Second == \\A i \\in Server : role[i] = Leader => log[i][2].term > 0
                """);
        assertEquals(
                3,
                run.outLines().stream()
                        .filter(line -> line.contains(": refuted by a run"))
                        .count(),
                run.out());
    }

    /** RaftInduction.tla has another Has, so only the names of RaftProperties.tla are offered. */
    @Test
    @Tag("long") // walks a variant
    void variantMayReuseANameOfTheProof() throws IOException {
        Path spec = EditedSpecs.with("\nInit ==\n", "\nHas(i) == log[i] # << >>\n\nInit ==\n");
        invariant(1, "refuted by a run", spec, "\\A e \\in elected : Has(e[2]) => e[1] < 2");
    }

    /** Two leaders of one term violate ElectionSafety first, which would end the walks of {@code hunt}. */
    @Test
    @Tag("long") // walks a variant
    void searchGoesOnAfterASafetyViolation() throws IOException {
        Path spec = EditedSpecs.with("voted \\in {Nil, m.from} /\\ ", "");
        invariant(1, "refuted by a run", spec, """
                \\A i, j \\in Server : i # j /\\ role[i] = Leader /\\ role[j] = Leader /\\ currentTerm[i] = currentTerm[j]
                    => Len(log[i]) <= Len(log[j])
                """);
    }

    @Test
    @Tag("long") // walks a variant
    void membershipChangesAreWalked() throws IOException {
        invariant(
                1,
                "refuted by a run of the spec",
                SpecFiles.extract().root(),
                "EXTENDS RaftMembership\nF == \\A i \\in Server : role[i] = Leader => IsVoter(i, log[i])");
    }

    /** The counterexample has 17 steps and five servers. */
    @Test
    @Tag("prover") // takes all walks, after the proof attempt
    void deepFormulaIsRefutedAndTrueFormulaSaysWhyNoProofWasAttempted() throws IOException {
        Path spec = counting();
        Files.delete(spec.resolve("proof/RaftFactsInduction.json"));
        CommandRun run = invariant(1, "Match: refuted by a run of the spec", spec, """
                Match == \\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[j])
                Bounded == \\A i \\in Server : restarts[i] <= MostCounted
                """);
        assertTrue(run.out().contains("Bounded: neither") && run.out().contains("random steps of the spec"), run.out());
        assertTrue(run.out().contains("No proof was attempted: "), run.out());
        assertFalse(run.out().contains("TLC cannot"), run.out());
    }
}
