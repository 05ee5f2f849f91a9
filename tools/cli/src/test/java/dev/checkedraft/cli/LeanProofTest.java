package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code raft prove --lean} says. None of this needs Lean. */
class LeanProofTest {
    @Test
    void refusesAnOptionOfTheOtherProver() {
        CommandRun run = raft("prove", "--lean", "--seed=0");
        assertEquals(2, run.exit());
        assertTrue(run.err().contains("not with --seed"), run.err());
    }

    @Test
    void namesTheModulesThatHaveALeanProof() {
        CommandRun run = raft("prove", "--lean", "--module", "Reads");
        assertEquals(2, run.exit());
        assertTrue(run.err().contains("one of Raft, Cluster, RaftCode, RaftServer"), run.err());
    }

    @Test
    void namesTheLemmaOfEachError(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve("A.lean"), "theorem first : True := trivial\ntheorem restart (i : Int) :\n  grind\n");
        String output =
                "error: A.lean:3:2: `grind` failed\ncase grind\nerror: A.lean:3:2: `grind` failed\nerror: build failed";
        assertEquals(List.of("A.lean:3: in restart: `grind` failed"), LeanProof.errors(output, folder));
    }
}
