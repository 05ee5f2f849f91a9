package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/** Adapts the current proofs, in a temporary spec folder, to modules from an earlier version. */
public final class EarlierModules {
    private static final String MESSAGES = "WellTypedMessages";
    private static final String FOUR_TYPES =
            "(RequestVotes \\cup RequestVoteResponses \\cup AppendEntriesMessages \\cup AppendEntriesResponses)";

    /** A lemma and its assumption, which earlier modules lack. No other claim uses them, so they can be removed from a plan. */
    private static final List<String> VOTER_SETS = List.of("VoterSetsAreNotEmpty", "EmptySetIsUnique");

    private EarlierModules() {}

    /** Spells out the message types in the proof, if Raft.tla does not define their union. */
    public static void adaptMessageTypes(Path spec) throws IOException {
        Path proof = spec.resolve("RaftInduction.tla");
        if (lacks(spec.resolve("Raft.tla"), MESSAGES) && Files.isRegularFile(proof)) {
            String text = Files.readString(proof);
            // The copy may be read-only.
            Files.delete(proof);
            Files.writeString(proof, text.replace("\\subseteq " + MESSAGES, "\\subseteq " + FOUR_TYPES));
        }
    }

    /** Removes the claims that the modules do not define from the built-in plans. */
    public static void adaptPlans(Path spec) throws IOException {
        if (OldClusterTheorem.isIn(spec)) {
            remove(OldClusterTheorem.MISSING, spec.resolve("proof/ClusterInduction.json"));
        }
        if (lacks(spec.resolve("ClusterFacts.tla"), VOTER_SETS.get(0))) {
            remove(VOTER_SETS, spec.resolve("proof/ClusterFactsInduction.json"));
        }
        if (lacks(spec.resolve("RaftMembershipFactsInduction.tla"), VOTER_SETS.get(0))) {
            remove(VOTER_SETS, spec.resolve("proof/RaftMembershipFactsInduction.json"));
        }
    }

    private static boolean lacks(Path module, String name) throws IOException {
        return Files.isRegularFile(module) && !Files.readString(module).contains(name);
    }

    private static void remove(List<String> names, Path file) throws IOException {
        JsonNode plan = new ObjectMapper().readTree(file.toFile());
        for (String key : List.of("assumptions", "offered", "claims")) {
            for (Iterator<JsonNode> entries = plan.path(key).iterator(); entries.hasNext(); ) {
                JsonNode entry = entries.next();
                if (names.contains((entry.isObject() ? entry.path("name") : entry).asText())) {
                    entries.remove();
                }
            }
        }
        Files.writeString(file, plan.toPrettyString());
    }
}
