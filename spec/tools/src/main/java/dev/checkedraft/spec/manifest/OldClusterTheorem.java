package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;

/** Supports copies of the spec whose cluster theorem predates the properties of results and of the client history. */
public final class OldClusterTheorem {
    /** Why such a theorem does not imply linearizability, and what to do. */
    public static final String WEAKNESS = "this ClusterProperties.tla says nothing about results or the client history;"
            + " apply your edits to a copy of the current spec folder";

    /** The claims of the built-in plan that such a copy does not define. No other claim uses them. */
    private static final List<String> MISSING = List.of(
            "HistoryOnlyGrows",
            "InvocationsAreUnique",
            "PendingWasInvoked",
            "AnswersMatchInvocations",
            "StampsArePast",
            "IdsIncrease",
            "ResultsAreChosen",
            "ResultsAreApplied",
            "RecordsAreComplete");

    private OldClusterTheorem() {}

    /** Whether a spec folder is such a copy. */
    public static boolean isIn(Path spec) throws IOException {
        Path module = spec.resolve("ClusterProperties.tla");
        return Files.isRegularFile(module) && MISSING.stream().noneMatch(Files.readString(module)::contains);
    }

    /** If a temporary spec folder is such a copy, removes the missing claims from the built-in plan that it was given. */
    public static void adaptPlan(Path spec) throws IOException {
        if (!isIn(spec)) {
            return;
        }
        Path file = spec.resolve("proof/ClusterInduction.json");
        JsonNode plan = new ObjectMapper().readTree(file.toFile());
        for (Iterator<JsonNode> claims = plan.path("claims").iterator(); claims.hasNext(); ) {
            if (MISSING.contains(claims.next().path("name").asText())) {
                claims.remove();
            }
        }
        Files.writeString(file, plan.toPrettyString());
    }
}
