package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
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
import java.util.HashSet;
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

    /** These mutants have quorums that AnyRaft's assumptions exclude, so the unchanged spec refuses their bounds. */
    private static final Set<String> NOT_MEETING = Set.of("any-elections-do-not-meet", "any-commit-does-not-meet");

    @TestFactory
    @Tag("mutants")
    Stream<DynamicTest> isCaught() throws IOException {
        return areCaught(selected());
    }

    @TestFactory
    Stream<DynamicTest> twoAreCaught() throws IOException {
        Mutants mutants = Mutants.of(ProjectSpec.files());
        return areCaught(List.of(mutants.find("vote-twice"), mutants.find("ack-before-durable")));
    }

    private static List<Mutant> all() throws IOException {
        return Mutants.ofAllManifests(ProjectSpec.files()).all();
    }

    private static List<Mutant> selected() throws IOException {
        Predicate<String> selection = ProjectSpec.selection();
        return all().stream().filter(mutant -> selection.test(mutant.id())).toList();
    }

    private static Stream<DynamicTest> areCaught(List<Mutant> unsorted) {
        // The long runs first, lest one be left for the end alone: those that come to no violation before all states
        // are found.
        List<Mutant> mutants = unsorted.stream()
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
    @Tag("mutants")
    Stream<DynamicTest> doesHarm() throws IOException {
        List<Mutant> harmful = selected().stream()
                .filter(mutant -> mutant.harm() != null)
                .sorted(Comparator.comparing(mutant -> mutant.harm().build()))
                .flatMap(mutant -> mutant.harmful().stream())
                .toList();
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
    @Tag("mutants")
    Stream<DynamicTest> isCaughtByARunOfItsOwn() throws IOException {
        List<Mutant> hunted = selected().stream()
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

    /**
     * A mutant is caught because of its change: the unchanged spec holds with the same configuration. Mutants with the same
     * configuration share one run. MCMembershipStart, with four servers, has too many states.
     */
    @TestFactory
    @Tag("unmutated")
    Stream<DynamicTest> unchangedSpecHoldsWithItsConfiguration() throws IOException {
        Set<List<Object>> configurations = new HashSet<>();
        List<Mutant> mutants = selected().stream()
                .flatMap(mutant -> Stream.concat(Stream.of(mutant), mutant.harmful().stream()))
                .filter(mutant -> !mutant.control() && !mutant.config().startsWith("models/"))
                .filter(mutant -> !mutant.module().equals("MCMembershipStart"))
                .filter(mutant -> configurations.add(
                        List.of(mutant.module(), mutant.config(), mutant.constants(), mutant.property())))
                .toList();
        return TlcPool.test(mutants, Mutant::id, mutant -> () -> withoutTheChange(mutant), mutant -> result -> {
            System.out.printf(
                    "without mutant %s: %,d distinct states, depth %d, %.1f s%n",
                    mutant.id(), result.distinct(), result.depth(), result.seconds());
            Optional<String> difference = mutant.unchanged().expect().differenceFrom(result);
            if (NOT_MEETING.contains(mutant.id())) {
                assertTrue(difference.orElse("nothing").contains("Assumption"), difference.toString());
            } else {
                assertEquals(Optional.empty(), difference);
            }
        });
    }

    /** A configuration in {@code models} is one with which {@link ModelsTest} checks the unchanged spec. */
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

    /** TLC runs only the mutants that a change affects, but even a changed comment can make an edit miss its text. */
    @Test
    void everyMutantHasItsOwnNameAndFitsTheSpec() throws IOException {
        Set<String> ids = new HashSet<>();
        for (Mutant mutant : all()) {
            assertTrue(ids.add(mutant.id()), mutant.id());
            for (Mutant.Edit edit : mutant.edits()) {
                String text = Files.readString(ProjectSpec.files().find(edit.file()));
                assertNotEquals(text, mutant.edited(edit.file(), text), mutant.id());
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
        for (String file : List.of("Raft.tla", "AnyRaft.tla")) {
            long controls = all().stream()
                    .filter(mutant ->
                            mutant.control() && mutant.edits().get(0).file().equals(file))
                    .count();
            assertTrue(controls >= 2, file);
        }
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
            // Those of Raft.tla have many more states, for which the optimizing compiler pays.
            CheckOptions options = mutant.module().equals("MCRaft")
                    ? ProjectSpec.options()
                    : ProjectSpec.options().forBriefRun();
            return new ModelChecker(mutant.copy(ProjectSpec.files(), directory), options).check(mutant.unchanged());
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
