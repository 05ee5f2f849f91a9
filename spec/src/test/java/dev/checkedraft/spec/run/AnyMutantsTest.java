package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutants;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * AnyRaft permits no step more than is safe: each of its permissions, widened by one step, is caught. And none less than
 * Raft takes: narrowed, it is caught by the refinement.
 */
class AnyMutantsTest {
    private static final String BRIEF = "any.json";
    private static final String LONG = "any-slow.json";

    /** Their quorums are none that AnyRaft takes. */
    private static final Set<String> NOT_MEETING = Set.of("any-elections-do-not-meet", "any-commit-does-not-meet");

    @TestFactory
    @Tag("slow") // a run of TLC for each mutant
    Stream<DynamicTest> isCaught() throws IOException {
        return areCaught(BRIEF);
    }

    /** The mutants that take minutes each. */
    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> isCaughtInMinutes() throws IOException {
        return areCaught(LONG);
    }

    /** What catches a mutant is not what the model forbids AnyRaft itself. */
    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> isCaughtByWhatTheSpecItselfPasses() throws IOException {
        List<Mutant> mutants = all().stream()
                .filter(mutant -> !mutant.control() && !mutant.config().startsWith("models/"))
                .toList();
        return TlcPool.test(
                mutants, Mutant::id, mutant -> () -> MutantRuns.withoutTheChange(mutant), mutant -> result -> {
                    System.out.printf("without mutant %s: %,d distinct states%n", mutant.id(), result.distinct());
                    Optional<String> difference = mutant.unchanged().expect().differenceFrom(result);
                    if (NOT_MEETING.contains(mutant.id())) {
                        assertTrue(difference.orElse("nothing").contains("Assumption"), difference.toString());
                    } else {
                        assertEquals(Optional.empty(), difference);
                    }
                });
    }

    /** A configuration of the models' own is one that {@link ModelsTest} holds for the spec itself. */
    @Test
    void sharesOnlyConfigurationsOfModelsThatHold() throws IOException {
        List<String> held = ProjectSpec.files().models().all().stream()
                .filter(model ->
                        model.expect().distinct() > 0 && !model.expect().violation())
                .filter(model -> model.with().isEmpty())
                .map(model -> model.module() + " models/" + model.config())
                .toList();
        for (Mutant mutant : all()) {
            if (mutant.config().startsWith("models/")) {
                assertTrue(held.contains(mutant.module() + " " + mutant.config()), mutant.id());
                assertEquals(Map.of(), mutant.constants(), mutant.id());
            }
        }
    }

    @Test
    void areAllOfAnyRaft() throws IOException {
        List<Mutant> mutants = all();
        for (Mutant mutant : mutants) {
            assertTrue(mutant.edits().stream().allMatch(edit -> edit.file().equals("AnyRaft.tla")), mutant.id());
        }
        assertEquals(mutants.size(), mutants.stream().map(Mutant::id).distinct().count());
        assertTrue(mutants.stream().filter(Mutant::control).count() >= 2);
    }

    private static List<Mutant> all() throws IOException {
        List<Mutant> mutants =
                new ArrayList<>(Mutants.of(ProjectSpec.files(), BRIEF).all());
        mutants.addAll(Mutants.of(ProjectSpec.files(), LONG).all());
        return mutants;
    }

    private static Stream<DynamicTest> areCaught(String manifest) throws IOException {
        return MutantRuns.areCaught(Mutants.of(ProjectSpec.files(), manifest).all());
    }
}
