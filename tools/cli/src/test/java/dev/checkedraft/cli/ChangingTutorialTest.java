package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.proof.code.CoreSources;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the patch of docs/CHANGING.md to copies of the specs, the core and the server, and does what that page says. */
@Tag("code") // proves two calls of the core, and runs it
class ChangingTutorialTest {
    private static final Path DOCS = Path.of("..", "docs").toAbsolutePath();
    private static final String SERVER = "impl/core/src/main/java/dev/checkedraft/server";

    @TempDir
    Path checkout;

    private Path spec;
    private Path core;

    @BeforeEach
    void applyPatch() throws IOException, InterruptedException {
        spec = checkout.resolve("spec");
        for (String folder : List.of("spec", "spec/models", "spec/mutants", "spec/proof")) {
            copyFiles(DOCS.resolveSibling(folder), Files.createDirectories(checkout.resolve(folder)));
        }
        core = Files.createDirectories(checkout.resolve("impl/core/src/main/java/dev/checkedraft/core"));
        copyFiles(CoreSources.extractCore(), core);
        copyFiles(DOCS.resolveSibling(SERVER), Files.createDirectories(checkout.resolve(SERVER)));
        // BacktrackingPatchTest checks the changes to the Lean proofs.
        Process git = new ProcessBuilder(
                        "git",
                        "apply",
                        "--exclude=spec/lean/*",
                        DOCS.resolve("backtracking.patch").toString())
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, git.waitFor(), said);
        assertTrue(
                Files.readString(core.resolve("Message.java")).contains("conflictTerm"), "git has skipped the patch");
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private static void copyFiles(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Files.copy(file, to.resolve(String.valueOf(file.getFileName())));
        }
    }

    private CommandRun prove(String call) {
        return raft("prove", "--spec=" + spec, "--core=" + core, "--conjunct=" + call);
    }

    @Test
    void patchIsProvedAndItsRunsConform() throws IOException, InterruptedException {
        for (String call : List.of("Append", "Appended")) {
            CommandRun run = prove(call);
            assertEquals(0, run.exit(), run.out() + run.err());
        }
        assertFalse(new EditedCoreRuns(core, spec).findsBug("raft"));
    }

    @Test
    void patchSavesRoundTripsInTheCoreAndInTheServer() throws IOException, ReflectiveOperationException {
        Path classes = checkout.resolve("classes");
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-encoding", "UTF-8", "-d", classes.toString()));
        arguments.add("../tools/cli/src/test/java/dev/checkedraft/cli/BacktrackingRounds.java");
        for (Path folder :
                List.of(core, DOCS.resolveSibling(SERVER).resolveSibling("kernel"), checkout.resolve(SERVER))) {
            files(folder).forEach(file -> arguments.add(file.toString()));
        }
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)));

        assertPageShows("Without the patch", BacktrackingRounds.report());
        try (URLClassLoader patched =
                new URLClassLoader(new URL[] {classes.toUri().toURL()}, null)) {
            Class<?> program = patched.loadClass(BacktrackingRounds.class.getName());
            assertPageShows(
                    "With the patch", (String) program.getMethod("report").invoke(null));
        }
    }

    private static void assertPageShows(String version, String output) throws IOException {
        String text = version + ", it prints:\n\n```\n" + output + "```";
        assertTrue(Files.readString(DOCS.resolve("CHANGING.md")).contains(text), text);
    }

    @Test
    void wrongAttemptFailsInTheProofAndInARun() throws IOException, InterruptedException {
        List<String> java = Pattern.compile("```java\n(.*)\n```")
                .matcher(Files.readString(DOCS.resolve("CHANGING.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        EditedSpecs.edit(core.resolve("Raft.java"), java.get(0), java.get(1));
        // The command saves the failing schedule in its working directory.
        Process prove = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "prove",
                        "--spec=" + spec,
                        "--core=" + core,
                        "--conjunct=Appended")
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(prove.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(1, prove.waitFor(), output);
        assertTrue(output.matches("(?s).*not proved.*shows a bug.*matchIndex.*"), output);
    }
}
