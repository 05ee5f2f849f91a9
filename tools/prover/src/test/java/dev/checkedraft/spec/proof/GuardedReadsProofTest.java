package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The reads that Guard allows are proved to be current, and are not where it or its caller omits a condition. */
class GuardedReadsProofTest {
    private static final String PLAN = "GuardedReadsInduction";

    @TempDir
    private Path directory;

    @Test
    @Tag("proof") // raft prove proves the same, but does not fail for an obligation near its limit
    void allIsProved() throws Exception {
        Proving.check(Proving.all(PLAN));
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "guard-weakenings.txt", delimiter = ';')
    @Tag("prover") // a spec read anew for each
    void aWeakeningLosesAClaim(String what, String module, String right, String wrong, String claim, String action)
            throws Exception {
        Path spec = SpecCopy.of(SpecCopy.ORIGINAL, directory).root();
        Path file = spec.resolve(module + ".tla");
        String text = Files.readString(file);
        assertTrue(text.contains(right), right);
        Files.writeString(file, text.replace(right, wrong));
        assertTrue(Proving.leavesOpen(spec, PLAN, claim, Objects.requireNonNullElse(action, "")), what);
    }
}
