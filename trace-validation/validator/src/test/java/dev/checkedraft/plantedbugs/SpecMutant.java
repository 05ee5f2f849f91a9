package dev.checkedraft.plantedbugs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.checkedraft.replay.AlteredSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A mutant of the spec, which has tests of its own in {@code spec}.
 *
 * @param property what must fail
 * @param raft the text of Raft.tla with the mutant's edits
 */
public record SpecMutant(String property, String raft) {

    /** All mutants by their ids. */
    public static Map<String, SpecMutant> all() throws IOException {
        Map<String, SpecMutant> all = new LinkedHashMap<>();
        JsonNode manifest = new JsonMapper()
                .readTree(Path.of("../spec/mutants/mutants.json").toFile());
        for (JsonNode mutant : manifest.get("mutants")) {
            String raft = AlteredSpec.original();
            for (JsonNode edit : mutant.get("edits")) {
                if (edit.get("file").textValue().equals("Raft.tla")) {
                    raft = raft.replace(
                            edit.get("find").textValue(), edit.get("replace").textValue());
                }
            }
            all.put(
                    mutant.get("id").textValue(),
                    new SpecMutant(mutant.get("property").textValue(), raft));
        }
        return all;
    }
}
