package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutant.Edit;
import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.smt.UntranslatableException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** No mutant that breaks safety is proved, and none of the edits that were written to deceive the other prover. */
@Tag("lean-mutants") // needs Lean, for about half a minute each
class LeanMutantsTest {
    private static final Set<String> PRINTED = Set.of("Raft.tla", "RaftMembership.tla");

    /** The models of the mutants that only stop progress. */
    private static final Set<String> OF_PROGRESS = Set.of("MCLiveness");

    /** Shared, so that Lean compiles only what a mutant changes. */
    @TempDir
    private static Path project;

    @ParameterizedTest
    @MethodSource("unsafe")
    void isNotProved(List<Edit> edits, @TempDir Path directory) throws Exception {
        EditedSpec spec = EditedSpec.in(directory);
        for (Edit edit : edits) {
            spec.replace(edit.file(), edit.find(), edit.replace());
        }
        LeanProject lean;
        try {
            lean = spec.project(project);
        } catch (UntranslatableException refused) {
            return;
        } catch (IOException e) {
            // A new variable of one module is unknown to a module that has an instance of it.
            assertTrue(e.getMessage().contains("Substitution missing for symbol"), e.getMessage());
            return;
        }
        // The rest of the proof depends on these modules, and takes as long again.
        LeanProject.Run run = lean.run("lake", "build", "Proof.OfRaft", "Proof.OfMembership");
        assertFalse(run.succeeded());
        assertTrue(run.output().matches("(?s).*error: (Proof|Printed)/\\w+\\.lean:\\d+.*"), run.output());
    }

    static List<Named<List<Edit>>> unsafe() throws IOException {
        List<Named<List<Edit>>> all = new ArrayList<>();
        for (String manifest : List.of("mutants.json", "members.json")) {
            for (Mutant mutant : Mutants.of(SpecFiles.in(Path.of("")), manifest).all()) {
                if (!mutant.control() && !OF_PROGRESS.contains(mutant.module())) {
                    all.add(Named.of(mutant.id(), mutant.edits()));
                }
            }
        }
        ObjectMapper json = new ObjectMapper();
        for (JsonNode one : json.readTree(EditedSpec.resource("/dev/checkedraft/spec/proof/unsafe-edits.json"))
                .get("edits")) {
            List<Edit> edits = List.of(json.treeToValue(one.get("edits"), Edit[].class));
            if (edits.stream().anyMatch(edit -> PRINTED.contains(edit.file()))) {
                all.add(Named.of(one.get("id").asText(), edits));
            }
        }
        return all;
    }
}
