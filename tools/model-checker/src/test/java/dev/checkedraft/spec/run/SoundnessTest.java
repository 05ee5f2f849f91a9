package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.Models;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * The models' reductions leave no state of the servers out, and add none: on bounds small enough for it, the servers'
 * reachable states of Raft, message by message, are those of the reduced model.
 */
class SoundnessTest {
    /** The servers' states that the two models of a comparison print. */
    private record Printed(Set<String> full, Set<String> reduced) {}

    @TestFactory
    @Tag("reductions")
    Stream<DynamicTest> reductionsChangeNothing() throws IOException {
        return test(ProjectSpec.selection());
    }

    @TestFactory
    Stream<DynamicTest> reductionsChangeNothingInTheSmallestModel() throws IOException {
        return test("plain-2-1-1"::equals);
    }

    /** Runs the comparisons with these names, the long ones first. */
    private static Stream<DynamicTest> test(Predicate<String> names) throws IOException {
        List<Models.Soundness> comparisons = ProjectSpec.files().models().soundness().stream()
                .filter(comparison -> names.test(comparison.name()))
                .sorted(Comparator.comparing(Models.Soundness::build))
                .toList();
        return TlcPool.test(
                comparisons,
                Models.Soundness::name,
                comparison -> () -> new Printed(
                        printedBy(comparison.full(), comparison.build()),
                        printedBy(comparison.reduced(), comparison.build())),
                comparison -> printed -> {
                    System.out.printf(
                            "%s: %,d states of the servers%n",
                            comparison.name(), printed.full().size());
                    assertEquals(
                            Optional.empty(), anyOfFirst(printed.full(), printed.reduced()), "the reduced model lacks");
                    assertEquals(
                            Optional.empty(), anyOfFirst(printed.reduced(), printed.full()), "the reduced model adds");
                    assertEquals(comparison.servers(), printed.full().size());
                });
    }

    private static Optional<String> anyOfFirst(Set<String> first, Set<String> second) {
        return first.stream().filter(state -> !second.contains(state)).findFirst();
    }

    /** A long run gets a JVM of its own, with the optimizing compiler and two workers. */
    private static Set<String> printedBy(Models.Instance instance, boolean isShort)
            throws IOException, InterruptedException {
        Model model = Model.of(instance.module(), instance.config(), instance.with(), Model.Expectation.ok());
        Set<String> servers = new HashSet<>();
        TlcOutput.Launcher launcher = WatchedTlc.launcher(isShort ? WarmTlc::start : TlcProcess::start, (line, tlc) -> {
            if (line.contains("servers")) {
                servers.add(line);
            }
        });
        CheckOptions options = isShort
                ? ProjectSpec.options()
                : ProjectSpec.options().withWorkers(2).withTimeout(Duration.ofHours(1));
        CheckResult result = new ModelChecker(ProjectSpec.files(), options, launcher).check(model);
        System.out.printf("%s: %,d distinct states, %.1f s%n", instance.module(), result.distinct(), result.seconds());
        assertEquals(Optional.empty(), model.expect().differenceFrom(result));
        return servers;
    }
}
