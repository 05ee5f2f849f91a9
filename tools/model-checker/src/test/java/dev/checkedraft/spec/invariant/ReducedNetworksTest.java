package dev.checkedraft.spec.invariant;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No model checks a property of messages on a network that hides them. */
class ReducedNetworksTest {
    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    private static final String ADDED = """
            Direct == \\A m \\in messages : m.type = "AppendEntries" => m.leaderCommit = 0
            Of(type) == {m \\in messages : m.type = type}
            Indirect == LET none == Of("RequestVote") = {} IN TRUE => none
            OfSteps == [][messages' = messages]_vars
            OfServers == [][\\A i \\in Server : Restart(i) => role'[i] = Follower]_vars
            """;

    @TempDir
    private Path directory;

    private SpecFiles copy;

    @BeforeEach
    void addProperties() throws IOException {
        copy = SpecCopy.of(SPEC, directory);
        Path module = directory.resolve("RaftProperties.tla");
        Files.writeString(
                module, Files.readString(module).replace("\nHistorySpec ==", "\n" + ADDED + "HistorySpec =="));
    }

    @ParameterizedTest
    @CsvSource({
        "MCRaft, small.cfg, INVARIANTS, Direct",
        "MCHunt, MCHunt.cfg, INVARIANTS, Indirect",
        "MCRaft, small.cfg, PROPERTIES, OfSteps"
    })
    void refusesWhatReadsMessages(String module, String config, String section, String name) {
        IOException refusal = assertThrows(IOException.class, () -> check(module, config, section + " " + name));
        assertTrue(refusal.getMessage().contains("cannot check " + name + ","), refusal::getMessage);
    }

    @Test
    void refusesAFolderWithoutTheListOfNetworks() throws IOException {
        Files.delete(directory.resolve("models/networks.json"));
        IOException refusal = assertThrows(IOException.class, () -> check("MCRaft", "small.cfg", "INVARIANTS Direct"));
        assertTrue(refusal.getMessage().contains("networks.json"), refusal::getMessage);
    }

    @Test
    void acceptsWhatReadsOnlyServers() {
        assertDoesNotThrow(() -> check("MCRaft", "small.cfg", "PROPERTIES OfServers"));
    }

    @Test
    void acceptsAnythingOnRaftsOwnNetwork() {
        assertDoesNotThrow(() -> check("MCPlain", "MCPlain.cfg", "INVARIANTS Direct"));
    }

    @Test
    void refusesANetworkThatIsNotListed() {
        assertThrows(IOException.class, () -> check("MCRaft", "small.cfg", "Send <- OtherSend"));
    }

    @Test
    @Tag("long") // parses each model
    void acceptsAllModelsOfTheProject() throws IOException {
        for (Model model : SPEC.models().all()) {
            assertDoesNotThrow(() -> ReducedNetworks.check(SPEC, model), model.name());
        }
    }

    private void check(String module, String config, String change) throws IOException {
        ReducedNetworks.check(copy, Model.of(module, config, List.of(change), Model.Expectation.ok()));
    }
}
