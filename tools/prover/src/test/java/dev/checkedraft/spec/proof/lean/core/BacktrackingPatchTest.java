package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.code.CoreSources;
import dev.checkedraft.spec.proof.lean.LeanClaim;
import dev.checkedraft.spec.proof.lean.LeanProject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** The patch of docs/CHANGING.md keeps both Lean proofs about the Java code passing. */
@Tag("lean-mutants") // checks both proofs
@ResourceLock(SharedProject.LOCK)
class BacktrackingPatchTest {
    private static final Path PATCH = Path.of("../../docs/backtracking.patch").toAbsolutePath();

    private Path spec;
    private Path core;

    @BeforeEach
    void applyPatch() throws IOException, InterruptedException {
        spec = SpecFiles.extract().root();
        core = CoreSources.extractCore();
        apply("spec/lean/", spec.resolve("lean"));
        apply("impl/core/src/main/java/dev/checkedraft/core/", core);
        assertTrue(
                Files.readString(core.resolve("Message.java")).contains("conflictTerm"), "git has skipped the patch");
    }

    /** Applies the patch's changes to one folder of the repository to a copy of that folder. */
    private static void apply(String folder, Path copy) throws IOException, InterruptedException {
        Process git = new ProcessBuilder("git", "apply")
                .directory(copy.toFile())
                .redirectErrorStream(true)
                .start();
        try (var in = git.outputWriter(StandardCharsets.UTF_8)) {
            for (String diff : Files.readString(PATCH).split("(?m)^(?=diff --git )", -1)) {
                if (diff.startsWith("diff --git a/" + folder)) {
                    in.write(diff.replace("/" + folder, "/"));
                }
            }
        }
        String said = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, git.waitFor(), said);
    }

    @Test
    void theCoreIsStillProved() throws IOException, InterruptedException {
        Translation java = CoreClaim.translate(core);
        assertReviewed(java, Checksums.Scope.CORE);
        assertProved(new CoreClaim(), Map.of(CoreClaim.PRINTED, java.text()));
    }

    @Test
    void theServerIsStillProved() throws IOException, InterruptedException {
        Translation java = CoreClaim.translate(core, CoreSources.extractKernel());
        assertReviewed(java, Checksums.Scope.CORE);
        Map<String, String> printed = ServerClaim.addKernel(java);
        assertReviewed(java, Checksums.Scope.KERNEL);
        assertProved(new ServerClaim(), printed);
    }

    private void assertReviewed(Translation java, Checksums.Scope scope) throws IOException {
        List<String> reviewed = Files.readAllLines(spec.resolve("lean").resolve(scope.file));
        for (String line : new Checksums(java, scope).lines()) {
            assertTrue(reviewed.contains(line), "the patch must add to " + scope.file + ": " + line);
        }
    }

    private void assertProved(LeanClaim claim, Map<String, String> printed) throws IOException, InterruptedException {
        LeanProject project = SharedProject.open(claim, spec);
        for (Map.Entry<String, String> file : printed.entrySet()) {
            project.write(file.getKey(), file.getValue());
        }
        LeanProject.Verdict verdict = project.check(step -> {});
        assertEquals(LeanProject.Result.PROVED, verdict.result(), verdict.output());
    }
}
