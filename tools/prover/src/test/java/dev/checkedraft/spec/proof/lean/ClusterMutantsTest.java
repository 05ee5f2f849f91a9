package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lean proves no cluster that returns wrong results or falsifies its history, and accepts no theorem that would allow one. */
@Tag("lean-mutants") // needs Lean, for about a minute each
class ClusterMutantsTest {
    /** Shared, so that Lean compiles only what a mutant changes. */
    @TempDir
    private static Path project;

    /** Otherwise all cases would pass with a broken proof. */
    @BeforeAll
    static void theLemmasHoldOfTheUneditedSpec(@TempDir Path directory) throws Exception {
        LeanProject.Run run = EditedSpec.in(directory)
                .project(SpecClaim.CLUSTER, project)
                .run("lake", "build", "ClusterProof.Actions.Clients", "ClusterProof.Linearization.History");
        assertTrue(run.succeeded(), run.output());
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        answers a read before catching up ; Cluster ; applied[i] /\\ AnswerFrom(i, r.id ; Len(chosen) /\\ AnswerFrom(i, r.id ; Actions/Clients
        postdates an answer ; Cluster ; server, invoked |-> invoked ; server, invoked |-> invoked + 1 ; Actions/Clients
        forgets answers     ; Cluster ; answers' = answers \\cup    ; answers' =                      ; Actions/Clients
        allows postdating   ; ClusterProperties ; a.invoked <= invoked ; a.invoked <= invoked + 1     ; Linearization/Places
        """)
    void isNotProved(String what, String module, String right, String wrong, String proof, @TempDir Path directory)
            throws Exception {
        LeanProject.Run run = EditedSpec.in(directory)
                .replace(module + ".tla", right, wrong)
                .project(SpecClaim.CLUSTER, project)
                .run("lake", "build", "ClusterProof." + proof.replace('/', '.'));
        assertFalse(run.succeeded(), what);
        assertTrue(run.output().contains("error: ClusterProof/" + proof + ".lean:"), run.output());
    }
}
