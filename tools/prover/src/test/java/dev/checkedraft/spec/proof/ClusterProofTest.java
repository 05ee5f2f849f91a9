package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cluster is proved linearizable, and the proof fails without any one rule of Cluster.tla or Guard.tla. */
class ClusterProofTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"PositionsInduction", "ClusterInduction"})
    @Tag("proof") // raft verify proves the same, but does not fail for an obligation near its limit
    void allIsProved(String plan) throws Exception {
        Proving.check(Proving.all(plan));
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "cluster-weakenings.txt", delimiter = ';', quoteCharacter = '`')
    @Tag("proof") // a spec read anew for each
    void aWeakeningLosesAClaim(String what, String module, String right, String wrong, String claim, String action)
            throws Exception {
        Path spec = SpecCopy.of(SpecCopy.ORIGINAL, directory).root();
        edit(spec, module, right, wrong);
        assertTrue(Proving.leavesOpen(spec, "ClusterInduction", claim, Objects.requireNonNullElse(action, "")), what);
    }

    /** These parts of rules describe the Java, and have no weakening that the proof could reject. */
    @Test
    @Tag("proof") // the whole proof again
    void theRemainingPartsAreNotNeededForSafety() throws Exception {
        Path spec = SpecCopy.of(SpecCopy.ORIGINAL, directory).root();
        edit(spec, "Guard", "/\\ KnowsCommitted(i)", "/\\ role[i] = Leader");
        edit(spec, "Guard", "KnowsCommitted(i)", "role[i] = Leader");
        edit(spec, "Guard", "m.round <= round[i]", "TRUE");
        edit(spec, "Guard", "IF promise > 0 THEN Max(@, now + promise) ELSE @", "Max(@, now + promise)");
        edit(spec, "Guard", "[round EXCEPT ![i] = 0]", "round");
        edit(spec, "Guard", "[releasedTerm EXCEPT ![i] = 0]", "releasedTerm");
        edit(spec, "Guard", "[heardTerm EXCEPT ![i] = [j \\in Server |-> 0]]", "heardTerm");
        edit(spec, "Cluster", "Start(i, 0, length)", "Start(i, 0, 0)");
        Proving.check(Proof.read(spec, "ClusterInduction").obligations());
    }

    private static void edit(Path spec, String module, String before, String after) throws IOException {
        Path file = spec.resolve(module + ".tla");
        String text = Files.readString(file);
        assertTrue(text.contains(before) && text.indexOf(before) == text.lastIndexOf(before), "not once: " + before);
        Files.writeString(file, text.replace(before, after));
    }
}
