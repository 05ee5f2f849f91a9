package dev.checkedraft.spec.manifest;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** A manifest of mutants, in its order. */
public record Mutants(@JsonProperty("mutants") List<Mutant> all) {

    /** Those of {@code mutants/mutants.json}. */
    public static Mutants of(SpecFiles spec) throws IOException {
        return of(spec, "mutants.json");
    }

    /** Those of a manifest under {@code mutants}. */
    public static Mutants of(SpecFiles spec, String manifest) throws IOException {
        Mutants mutants = JsonFile.read(spec.root().resolve("mutants").resolve(manifest), Mutants.class);
        Set<String> ids = new HashSet<>();
        for (Mutant mutant : mutants.all) {
            if (!ids.add(mutant.id())) {
                throw new IOException(manifest + ": two mutants are called " + mutant.id());
            }
        }
        return mutants;
    }

    /** The mutants of all manifests. */
    public static Mutants ofAllManifests(SpecFiles spec) throws IOException {
        List<Mutant> all = new ArrayList<>();
        for (Path manifest : manifests(spec)) {
            all.addAll(of(spec, manifest.getFileName().toString()).all());
        }
        return new Mutants(all);
    }

    static List<Path> manifests(SpecFiles spec) throws IOException {
        try (Stream<Path> files = Files.list(spec.root().resolve("mutants"))) {
            return files.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
        }
    }

    public Mutant find(String id) {
        return all.stream().filter(mutant -> mutant.id().equals(id)).findFirst().orElseThrow();
    }
}
