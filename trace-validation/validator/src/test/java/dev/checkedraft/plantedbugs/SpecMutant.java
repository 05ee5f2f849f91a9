package dev.checkedraft.plantedbugs;

import dev.checkedraft.replay.AlteredSpec;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A mutant of the spec, which has tests of its own in {@code spec}.
 *
 * @param property what must fail
 * @param raft the text of Raft.tla with the mutant's edits
 */
public record SpecMutant(String property, String raft) {

    /** All mutants by their ids. */
    public static Map<String, SpecMutant> all() {
        Map<String, SpecMutant> all = new LinkedHashMap<>();
        JsonNode manifest = new JsonMapper()
                .readTree(Path.of("../spec/mutants/mutants.json").toFile());
        for (JsonNode mutant : manifest.get("mutants")) {
            String raft = AlteredSpec.original();
            for (JsonNode edit : mutant.get("edits")) {
                if (edit.get("file").stringValue().equals("Raft.tla")) {
                    raft = raft.replace(
                            edit.get("find").stringValue(), edit.get("replace").stringValue());
                }
            }
            all.put(
                    mutant.get("id").stringValue(),
                    new SpecMutant(mutant.get("property").stringValue(), raft));
        }
        return all;
    }
}
