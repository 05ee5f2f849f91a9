package dev.checkedraft.spec.invariant;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ProvedClusterTest {
    private static final SpecFiles SPEC = SpecCopy.ORIGINAL;

    @Test
    void theChecksumIsOfTheCurrentSpec() throws Exception {
        if (!ProvedCluster.isIn(SPEC.root())) {
            assertTrue(
                    Boolean.getBoolean("raft.rewrite"),
                    "the cluster spec or its proof has changed: prove it with -Draft.rewrite=true -Dtest=ProvedClusterTest");
            assertNull(FormulaProof.gapInBase(Formulas.parse(SPEC, "EXTENDS Cluster A == TRUE", "formula", false)));
            Files.writeString(
                    Path.of("tools/src/main/resources/dev/checkedraft/spec/invariant", ProvedCluster.RESOURCE),
                    ProvedCluster.checksum(SPEC.root()) + "\n");
        }
    }

    @Test
    void anEditOfAnyFileThatTheLemmasDependOnIsNoticed() throws IOException {
        Path copy = SPEC.copy().root();
        Set<String> checksums = new HashSet<>(Set.of(ProvedCluster.checksum(copy)));
        for (String file : List.of(
                "Cluster.tla",
                "Guard.tla",
                "Reads.tla",
                "AnyRaft.tla",
                "Raft.tla",
                "RaftMembership.tla",
                "CoreResults.tla",
                "ClusterFacts.tla",
                "proof/ClusterFactsInduction.json",
                "proof/PositionsInduction.json")) {
            Files.writeString(copy.resolve(file), Files.readString(copy.resolve(file)) + "\n");
            assertTrue(checksums.add(ProvedCluster.checksum(copy)), file);
        }
        assertFalse(ProvedCluster.isIn(copy));
    }
}
