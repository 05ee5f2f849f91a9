package dev.checkedraft.spec.proof;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The proof of runs is lost if the caller does not obey its Readys. */
@Tag("prover") // a spec read anew for each
class RunsProofTest {
    private static final String RUNS = "RaftRunsInduction";

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiter = ';',
            value = {
                "sends before it saves; SubSeq(unsaved[i], 1, n); unsaved[i]; SentAreGenuine",
                "applies before it saves; SubSeq(unsaved[i], 1, n); unsaved[i]; AppliedAreChosen",
                "saves only the first Ready; unsaved[i][n].disk; unsaved[i][1].disk; LastKeptIsDurable"
            })
    void aCarelessCallerLosesAClaim(String mistake, String right, String wrong, String claim) throws Exception {
        SpecCopy.of(SpecCopy.ORIGINAL, directory);
        Path module = directory.resolve(RUNS + ".tla");
        String text = Files.readString(module);
        assertTrue(text.contains(right), right);
        Files.writeString(module, text.replace(right, wrong));
        Proof proof = Proof.read(directory, RUNS);
        assertEquals(
                Set.of(claim), Proving.lost(Proving.prove(proof.obligations(claim::equals, "Save"::equals))), mistake);
    }
}
