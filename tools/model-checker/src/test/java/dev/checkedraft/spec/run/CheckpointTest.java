package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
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
        assertResumes(model, workersAfter);
    }

    private void assertResumes(Model model, int workers) throws Exception {
        List<String> output = new ArrayList<>();
        CheckResult resumed = new ModelChecker(
                        SPEC,
                        options().withRecover(states).withWorkers(workers),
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
        Checkpoint.label(states, label(SPEC, "smoke"));
        assertRefused("small", "belongs to another model");
        Checkpoint.label(states, label(edited("Raft.tla", "currentTerm[i] + 1", "currentTerm[i] + 2"), "smoke"));
        assertRefused("smoke", "has changed since");
    }

    private static CheckpointLabel label(SpecFiles files, String name) throws IOException {
        return CheckpointLabel.of(files, model(name).module(), ModelConfig.of(model(name), files));
    }

    private static SpecFiles edited(String module, String from, String to) throws IOException {
        SpecFiles copy = SPEC.copy();
        String text = Files.readString(copy.find(module));
        assertTrue(text.contains(from), from);
        Files.writeString(copy.find(module), text.replace(from, to));
        return copy;
    }

    @Test
    void ignoresCommentsAndUnusedModules() throws Exception {
        String stored = label(SPEC, "smoke").text();
        assertTrue(label(edited("Raft.tla", "\nInit ==", "\n\\* Reworded.\nInit  =="), "smoke")
                .matches(stored));
        assertTrue(
                label(edited("Cluster.tla", "\nInit ==", "\nStart =="), "smoke").matches(stored));
    }

    @Test
    void comparesTheTextOfModulesThatTheBundledParserRejects() throws Exception {
        String stored =
                label(edited("Raft.tla", "\nInit ==", "\nInit == )"), "smoke").text();
        assertTrue(
                label(edited("Raft.tla", "\nInit ==", "\nInit == )"), "smoke").matches(stored));
        assertFalse(
                label(edited("Raft.tla", "\nInit ==", "\nInit == ]"), "smoke").matches(stored));
    }

    /** TLC skips the text before a module, even if it opens a comment. */
    @Test
    void noticesAnEditBehindAnUnclosedCommentBeforeTheModule() throws Exception {
        Files.writeString(states.resolve("Own.tla"), "See (*.tla)\n---- MODULE Own ----\nEXTENDS Base\n====\n");
        Files.writeString(states.resolve("Base.tla"), "---- MODULE Base ----\nLimit == 1\n====\n");
        ModelConfig config = ModelConfig.parse("Own.cfg", "INIT Init");
        String stored = CheckpointLabel.of(SpecFiles.in(states), "Own", config).text();
        assertTrue(CheckpointLabel.of(SpecFiles.in(states), "Own", config).matches(stored));
        Files.writeString(states.resolve("Base.tla"), "---- MODULE Base ----\nLimit == 2\n====\n");
        assertFalse(CheckpointLabel.of(SpecFiles.in(states), "Own", config).matches(stored));
    }

    /** The labels of {@code raft check smoke}: with the built-in spec, and with {@code --spec spec} in a checkout. */
    @Test
    void acceptsTheLabelsOfEarlierVersionsUntilADefinitionChanges() throws Exception {
        CheckpointLabel shipped = label(SPEC, "smoke");
        CheckpointLabel otherModel = label(SPEC, "small");
        CheckpointLabel edited = label(edited("Raft.tla", "currentTerm[i] + 1", "currentTerm[i] + 2"), "smoke");
        for (String checksum : List.of("7e749acb", "bb02ee0c", "fc68b9fa", "5b9849fa")) {
            String stored = "MCRaft.cfg " + checksum + " -fp 0";
            assertTrue(shipped.matches(stored), stored);
            assertFalse(otherModel.matches(stored), stored);
            assertFalse(edited.matches(stored), stored);
        }
    }

    @Test
    void acceptsAnEarlierVersionsLabelOfAUsersUnchangedFolder() throws Exception {
        String module = "---- MODULE Own ----\nVARIABLE x\n====\n";
        Files.writeString(states.resolve("Own.tla"), module);
        ModelConfig config = ModelConfig.parse("Own.cfg", "INIT Init");
        CRC32 checksum = new CRC32();
        checksum.update((config.text() + module).getBytes(StandardCharsets.UTF_8));
        String stored = "Own.cfg " + Long.toHexString(checksum.getValue()) + " -fp 0";
        assertTrue(CheckpointLabel.of(SpecFiles.in(states), "Own", config).matches(stored));
    }

    /** Each archive has the checkpoint that this commit's {@code raft check smoke --metadir} left when it was killed. */
    @ParameterizedTest
    @ValueSource(strings = {"4707a87a", "ad8ecb636"})
    @Tag("long") // runs TLC
    void resumesACheckpointOfAnEarlierVersion(String commit) throws Exception {
        try (ZipInputStream zip = new ZipInputStream(getClass().getResourceAsStream("checkpoint-" + commit + ".zip"))) {
            for (ZipEntry file = zip.getNextEntry(); file != null; file = zip.getNextEntry()) {
                Files.copy(zip, states.resolve(file.getName()));
            }
        }
        assertResumes(model("smoke"), 1);
    }

    @Test
    @Tag("long") // starts a JVM
    void refusesACheckpointThatAnotherProcessUses() throws Exception {
        Model model = model("smoke");
        CheckpointLabel label = label(SPEC, "smoke");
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
