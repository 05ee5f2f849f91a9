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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Questions about Cluster.tla, and edits of it, from the command line. */
@Tag("long") // each command loads the cluster's spec and proof
class ClusterInvariantTest {
    private static void assertAnswer(int exit, String text, CommandRun run) {
        assertEquals(exit, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains(text), run.out() + run.err());
    }

    private static String editedSpec(String file, String before, String after) throws IOException {
        Path spec = SpecFiles.extract().root();
        Files.writeString(
                spec.resolve(file), Files.readString(spec.resolve(file)).replace(before, after));
        return "--spec=" + spec;
    }

    @ParameterizedTest(name = "{1}")
    @CsvFileSource(resources = "/cluster-questions.txt", delimiter = ';', quoteCharacter = '`')
    void questionIsDecided(String answer, String name, String formula) {
        CommandRun run = raft("invariant", "EXTENDS Cluster\n" + name + " == " + formula);
        assertAnswer(answer.equals("proved") ? 0 : 1, name + ": " + answer, run);
    }

    @Test
    void aCounterexampleQuotesItsFormula() {
        String formula = "\\A i \\in Server : commitIndex[i] <= saved[i]";
        assertAnswer(1, "(Cluster.tla)\n  " + formula + "\n", raft("invariant", formula));
        assertAnswer(1, "(Cluster.tla)\n  Durable == " + formula + "\n", raft("invariant", "Durable == " + formula));
    }

    @Test
    void aCounterexampleSaysIfTheServerCannotProduceIt() {
        CommandRun run = raft("invariant", "\\A i \\in Server : start'[i] = start[i] => compacted'[i] >= compacted[i]");
        assertAnswer(1, "RaftServer cannot produce", run);
        assertAnswer(1, "would ignore this snapshot", run);
        CommandRun real = raft("invariant", "\\A i \\in Server : compacted[i] = 0");
        assertAnswer(1, "takes a snapshot", real);
        assertFalse(real.out().contains("cannot produce"), real.out());
    }

    @Test
    void boundingNatRefutesNoTrueFormula() {
        CommandRun run = raft("invariant", "--runs=1", """
                Small == \\A n \\in Nat : n # invoked + 100
                Exists == \\E n \\in Nat : n = invoked + 100
                Negated == Small => FALSE
                Mixed == (\\A n \\in Nat : n # invoked + 100) = FALSE
                """);
        assertTrue(run.exit() == 0 || run.exit() == 3, run.out() + run.err());
    }

    @Test
    void aStuckProofNamesOnlyTheActionsThatMayBreakTheFormula() {
        CommandRun run = raft("invariant", "--runs=0", "\\A i \\in Server : start[i] + round[i] < 100");
        assertAnswer(3, "LoseDisk\n    BeginRound\n", run);
        assertFalse(run.out().contains("Stand"), run.out());
    }

    @Test
    void nothingIsProvedFromTheFactsOfAnUnsafeSpec() throws IOException {
        String spec = editedSpec("Guard.tla", "/\\ MayVote(i, term, isReleased, now)", "/\\ TRUE");
        String fresh = "\\A i \\in Server : HasLease(i, 0) => applied[i] = Len(chosen)";
        assertAnswer(3, "the proof of Cluster fails", raft("invariant", spec, "--runs=0", fresh));
        assertAnswer(1, "refuted", raft("invariant", spec, fresh));
    }

    @Test
    void aFailedProofComesWithACounterexample() throws IOException {
        String spec = editedSpec("Cluster.tla", "r.index <= index", "TRUE");
        assertAnswer(
                1,
                "violates ReadsRespectRealTime",
                raft("prove", spec, "--module=Cluster", "--conjunct=ReadsRespectRealTime", "--action=AnswerRead"));
    }
}
