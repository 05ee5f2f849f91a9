package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the cluster's claim demands, and which specs it rejects. None of this runs Lean. */
class ClusterClaimTest {
    @TempDir
    private Path directory;

    private EditedSpec spec;

    @BeforeEach
    void copy() throws IOException {
        spec = EditedSpec.in(directory.resolve("spec"));
    }

    @Test
    void aStrongerHypothesisDoesNotWeakenTheClaimOfLinearizability() throws IOException {
        spec.replace("ClusterProperties.tla", "Linearizability == Spec", "Linearizability == Spec /\\ [](reads = {})");
        assertTrue(print().endsWith("→\n    Cluster!Spec β →\n    Linearizable (clientHistory β)\n"));
    }

    @ParameterizedTest
    @Tag("lean") // parses the cluster for each case
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        Cluster.tla ; ElectionQuorum : n \\in n..n ; ElectionQuorum : TRUE ; lacks ASSUME \\A n \\in DOMAIN ElectionQuorum
        Cluster.tla ; CommitQuorum : n \\in n..n   ; CommitQuorum : TRUE   ; lacks ASSUME \\A n \\in DOMAIN CommitQuorum
        Cluster.tla ; messages <- held ; messages <- held \\cup {}     ; gives held no value
        Cluster.tla ; role'[i] = Raft!Leader} ; Leads(i)'}             ; a prime or UNCHANGED
        Cluster.tla ; earlier' = Set(earlier, i, Time(i)) ; \\E j \\in {i} : earlier' = Set(earlier, i, Time(j)') ; gives earlier no value
        ClusterProperties.tla ; Leads(i)' ; (LET j == i IN Leads(j)')  ; a prime or UNCHANGED
        ClusterProperties.tla ; Leads(i)' ; (LET L(j) == Leads(j) IN L(i)') ; a prime or UNCHANGED
        ClusterProperties.tla ; Leads(i)' ; Leads(votedFor[i])'        ; a prime or UNCHANGED
        ClusterProperties.tla ; THEOREM Linearizability == ; Other ==  ; expected a THEOREM named Linearizability
        Guard.tla ; EXTENDS Reads ; EXTENDS Reads THEOREM FALSE        ; Guard.tla
        lean/ClusterProof/types.txt ; reads pending : ; reads pending spare : ; remove [spare]
        """)
    void rejects(String file, String find, String replacement, String reason) throws IOException {
        spec.replace(file, find, replacement);
        String message = assertThrows(Exception.class, this::print).getMessage();
        assertTrue(message.contains(reason), message);
    }

    private String print() throws IOException {
        return SpecClaim.CLUSTER
                .state(spec.root(), spec.root().resolve("lean"))
                .printed()
                .get("Printed/Spec.lean");
    }
}
