package dev.checkedraft.spec.proof.lean.core;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.spec.proof.lean.LeanClaim;
import dev.checkedraft.spec.proof.lean.LeanProject;
import java.io.IOException;
import java.nio.file.Path;

/** One Lean project per claim for all tests, so that they compile the cluster's proof only once. */
final class SharedProject {
    /** The resource lock of the tests that use these projects. */
    static final String LOCK = "lean-project";

    private SharedProject() {}

    static LeanProject open(LeanClaim claim, Path spec) throws IOException, InterruptedException {
        LeanProject project = new LeanProject(Path.of("target", "lean", claim.name()));
        assertNull(project.missing());
        project.print(claim, spec);
        return project;
    }
}
