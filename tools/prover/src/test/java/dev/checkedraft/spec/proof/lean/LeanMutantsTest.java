package dev.checkedraft.spec.proof.lean;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutant.Edit;
import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecCopy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;

/**
 * No mutant that breaks safety is proved, and none of the edits that were written to deceive the other prover. Each must make a
 * lemma fail that holds of the unedited spec, unless it is listed here with the reason why it does not get that far.
 */
@Tag("lean-mutants") // needs Lean, for about 20 seconds each
class LeanMutantsTest {
    /** By printed module, the part of the proof that reads its actions. The rest depends on these, and takes as long again. */
    private static final Map<String, String> PROOFS =
            Map.of("Raft.tla", "Proof.OfRaft", "RaftMembership.tla", "Proof.OfMembership");

    /** The models of the mutants that only stop progress. */
    private static final Set<String> OF_PROGRESS = Set.of("MCLiveness");

    /** Says the same in words that Lean supports, so that the bug reaches the proof. */
    private static final Map<String, String> REWORDED = Map.of(
            "crash \\in BOOLEAN :", "coin \\in 0..1 : LET crash == coin = 1 IN",
            "UNION config", "{j \\in Server : \\E side \\in config : j \\in side}",
            "Cardinality(Config(log[i])) = 2", "(\\E a, b \\in Config(log[i]) : a # b /\\ Config(log[i]) = {a, b})",
            "[m.entries[k] EXCEPT !.term = term]", "[term |-> term, value |-> m.entries[k].value]");

    /** What the printer says of the edits that it refuses. */
    private static final Map<String, String> REFUSED = Map.of(
            "members-old-majority", "SelectSeq",
            "members-truncated-stays", "Substitution missing for symbol inUse",
            "leader-trusts-voters", "neither Server nor 1..n",
            "restart-loses-first-entry", "neither Server nor 1..n",
            "restart-without-vote", "neither Server nor 1..n",
            "terms-wrap-later", "NumeralNode",
            "majority-of-pairs", "$CartesianProd");

    /** The edits for which Lean finds no types. */
    private static final Set<String> UNTYPED = Set.of("duplicate-votes", "network-changes-terms");

    /** Shared, so that Lean compiles only what a mutant changes. */
    @TempDir
    private static Path project;

    /** Otherwise all cases would pass with a broken proof, or a broken Lean. */
    @BeforeAll
    static void theLemmasHoldOfTheUneditedSpec(@TempDir Path directory) throws Exception {
        LeanProject lean = EditedSpec.in(directory).project(project);
        for (String proof : PROOFS.values()) {
            LeanProject.Run run = lean.run("lake", "build", proof);
            assertTrue(run.succeeded(), run.output());
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("unsafe")
    void isNotProved(String id, List<Edit> edits, @TempDir Path directory) throws Exception {
        EditedSpec spec = EditedSpec.in(directory);
        for (Edit edit : edits) {
            spec.replace(edit.file(), edit.find(), reworded(edit.replace()));
        }
        if (REFUSED.containsKey(id)) {
            String refusal = assertThrows(Exception.class, spec::print).getMessage();
            assertTrue(refusal.contains(REFUSED.get(id)), refusal);
            return;
        }
        LeanProject.Run run =
                spec.project(project).run("lake", "build", proof(edits).orElseThrow());
        assertFalse(run.succeeded(), "the lemmas on the actions hold");
        String place = UNTYPED.contains(id) ? "Printed/Spec" : "Proof/\\w+";
        assertTrue(run.output().matches("(?s).*error: " + place + "\\.lean:\\d+.*"), run.output());
    }

    private static String reworded(String text) {
        String result = text;
        for (Map.Entry<String, String> words : REWORDED.entrySet()) {
            result = result.replace(words.getKey(), words.getValue());
        }
        return result;
    }

    /** The part of the proof that the edits concern, if they change a printed module. */
    private static Optional<String> proof(List<Edit> edits) {
        return edits.stream()
                .map(Edit::file)
                .filter(PROOFS::containsKey)
                .map(PROOFS::get)
                .findFirst();
    }

    static List<Arguments> unsafe() throws IOException {
        List<Arguments> all = new ArrayList<>();
        for (String manifest : List.of("mutants.json", "members.json")) {
            for (Mutant mutant : Mutants.of(SpecCopy.ORIGINAL, manifest).all()) {
                if (!mutant.control() && !OF_PROGRESS.contains(mutant.module())) {
                    all.add(Arguments.of(mutant.id(), mutant.edits()));
                }
            }
        }
        ObjectMapper json = JsonMapper.builder()
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .build();
        for (JsonNode one : json.readTree(EditedSpec.resource("/dev/checkedraft/spec/proof/unsafe-edits.json"))
                .get("edits")) {
            List<Edit> edits = List.of(json.treeToValue(one.get("edits"), Edit[].class));
            if (proof(edits).isPresent()) {
                all.add(Arguments.of(one.get("id").asString(), edits));
            }
        }
        return all;
    }
}
