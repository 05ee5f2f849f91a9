package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.code.AssumedInvariants;
import dev.checkedraft.spec.syntax.SpecTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import tla2sany.semantic.LevelConstants;

/** Sending early is proved safe, and is not without any one of its rules. */
class SendingEarlyProofTest {
    private static final String PLAN = "SendingEarlyInduction";
    private static final Path SPEC = SpecCopy.ORIGINAL.root();

    @TempDir
    private Path directory;

    @Test
    @Tag("proof") // raft prove proves the same, but does not fail for an obligation near its limit
    void allIsProved() throws Exception {
        Proving.check(Proving.all(PLAN));
    }

    /** Otherwise the proof of the core would not cover a server that sends early. */
    @Test
    void provesAllThatTheProofOfTheCoreAssumesOfStates() throws IOException {
        Set<String> proved = new TreeSet<>(Proof.invariants(SPEC, PLAN));
        proved.removeIf(claim -> !claim.startsWith("Code!"));
        assertEquals(factsOfCode(), proved);
    }

    /** The invariants on which the proof of the core builds, except those on constants, as this plan calls them. */
    static Set<String> factsOfCode() throws IOException {
        SpecTree tree = SpecTree.read(SPEC, "RaftSnapshotsInduction");
        Set<String> facts = new TreeSet<>();
        for (String fact : AssumedInvariants.in(SPEC)) {
            if (tree.definition(fact).getLevel() != LevelConstants.ConstantLevel) {
                facts.add("Code!" + fact);
            }
        }
        return facts;
    }

    @ParameterizedTest(name = "{0}")
    @CsvFileSource(resources = "early-weakenings.txt", delimiter = ';')
    @Tag("prover") // a spec read anew for each
    void aWeakeningLosesAClaim(String what, String right, String wrong, String claim, String action) throws Exception {
        Path spec = SpecCopy.of(SpecFiles.in(SPEC), directory).root();
        Path file = spec.resolve("SendingEarly.tla");
        String text = Files.readString(file);
        assertTrue(text.contains(right), right);
        Files.writeString(file, text.replace(right, wrong));
        assertTrue(Proving.leavesOpen(spec, PLAN, claim, Objects.requireNonNullElse(action, "")), what);
    }
}
