package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.proof.code.EditedCore.Edit;
import dev.checkedraft.spec.proof.code.EditedCore.Outcome;
import dev.checkedraft.spec.proof.code.EditedCore.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No wrong core is proved, and harmless changes are proved with the same RaftCode.tla and the same plan. */
class EditedCoresTest {
    private static final Path EDITS = Path.of("src/test/resources/dev/checkedraft/spec/proof/code/edited-cores.json");
    private static final Path PLANTED = Path.of("../cli/src/test/resources");

    /** The planted bugs that are proved: two choose timeouts badly, one backs off slowly, and one repeats an entry. */
    private static final Set<String> OUTSIDE =
            Set.of("timeouts-all-equal", "timeout-constant", "back-off-by-heartbeats", "last-sent-again");

    /** @param callsOfPlantedBugs for some calls, bugs that they have */
    record Cores(List<EditedCore> cores, Map<String, List<String>> callsOfPlantedBugs) {}

    record Bugs(List<Bug> bugs) {}

    record Bug(String id, String what, String breaks, List<Edit> edits) {}

    static List<EditedCore> edited() throws IOException {
        return JsonFile.read(EDITS, Cores.class).cores().stream()
                .filter(core -> core.what().matches(System.getProperty("raft.cores", ".*")))
                .toList();
    }

    /** The bugs with which the other checks are tested, as far as they are in the core. */
    static List<EditedCore> planted() throws IOException {
        Map<String, List<String>> bugsOfCalls =
                JsonFile.read(EDITS, Cores.class).callsOfPlantedBugs();
        List<EditedCore> all = new ArrayList<>();
        try (Stream<Path> files = Files.list(PLANTED)) {
            for (Path file : files.sorted().toList()) {
                if (file.getFileName().toString().matches("bugs.*\\.json")) {
                    JsonFile.read(file, Bugs.class).bugs().stream()
                            .filter(bug ->
                                    !OUTSIDE.contains(bug.id) && bug.id.matches(System.getProperty("raft.cores", ".*")))
                            .filter(bug -> bug.edits.stream()
                                    .noneMatch(edit -> edit.file().contains("/")))
                            .forEach(bug -> all.add(new EditedCore(
                                    bug.id,
                                    Outcome.UNPROVED,
                                    bugsOfCalls.keySet().stream()
                                            .filter(call ->
                                                    bugsOfCalls.get(call).contains(bug.id))
                                            .toList(),
                                    bug.edits)));
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("edited")
    @Tag("code") // a proof for each
    void editHasItsOutcome(EditedCore core, @TempDir Path directory) throws IOException {
        check(core, directory);
    }

    @ParameterizedTest
    @MethodSource("planted")
    @Tag("code") // a proof for each
    void plantedBugIsNotProved(EditedCore core, @TempDir Path directory) throws IOException {
        check(core, directory);
    }

    private static void check(EditedCore core, Path directory) throws IOException {
        Result result = core.prove(directory);
        System.out.println(core + ": " + result.outcome() + " " + result.why());
        if (core.expect() == Outcome.UNPROVED) {
            assertNotEquals(Outcome.PROVED, result.outcome(), core.what());
        } else {
            assertEquals(core.expect(), result.outcome(), core + ": " + result.why());
        }
        if (result.outcome() == Outcome.REFUSED) {
            String located = "(\\w+\\.java:\\d+|[\\w.<>]+\\(.*\\)|proof/RaftCode.json|Node in RaftCode.tla).*";
            result.why().lines().forEach(reason -> assertTrue(reason.matches(located), reason));
        }
    }
}
