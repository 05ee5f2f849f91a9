package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckOutcome;
import dev.checkedraft.spec.result.CheckResult;
import dev.checkedraft.spec.result.Counterexample;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * Every mutant of the spec is caught by the property it names, and every control by none. The matrix is written to {@code
 * target/mutants.md}.
 */
class MutantsTest {
    private static final Path MATRIX = ProjectSpec.TARGET.resolve("mutants.md");
    private static final Map<String, String> ROWS = Collections.synchronizedMap(new TreeMap<>());

    /** The known ways to get Raft wrong that the mutants must cover. */
    private static final Set<String> KNOWN = Set.of(
            "ack-before-durable",
            "campaign-same-term",
            "commit-beyond-message",
            "commit-goes-back",
            "commit-on-refusal",
            "commit-scan-breaks",
            "commit-unbounded",
            "duplicate-votes",
            "empty-append-unchecked",
            "figure-8",
            "half-quorum",
            "leader-counted-twice",
            "leader-drops-suffix",
            "leader-kept",
            "match-is-own-log",
            "match-not-max",
            "match-on-refusal",
            "no-noop",
            "old-term-ack",
            "old-term-vote",
            "prev-term-unchecked",
            "prev-zero-blind",
            "stale-append",
            "tail-kept",
            "term-forgotten",
            "truncate-always",
            "truncate-on-refusal",
            "vote-before-durable",
            "vote-forgotten",
            "vote-ignores-last-index",
            "vote-ignores-last-term",
            "vote-not-reset",
            "vote-reset-in-term",
            "vote-stored-before-term",
            "vote-twice");

    @TestFactory
    @Tag("slow") // a run of TLC for each mutant
    Stream<DynamicTest> isCaught() throws IOException {
        return areCaught(mutant -> true);
    }

    @TestFactory
    Stream<DynamicTest> twoAreCaught() throws IOException {
        return areCaught(mutant -> Set.of("vote-twice", "ack-before-durable").contains(mutant.id()));
    }

    private static Stream<DynamicTest> areCaught(Predicate<Mutant> which) throws IOException {
        // The long runs first, lest one be left for the end alone: those that come to no violation before all states
        // are found.
        List<Mutant> mutants = Mutants.of(ProjectSpec.files()).all().stream()
                .filter(which)
                .sorted(Comparator.comparing(
                        mutant -> !mutant.control() && !mutant.module().equals("MCLiveness")))
                .toList();
        return TlcPool.test(mutants, Mutant::id, mutant -> () -> check(mutant), mutant -> result -> {
            row(mutant, result);
            assertAsExpected(mutant, result);
        });
    }

    /** The invariants of the proof fail long before harm is done. Where they are not looked at, the paper's properties fail. */
    @TestFactory
    @Tag("full") // a run of TLC for each mutant
    Stream<DynamicTest> doesHarm() throws IOException {
        return doesHarm(Mutant.Harm::build);
    }

    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> doesHarmInMinutes() throws IOException {
        return doesHarm(harm -> !harm.build());
    }

    private static Stream<DynamicTest> doesHarm(Predicate<Mutant.Harm> which) throws IOException {
        List<Mutant> harmful = Mutants.of(ProjectSpec.files()).all().stream()
                .filter(mutant -> mutant.harm() != null && which.test(mutant.harm()))
                .flatMap(mutant -> mutant.harmful().stream())
                .toList();
        assertFalse(harmful.isEmpty(), "no harm");
        return TlcPool.test(
                harmful,
                Mutant::id,
                mutant -> () -> check(mutant),
                mutant -> result -> assertAsExpected(mutant, result));
    }

    /**
     * The network of the hunt adds nothing: what catches a mutant there is a run of the mutant's own Raft.tla, message by
     * message.
     */
    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> isCaughtByARunOfItsOwn() throws IOException {
        List<Mutant> hunted = Mutants.of(ProjectSpec.files()).all().stream()
                .filter(mutant -> mutant.module().equals("MCHunt"))
                .toList();
        return TlcPool.test(hunted, Mutant::id, mutant -> () -> told(mutant), mutant -> steps -> {
            Path directory = Cleanup.temporaryDirectory("mutant");
            try {
                PlainRun.assertIsOne(steps, mutant.apply(ProjectSpec.files(), directory));
            } finally {
                Cleanup.delete(directory);
            }
        });
    }

    /** What does harm is not what the model forbids the spec itself: the same configuration holds without the change. */
    @TestFactory
    @Tag("slow")
    Stream<DynamicTest> isCaughtByWhatTheSpecItselfPasses() throws IOException {
        List<Mutant> mutants = Mutants.of(ProjectSpec.files()).all().stream()
                .flatMap(mutant -> mutant.harmful().stream())
                .toList();
        return TlcPool.test(mutants, Mutant::id, mutant -> () -> withoutTheChange(mutant), mutant -> result -> {
            System.out.printf(
                    "without mutant %s: %,d distinct states, depth %d, %.1f s%n",
                    mutant.id(), result.distinct(), result.depth(), result.seconds());
            assertEquals(Optional.empty(), mutant.unchanged().expect().differenceFrom(result));
        });
    }

    /** A configuration of the models' own is one that {@link ModelsTest} holds, in every build, for the spec itself. */
    @Test
    void sharesOnlyConfigurationsOfModelsThatHold() throws IOException {
        List<String> held = ProjectSpec.files().models().all().stream()
                .filter(model -> model.build() && !model.expect().violation())
                .filter(model -> model.with().isEmpty())
                .map(model -> model.module() + " models/" + model.config())
                .toList();
        for (Mutant mutant : Mutants.of(ProjectSpec.files()).all()) {
            if (mutant.config().startsWith("models/")) {
                assertTrue(held.contains(mutant.module() + " " + mutant.config()), mutant.id());
                assertEquals(Map.of(), mutant.constants(), mutant.id());
            }
        }
    }

    @Test
    void coversTheKnownBugs() throws IOException {
        Set<String> caught = Mutants.of(ProjectSpec.files()).all().stream()
                .filter(mutant -> !mutant.control())
                .map(Mutant::id)
                .collect(Collectors.toSet());
        List<String> missing = new ArrayList<>(KNOWN);
        missing.removeAll(caught);
        assertEquals(List.of(), missing);
    }

    /** Controls show that a change is not caught for being a change. */
    @Test
    void hasControls() throws IOException {
        assertTrue(Mutants.of(ProjectSpec.files()).all().stream()
                        .filter(Mutant::control)
                        .count()
                >= 2);
    }

    private static void assertAsExpected(Mutant mutant, CheckResult result) {
        System.out.printf("mutant %s: %s, %.1f s%n", mutant.id(), result.outcome(), result.seconds());
        assertEquals(Optional.empty(), mutant.model().expect().differenceFrom(result));
        assertTrue(mutant.control() || result.counterexample() != null, "caught without a counterexample");
    }

    private static Counterexample told(Mutant mutant) throws IOException, InterruptedException {
        Path directory = Cleanup.temporaryDirectory("mutant");
        try {
            ModelChecker checker = ProjectSpec.warmChecker(mutant.apply(ProjectSpec.files(), directory));
            CheckResult result = checker.check(mutant.model());
            return assertInstanceOf(
                    Counterexample.class,
                    checker.narrate(mutant.model(), result, progress -> {}).counterexample());
        } finally {
            Cleanup.delete(directory);
        }
    }

    private static CheckResult check(Mutant mutant) throws IOException, InterruptedException {
        Path directory = Cleanup.temporaryDirectory("mutant");
        try {
            SpecFiles files = mutant.apply(ProjectSpec.files(), directory);
            return ProjectSpec.check(files, mutant.model());
        } finally {
            Cleanup.delete(directory);
        }
    }

    private static CheckResult withoutTheChange(Mutant mutant) throws IOException, InterruptedException {
        Path directory = Cleanup.temporaryDirectory("mutant");
        try {
            return new ModelChecker(mutant.copy(ProjectSpec.files(), directory), ProjectSpec.options())
                    .check(mutant.unchanged());
        } finally {
            Cleanup.delete(directory);
        }
    }

    private static void row(Mutant mutant, CheckResult result) {
        String found = result.outcome() instanceof CheckOutcome.Violation violation ? violation.property() : "none";
        Counterexample run = result.counterexample();
        ROWS.put(
                mutant.id(),
                String.format(
                        Locale.ROOT,
                        "| %s | %s | %s | %s | %,d | %d | %s | %.1f |",
                        mutant.id(),
                        mutant.title(),
                        mutant.control() ? "none" : mutant.property(),
                        found,
                        result.distinct(),
                        result.depth(),
                        run == null ? "" : run.steps().size(),
                        result.seconds()));
    }

    @AfterAll
    static void writeTheMatrix() throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "| mutant | what is wrong | must violate | violates | distinct states | depth | run length | seconds |",
                "| --- | --- | --- | --- | --: | --: | --: | --: |"));
        lines.addAll(ROWS.values());
        lines.forEach(System.out::println);
        Files.createDirectories(ProjectSpec.TARGET);
        Files.write(MATRIX, lines);
    }
}
