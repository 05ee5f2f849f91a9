package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.lean.LeanProject;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No unsafe core gets past the Lean proof. */
@Tag("lean-mutants") // compiles the core in Lean for each case
class UnsafeCoresTest {
    private static LeanProject project;

    @BeforeAll
    static void createProject() throws IOException, InterruptedException {
        project = new LeanProject(Cleanup.temporaryDirectory("lean"));
        assertNull(project.missing());
        project.print(new CoreClaim(), SpecFiles.extract().root());
        project.write("Refute.lean", UnsafeCore.resource("Refute.lean"));
    }

    static List<UnsafeCore> refuted() throws IOException {
        return UnsafeCore.with(UnsafeCore.Outcome.REFUTED);
    }

    static List<UnsafeCore> unproved() throws IOException {
        return UnsafeCore.with(UnsafeCore.Outcome.UNPROVED);
    }

    static List<UnsafeCore> rejected() throws IOException {
        return UnsafeCore.with(UnsafeCore.Outcome.REJECTED);
    }

    @ParameterizedTest
    @MethodSource("refuted")
    void theClaimIsFalse(UnsafeCore core) throws IOException, InterruptedException {
        String found = search(core.translate());
        assertTrue(found.startsWith(core.where() + " is false"), core + ": " + found);
    }

    @ParameterizedTest
    @MethodSource("unproved")
    void theProofFails(UnsafeCore core) throws IOException, InterruptedException {
        project.write(CoreClaim.PRINTED, core.translate().text());
        String output = project.run("lake", "build", core.where()).output();
        assertTrue(output.contains("error: " + core.where().replace('.', '/') + ".lean:"), core + ": " + output);
    }

    @ParameterizedTest
    @MethodSource("rejected")
    void untranslatedCodeNeedsAReview(UnsafeCore core) throws IOException {
        Checksums checksums = new Checksums(core.translate(), Checksums.Scope.CORE);
        String message = assertThrows(IllegalArgumentException.class, checksums::verify, core.what())
                .getMessage();
        assertTrue(message.startsWith(core.where() + ": code outside the Lean translation"), core + ": " + message);
    }

    private static String search(Translation core) throws IOException, InterruptedException {
        project.write(CoreClaim.PRINTED, core.text());
        var build = project.run("lake", "build", "Trusted.Core.Claim");
        assertTrue(build.succeeded(), build.output());
        return project.run("lake", "env", "lean", "--run", "Refute.lean")
                .output()
                .strip();
    }
}
