package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Supports copies of the spec whose cluster theorem predates the properties of results and of the client history. */
public final class OldClusterTheorem {
    /** Why such a theorem does not imply linearizability, and what to do. */
    public static final String WEAKNESS = "this ClusterProperties.tla says nothing about results or the client history;"
            + " apply your edits to a copy of the current spec folder";

    /** The claims of the built-in plan that such a copy does not define. No other claim uses them. */
    static final List<String> MISSING = List.of(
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

    /** Whether a spec folder has the old cluster theorem. */
    public static boolean isIn(Path spec) throws IOException {
        Path module = spec.resolve("ClusterProperties.tla");
        return Files.isRegularFile(module) && MISSING.stream().noneMatch(Files.readString(module)::contains);
    }
}
