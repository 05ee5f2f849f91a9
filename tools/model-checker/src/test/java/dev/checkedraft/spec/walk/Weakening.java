package dev.checkedraft.spec.walk;

import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A line of cluster-weakenings.txt: an edit after which the proof of a claim fails, for an action or in one state. */
record Weakening(String name, String module, String right, String wrong, String claim, String action) {
    static List<Weakening> all() throws IOException {
        return Files.readAllLines(
                        Path.of("../prover/src/test/resources/dev/checkedraft/spec/proof/cluster-weakenings.txt"))
                .stream()
                .filter(line -> !line.startsWith("#"))
                .map(line -> line.split("\\s*;\\s*", -1))
                .map(row -> new Weakening(row[0], row[1], row[2], row[3], row[4], row[5]))
                .toList();
    }

    /** Loads a copy of the specs with this edit. */
    ClusterCheck load() throws IOException {
        SpecFiles spec = SpecCopy.ORIGINAL.copy();
        Path file = spec.root().resolve(module + ".tla");
        Files.writeString(file, Files.readString(file).replace(right, wrong));
        return new ClusterCheck(spec, List.of(claim));
    }
}
