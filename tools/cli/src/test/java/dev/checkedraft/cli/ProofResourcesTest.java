package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code prove} and {@code verify} say about the proof cache and their memory. */
@Tag("prover") // each command loads the proof, or starts a JVM
class ProofResourcesTest {
    private static CommandRun prove(String option) {
        return raft("prove", "--module=Raft", "--conjunct=BallotNow", "--action=Restart", option);
    }

    @Test
    void reuseIsReportedAndHidesNoEdit(@TempDir Path directory) throws IOException {
        System.setProperty("raft.proofCache", directory.resolve("cache").toString());
        System.setProperty("raft.proofCacheKey", directory.resolve("key").toString());
        try {
            assertFalse(prove("--threads=2").out().contains("reused"));
            assertTrue(prove("--threads=1").out().contains("reused from the proof cache: --fresh"));
            assertFalse(prove("--fresh").out().contains("reused"));
            Path forgetful = EditedSpecs.with(
                    "UNCHANGED durableVars",
                    "UNCHANGED <<currentTerm, log>> /\\ votedFor' = [votedFor EXCEPT ![i] = Nil]");
            assertEquals(1, prove("--spec=" + forgetful).exit());

            System.setProperty(
                    "raft.proofCache", directory.resolve("key/not a directory").toString());
            CommandRun without = prove("--threads=1");
            assertEquals(0, without.exit(), without.err());
            assertTrue(without.err().contains("without the proof cache"), without.err());

            System.setProperty("raft.proofCache", "no\0path");
            assertNull(new ProofReuse().cache());
        } finally {
            System.clearProperty("raft.proofCache");
            System.clearProperty("raft.proofCacheKey");
        }
    }

    @Test
    void aSmallHeapIsReportedBeforeAnyProof() throws IOException, InterruptedException {
        for (String command : List.of("prove", "verify")) {
            ChildJvm run = ChildJvm.run(Main.class, command);
            assertEquals(3, run.exit(), run.err());
            assertTrue(run.err().contains("-Xmx") && !run.err().contains("proving"), run.err());
        }
    }
}
