package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tlc2.output.EC;

/**
 * A run that was ended half-way goes on from its checkpoint. TLC looks whether one is due 3 seconds after its start and
 * then once a minute, so the run must last longer than that.
 */
class CheckpointTest {
    private static final int STATES = 20_000;

    @TempDir
    private Path directory;

    /** Counts. To check Slow takes a millisecond or so a state; Late fails in the first states, and only there. */
    @BeforeEach
    void writeTheSpec() throws IOException {
        Files.writeString(directory.resolve("Count.tla"), """
                ---- MODULE Count ----
                EXTENDS Naturals, FiniteSets
                VARIABLE x
                Spec == x = 1 /\\ [][x < %d /\\ x' = x + 1]_x
                Slow == x > 100 => Cardinality({<<a, b>> : a, b \\in 1..40}) = 1600
                Late == x > 50
                ====
                """.formatted(STATES));
        String config = "SPECIFICATION Spec\nCHECK_DEADLOCK FALSE\nINVARIANT ";
        Files.writeString(directory.resolve("Slow.cfg"), config + "Slow\n");
        Files.writeString(directory.resolve("Late.cfg"), config + "Late\n");
    }

    @Test
    @Tag("long") // TLC runs twice, once until its checkpoint
    void goesOnFromItsCheckpoint() throws Exception {
        CheckOptions options = ProjectSpec.options().withMetadir(directory.resolve("states"));
        TlcOutput.Launcher killed = WatchedTlc.launcher(CheckpointTest::withEarlyCheckpoint, (line, tlc) -> {
            if (line.contains("ENDMSG " + EC.TLC_CHECKPOINT_END)) {
                tlc.end();
            }
        });
        CheckResult ended =
                new ModelChecker(SpecFiles.in(directory), options, killed).check(Tiny.modelOf("Count", "Slow.cfg"));
        assertInstanceOf(CheckOutcome.Failure.class, ended.outcome());
        Path checkpoint = assertInstanceOf(Path.class, ended.checkpoint());
        assertTrue(checkpoint.startsWith(directory.resolve("states")), checkpoint.toString());
        assertTrue(ended.distinct() < STATES, ended.toString());

        IOException other = assertThrows(IOException.class, () -> check("Late.cfg", options.withRecover(checkpoint)));
        assertTrue(other.getMessage().contains("the checkpoint belongs to another model"), other.getMessage());
        SpecFiles files = SpecFiles.in(directory);
        ModelConfig slow = ModelConfig.of(Tiny.modelOf("Count", "Slow.cfg"), files);
        CheckpointOwner.check(checkpoint, CheckpointOwner.describe(files, slow));
        Files.writeString(directory.resolve("Count.tla"), "\n", StandardOpenOption.APPEND);
        assertThrows(IOException.class, () -> check("Slow.cfg", options.withRecover(checkpoint)));

        // As an earlier version wrote it. Late would fail if TLC began anew.
        Files.delete(checkpoint.resolve("model.txt"));
        CheckResult recovered = check("Late.cfg", options.withRecover(checkpoint));
        assertEquals(new CheckOutcome.Ok(), recovered.outcome(), "it began anew");
        assertEquals(STATES, recovered.distinct());
    }

    @Test
    void saysThatThereIsNoCheckpoint() throws Exception {
        CheckResult result = check("Late.cfg", ProjectSpec.options().withRecover(directory.resolve("nowhere")));
        CheckOutcome.Failure failure = assertInstanceOf(CheckOutcome.Failure.class, result.outcome());
        assertEquals(1, failure.message().lines().count());
    }

    private static TlcOutput withEarlyCheckpoint(TlcProcess.Command command) throws IOException {
        List<String> line = command.line();
        line.add(1, "-Dtlc2.TLCGlobals.chkpt=1");
        return TlcProcess.of(
                new ProcessBuilder(line).directory(command.directory().toFile()).start());
    }

    private CheckResult check(String config, CheckOptions options) throws IOException, InterruptedException {
        return new ModelChecker(SpecFiles.in(directory), options).check(Tiny.modelOf("Count", config));
    }
}
