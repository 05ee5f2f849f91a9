package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.ModelConfig;
import dev.checkedraft.spec.result.Counterexample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Every model gives exactly what the manifest says: the result, the distinct states and the depth. A witness of Raft is
 * moreover a run of Raft.tla, message by message, once the steps are put in that the models' network leaves out.
 */
class ModelsTest {
    /** The witnesses that the tests have found, as runs for a reader. */
    private static final Path WITNESSES = ProjectSpec.TARGET.resolve("witnesses");

    @TestFactory
    Stream<DynamicTest> smallestModelGivesWhatTheManifestSays() throws IOException {
        return test(List.of(ProjectSpec.files().models().find("smoke").orElseThrow()));
    }

    /** Runs every model of the manifest, the largest first, so that both processors are busy until the end. */
    @TestFactory
    @Tag("models")
    Stream<DynamicTest> givesWhatTheManifestSays() throws IOException {
        Predicate<String> selection = ProjectSpec.selection();
        return test(ProjectSpec.files().models().all().stream()
                .filter(model -> selection.test(model.name()))
                .map(model -> isTooLargeToExhaust(model) ? withRandomRuns(model) : model)
                .sorted(Comparator.comparingLong(model -> -model.expect().distinct()))
                .toList());
    }

    private static boolean isTooLargeToExhaust(Model model) {
        return model.mode() == Model.Mode.CHECK && model.expect().equals(Model.Expectation.ok());
    }

    private static Model withRandomRuns(Model model) {
        List<String> arguments = List.of("-simulate", "num=100", "-depth", "100", "-seed", "1");
        return new Model(
                model.name(),
                model.module(),
                model.config(),
                model.with(),
                Model.Mode.SIMULATE,
                model.kind(),
                model.about(),
                model.reason(),
                true,
                model.expect(),
                arguments,
                "");
    }

    /** A claim that was never tried is worth nothing: each kind of model is there, and each file is of some use. */
    @Test
    void coversWhatIsClaimed() throws IOException {
        List<Model> models = ProjectSpec.files().models().all();
        Set<Model.Kind> built = models.stream()
                .filter(Model::build)
                .map(Model::kind)
                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Model.Kind.class)));
        assertTrue(built.containsAll(EnumSet.of(Model.Kind.SAFETY, Model.Kind.LIVENESS, Model.Kind.WITNESS)));
        for (Model model : models) {
            boolean isCounted = model.expect().violation() || model.expect().distinct() > 0;
            assertTrue(isCounted || !model.build(), model.name() + " is called short, but has no count");
            assertNotNull(ProjectSpec.files().find(model.module() + ".tla"));
            assertNotNull(ModelConfig.of(model, ProjectSpec.files()));
        }
    }

    private static Stream<DynamicTest> test(List<Model> models) {
        return TlcPool.test(models, Model::name, model -> () -> ProjectSpec.check(model), model -> result -> {
            boolean isRandom = model.mode() == Model.Mode.SIMULATE;
            System.out.printf(
                    "%s: %s, %.1f s%n",
                    model.name(),
                    isRandom
                            ? String.format("%,d states in random runs", result.generated())
                            : String.format("%,d distinct states, depth %d", result.distinct(), result.depth()),
                    result.seconds());
            assertEquals(Optional.empty(), model.expect().differenceFrom(result));
            assertTrue(!isRandom || result.generated() >= 1_000, "the random runs end too early");
            if (model.kind() == Model.Kind.WITNESS) {
                Counterexample run = assertInstanceOf(Counterexample.class, result.counterexample());
                keep(model, run);
                if (model.module().startsWith("MCMembership")) {
                    PlainRun.assertIsOneOfMembership(run, model);
                } else if (!model.module()
                        .matches("MC(Any.*|ClusterId|Forwarding|Messages|LateVote|Progress|Rejoin|SendingEarly)")) {
                    PlainRun.assertIsOne(run);
                }
            }
        });
    }

    private static void keep(Model model, Counterexample run) throws IOException {
        Files.createDirectories(WITNESSES);
        Files.writeString(WITNESSES.resolve(model.name() + ".txt"), model.about() + "\n\n" + run.format());
    }
}
