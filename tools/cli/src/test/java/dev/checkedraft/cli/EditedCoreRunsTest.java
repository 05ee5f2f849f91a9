package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that {@code prove --core --schedule} does not report the built-in core's verdict for other sources. */
class EditedCoreRunsTest {
    private static final String SCHEDULE = "../impl/simulator/src/test/resources/schedules/campaign-same-term.schedule";

    @Test
    void rejectsACoreInAnotherPackage(@TempDir Path core) throws IOException {
        Files.writeString(core.resolve("RaftNode.java"), "package renamed; class RaftNode {}");
        CommandRun run = CommandRun.raft("prove", "--core=" + core, "--schedule=" + SCHEDULE);
        assertEquals(ExitCode.USAGE, run.exit(), run::toString);
        assertTrue(run.err().contains("dev.checkedraft.core"), run::toString);
    }

    @Test
    void rejectsACoreThatReplacesOnlySomeClasses(@TempDir Path core) throws IOException {
        Files.writeString(core.resolve("MyNode.java"), "package dev.checkedraft.core; public class MyNode {}");
        CommandRun run = CommandRun.raft("prove", "--core=" + core, "--schedule=" + SCHEDULE);
        assertEquals(ExitCode.USAGE, run.exit(), run::toString);
        assertTrue(run.err().contains("RaftNode"), run::toString);
    }
}
