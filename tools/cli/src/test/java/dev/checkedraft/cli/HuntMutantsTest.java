package dev.checkedraft.cli;

import static dev.checkedraft.cli.CommandRun.raft;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Runs {@code raft check hunt} on the unsafe mutants of Raft.tla. */
@Tag("mutants") // takes a few minutes
class HuntMutantsTest {
    /** These only let an index go back, which is safe. */
    private static final Set<String> HARMLESS = Set.of("match-not-max", "commit-goes-back");

    @Test
    void walksRefuteNearlyAllAndNonePasses() throws IOException {
        Map<String, Integer> exits = new TreeMap<>();
        Path manifest = SpecFiles.extract().find("mutants.json");
        for (JsonNode mutant : new ObjectMapper().readTree(manifest.toFile()).path("mutants")) {
            String id = mutant.path("id").asString();
            if (mutant.path("module").asString().equals("MCHunt") && !HARMLESS.contains(id)) {
                Path spec = SpecFiles.extract().root();
                for (JsonNode edit : mutant.path("edits")) {
                    EditedSpecs.edit(
                            spec.resolve(edit.path("file").asString()),
                            edit.path("find").asString(),
                            edit.path("replace").asString());
                }
                exits.put(id, raft("check", "hunt", "--spec=" + spec).exit());
            }
        }
        System.out.println("exit codes: " + exits);
        assertEquals(30, exits.size());
        assertTrue(Set.of(1, 3).containsAll(exits.values()), exits.toString());
        assertTrue(Collections.frequency(exits.values(), 1) >= 28, exits.toString());
    }
}
