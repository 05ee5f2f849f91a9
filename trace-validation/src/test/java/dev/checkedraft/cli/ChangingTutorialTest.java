package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applies the patch of docs/CHANGING.md to copies of the specs and the core, and does what that page says. */
@Tag("code") // proves two calls of the core, and runs it
class ChangingTutorialTest {
    private static final Path DOCS = Path.of("..", "docs").toAbsolutePath();

    @TempDir
    Path checkout;

    private Path spec;
    private Path core;

    @BeforeEach
    void applyPatch() throws IOException, InterruptedException {
        spec = checkout.resolve("spec");
        SpecFiles.extractTo(spec);
        core = Files.createDirectories(checkout.resolve("impl/core/src/main/java/dev/checkedraft/core"));
        try (Stream<Path> sources = Files.list(SpecFiles.extractCore())) {
            for (Path source : sources.filter(Files::isRegularFile).toList()) {
                Files.copy(source, core.resolve(String.valueOf(source.getFileName())));
            }
        }
        Process git = new ProcessBuilder(
                        "git", "apply", DOCS.resolve("backtracking.patch").toString())
                .directory(checkout.toFile())
                .redirectErrorStream(true)
                .start();
        String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, git.waitFor(), said);
        assertTrue(
                Files.readString(core.resolve("Message.java")).contains("conflictTerm"), "git has skipped the patch");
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
    void wrongAttemptFailsInTheProofAndInARun() throws IOException {
        List<String> java = Pattern.compile("```java\n(.*)\n```")
                .matcher(Files.readString(DOCS.resolve("CHANGING.md")))
                .results()
                .map(block -> block.group(1))
                .toList();
        EditedSpecs.edit(core.resolve("Raft.java"), java.get(0), java.get(1));
        CommandRun run = prove("Appended");
        // The command saves the failing schedule in the current directory.
        Matcher saved = Pattern.compile("failure-\\w+\\.schedule").matcher(run.out());
        if (saved.find()) {
            Files.deleteIfExists(Path.of(saved.group()));
        }
        assertEquals(1, run.exit(), run.out() + run.err());
        assertTrue(run.out().matches("(?s).*not proved.*shows a bug.*matchIndex.*"), run.out());
    }
}
