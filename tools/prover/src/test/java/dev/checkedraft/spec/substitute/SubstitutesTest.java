package dev.checkedraft.spec.substitute;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.proof.invariant.FormulaProof;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Checks that every substitute is valid for the spec in this checkout. */
class SubstitutesTest {

    private static final Path FOLDER = Path.of("../model-checker/src/main/resources/dev/checkedraft/spec/substitute");
    private static final String PROOF = "-proof";
    private static final boolean REWRITES = Boolean.getBoolean("raft.rewrite");

    private static final SpecText SPEC = Fingerprints.specOf(Path.of("../.."));

    @Test
    void everySubstituteWasCheckedAgainstThisSpec() throws IOException, InterruptedException {
        List<String> unchecked = new ArrayList<>();
        for (Substitute substitute : Substitute.all()) {
            String fingerprint = Fingerprints.of(SPEC, substitute);
            if (substitute.valid().contains(fingerprint)) {
                continue;
            }
            if (REWRITES && substitute.name().endsWith(PROOF)) {
                proveAndRecord(substitute, fingerprint);
            } else {
                unchecked.add("[" + substitute.name() + "] " + fingerprint + ", after: " + substitute.check());
            }
        }
        assertTrue(
                unchecked.isEmpty(),
                "the spec has changed: run each check, then enter the fingerprint in " + Substitute.FILE + "\n"
                        + String.join("\n", unchecked));

        Path file = FOLDER.resolve(ShippedFingerprint.FILE);
        String current = Fingerprints.shipped(SPEC);
        if (REWRITES) {
            Files.writeString(file, current);
        }
        assertTrue(
                Files.readString(file).equals(current),
                file + " is out of date: regenerate it with -Draft.rewrite=true -Dtest=SubstitutesTest");
    }

    @Test
    void everyTopLevelModuleIsRecordedAsReleased() throws IOException {
        Released released = new Released();
        try (Stream<Path> files = Files.list(Path.of("../../spec"))) {
            files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.endsWith(".tla"))
                    .forEach(name -> released.add(SPEC, name.replace(".tla", "")));
        }
        Path file = FOLDER.resolve(Edits.FILE);
        if (REWRITES) {
            Files.writeString(file, released.text());
        }
        assertTrue(
                Files.readString(file).equals(released.text()),
                file + " is out of date: extend it with -Draft.rewrite=true -Dtest=SubstitutesTest");
    }

    private static void proveAndRecord(Substitute proof, String fingerprint) throws IOException, InterruptedException {
        String module = proof.name().replace(PROOF, "");
        SpecFiles files = SpecFiles.in(Path.of("../../spec")).copy();
        Formulas formulas = Formulas.parse(files, "EXTENDS " + module + " A == TRUE", "formula", false);
        for (int retry = 0; retry <= FormulaProof.retries(formulas); retry++) {
            assertNull(FormulaProof.gapInBase(formulas, retry));
        }
        Path file = FOLDER.resolve(Substitute.FILE);
        Files.writeString(file, Files.readString(file).replace(proof.valid().get(0), fingerprint));
    }

    @Test
    void everyListedDefinitionExists() {
        for (Substitute substitute : Substitute.all()) {
            assertFalse(substitute.check().isEmpty(), substitute.name());
            substitute.models().forEach(model -> assertNotEquals("", SPEC.read(model + ".tla"), model));
            Stream.concat(substitute.replaces().stream(), substitute.evaluates().stream())
                    .filter(name -> !name.matches("actions|.*!(\\*|VARIABLES|CONSTANTS|ASSUME|THEOREM)"))
                    // These are listed so that adding them is noticed.
                    .filter(name -> !name.matches("ClusterId!(Next|Spec)"))
                    .forEach(name -> assertTrue(exists(name), name));
        }
    }

    private static boolean exists(String name) {
        return Substitute.isFile(name)
                ? !SPEC.read(name).isEmpty()
                : SPEC.module(Substitute.module(name))
                                .getOpDef(name.substring(name.indexOf('!') + 1).replace("/Send", ""))
                        != null;
    }

    @ParameterizedTest
    @ValueSource(strings = {"Raft", "RaftMembership", "Cluster"})
    void aProofCoversEveryPlanThatItBuildsOn(String module) {
        Set<String> covered =
                Fingerprint.parts(SPEC, Substitute.named(module + PROOF)).keySet();
        Deque<String> plans = new ArrayDeque<>(List.of(module + "FactsInduction"));
        while (!plans.isEmpty()) {
            String file = plans.remove() + ".json";
            JsonNode plan = new ObjectMapper().readTree(SPEC.read(file));
            assertTrue(covered.containsAll(List.of(file, plan.path("module").asString() + ".tla")), file);
            plan.path("inherits").forEach(base -> plans.add(base.path("plan").asString()));
        }
    }
}
