package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tlc2.output.EC;

/** Kills real models after a checkpoint, and resumes them. */
class CheckpointTest {
    private static final SpecFiles SPEC = ProjectSpec.files();

    @TempDir
    private Path states;

    private static Model model(String name) throws IOException {
        return SPEC.models().find(name).orElseThrow();
    }

    private static CheckOptions options() {
        return ProjectSpec.options().forBriefRun();
    }

    /** Kills TLC after its first checkpoint, 3 seconds into the search. Without a compiler, no model ends before. */
    private static TlcOutput.Launcher killedAfterCheckpoint() {
        return WatchedTlc.launcher(command -> start(command, "-Xint", "-Dtlc2.TLCGlobals.chkpt=1"), (line, tlc) -> {
            if (line.contains("ENDMSG " + EC.TLC_CHECKPOINT_END)) {
                tlc.end();
            }
        });
    }

    private static TlcOutput start(TlcProcess.Command command, String... jvmArguments) throws IOException {
        List<String> line = command.line();
        line.addAll(line.indexOf("-cp"), List.of(jvmArguments));
        return TlcProcess.of(
                new ProcessBuilder(line).directory(command.directory().toFile()).start());
    }

    @ParameterizedTest
    @CsvSource({"smoke, 2, 1", "plain, 1, 2", "liveness-members, 2, 2", "witness-truncation, 1, 1"})
    @Tag("real-time") // TLC takes checkpoints by the clock
    void resumesWithTheRecordedResult(String name, int workersBefore, int workersAfter) throws Exception {
        Model model = model(name);
        CheckResult killed = new ModelChecker(
                        SPEC, options().withMetadir(states).withWorkers(workersBefore), killedAfterCheckpoint())
                .check(model);
        assertEquals(new CheckOutcome.Undecided("TLC was killed by signal 9"), killed.outcome());
        assertEquals(states, assertInstanceOf(Path.class, killed.checkpoint()).getParent());

        List<String> output = new ArrayList<>();
        CheckResult resumed = new ModelChecker(
                        SPEC,
                        options().withRecover(states).withWorkers(workersAfter),
                        WatchedTlc.launcher(TlcProcess::start, (line, tlc) -> output.add(line)))
                .check(model);
        assertEquals(Optional.empty(), model.expect().withoutDepth().differenceFrom(resumed));
        assertEquals(model.expect().violation(), resumed.counterexample() != null);
        assertTrue(output.stream().anyMatch(line -> line.startsWith("Recovery completed")), output::toString);
    }

    /** The server goes on after the checkpoint, whose files are then put back as if no later one had been taken. */
    @Test
    @Tag("real-time") // TLC takes checkpoints by the clock
    void resumesADistributedRunThatWentOnAfterItsCheckpoint(@TempDir Path saved) throws Exception {
        Model model = model("smoke");
        AtomicInteger checkpoints = new AtomicInteger();
        AtomicBoolean hasWorker = new AtomicBoolean();
        TlcOutput.Launcher server = WatchedTlc.launcher(
                command -> start(command, "-Dtlc2.TLCGlobals.chkpt=1", "-Dtlc2.tool.distributed.TLCServer.report=500"),
                (line, tlc) -> {
                    hasWorker.compareAndSet(false, line.contains("ENDMSG " + EC.TLC_DISTRIBUTED_WORKER_REGISTERED));
                    if (hasWorker.get() && line.contains("ENDMSG " + EC.TLC_CHECKPOINT_END)) {
                        if (checkpoints.incrementAndGet() == 1) {
                            copyCheckpoint(states, saved);
                        } else {
                            tlc.end();
                        }
                    }
                });
        new DistributedCheck(SPEC, options().withMetadir(states), DistributedCheck.Cluster.local(1), server)
                .check(model, progress -> {});
        copyCheckpoint(saved, states);
        assertRefused("smoke", "was written with --distributed");

        CheckResult resumed = new DistributedCheck(
                        SPEC, options().withRecover(states), DistributedCheck.Cluster.local(2))
                .check(model, progress -> {});
        assertEquals(Optional.empty(), model.expect().withoutDepth().differenceFrom(resumed));
    }

    private static void copyCheckpoint(Path from, Path to) {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".chkpt")).toList()) {
                Path copy = to.resolve(from.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void refusesADirectoryWithoutACheckpointOfTheModel() throws Exception {
        assertRefused("smoke", "no checkpoint found");
        Files.createFile(states.resolve("vars.chkpt"));
        assertRefused("smoke", "belongs to another model");
        ModelConfig config = ModelConfig.of(model("smoke"), SPEC);
        Checkpoint.label(states, Checkpoint.describe(SPEC, config));
        assertRefused("small", "belongs to another model");
        SpecFiles edited = SPEC.copy();
        Files.writeString(edited.find("Raft.tla"), "\n", StandardOpenOption.APPEND);
        Checkpoint.label(states, Checkpoint.describe(edited, config));
        assertRefused("smoke", "has changed since");
    }

    @Test
    @Tag("long") // starts a JVM
    void refusesACheckpointThatAnotherProcessUses() throws Exception {
        Model model = model("smoke");
        String label = Checkpoint.describe(SPEC, ModelConfig.of(model, SPEC));
        Checkpoint.label(states, label);
        Files.createFile(states.resolve("vars.chkpt"));
        Files.createFile(states.resolve(model.module() + "-0.chkpt"));
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        Process other = new ProcessBuilder(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        PausedCheck.class.getName(),
                        states.toString())
                .start();
        try {
            assertEquals("resuming", other.inputReader(StandardCharsets.UTF_8).readLine());
            assertRefused("smoke", "a running check uses this checkpoint");
        } finally {
            other.getOutputStream().close();
            other.waitFor();
        }
        assertEquals(
                states, Checkpoint.find(states, model.module(), label, false).directory());
    }

    /** Resumes a checkpoint, but waits for the end of its input instead of starting TLC. */
    static final class PausedCheck {
        private PausedCheck() {}

        public static void main(String[] arguments) throws Exception {
            TlcOutput.Launcher paused = command -> {
                System.out.println("resuming");
                System.in.transferTo(OutputStream.nullOutputStream());
                throw new IOException("stopped");
            };
            new ModelChecker(SPEC, options().withRecover(Path.of(arguments[0])), paused).check(model("smoke"));
        }
    }

    private void assertRefused(String name, String reason) {
        String message = assertThrows(
                        IOException.class,
                        () -> new ModelChecker(SPEC, options().withRecover(states)).check(model(name)))
                .getMessage();
        assertTrue(message.contains(reason), message);
    }
}
