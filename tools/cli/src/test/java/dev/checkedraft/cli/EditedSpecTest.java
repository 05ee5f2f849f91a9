package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code check} and {@code prove} on an edited copy of the spec, in which a new leader believes that all servers have its log. */
@Tag("long") // runs TLC
class EditedSpecTest {
    private static final Path SPEC = Path.of("..", "spec");

    @TempDir
    Path dir;

    @BeforeEach
    void editSpec() throws IOException {
        for (String folder : List.of("", "models", "proof")) {
            Files.createDirectories(dir.resolve(folder));
            try (Stream<Path> files = Files.list(SPEC.resolve(folder))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(file, dir.resolve(folder).resolve(String.valueOf(file.getFileName())));
                }
            }
        }
        Path raft = dir.resolve("Raft.tla");
        String text = Files.readString(raft);
        String right = "       /\\ matchIndex'   = [matchIndex EXCEPT ![i] = NoMatch]\n\n---";
        assertTrue(text.contains(right));
        Files.writeString(
                raft, text.replace(right, right.replace("NoMatch", "[j \\in Server \\ {i} |-> Len(entries)]")));
    }

    @Test
    void checkFindsTheError() {
        CommandRun run = raft("check", "hunt", "--spec=" + dir);
        assertEquals(1, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains(" is violated by this run"), run.out());
    }

    @Test
    void proveReportsTheCounterexample() {
        CommandRun run = raft("prove", "--spec=" + dir, "--module=Raft");
        assertEquals(1, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains(" is violated by this run"), run.out());
        assertTrue(run.out().contains("HandleRequestVoteResponse at"), run.out());
        assertFalse(run.out().contains("Safety is undecided"), run.out());
    }

    /** Several actions may clear a vote, so the step's effect does not show which one it was. */
    @Test
    void counterexampleNamesTheActionAndItsMessage() throws IOException {
        String text = Files.readString(SPEC.resolve("Raft.tla"));
        String right = "IF newer THEN Nil ELSE @]";
        assertTrue(text.contains(right));
        Files.writeString(dir.resolve("Raft.tla"), text.replace(right, "Nil]"));
        CommandRun run = raft("prove", "--spec=" + dir, "--module=Raft");
        assertEquals(1, run.exit(), run.out() + run.err());
        assertTrue(run.out().matches("(?s).*HandleAppendEntries at s\\d: AppendEntries from s\\d.*"), run.out());
    }

    @Test
    void proveNamesTheActionWithoutTlc() {
        CommandRun run = raft("prove", "--spec=" + dir, "--module=Raft", "--conjunct=MatchAcked");
        assertEquals(1, run.exit(), run.out() + run.err());
        assertTrue(run.out().contains("not proved: TYPES, HandleRequestVoteResponse"), run.out());
    }
}
