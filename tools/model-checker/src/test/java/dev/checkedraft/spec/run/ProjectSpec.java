package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.Models;
import dev.checkedraft.spec.manifest.Mutant;
import dev.checkedraft.spec.manifest.Mutants;
import dev.checkedraft.spec.manifest.SpecChange;
import dev.checkedraft.spec.manifest.SpecCopy;
import dev.checkedraft.spec.manifest.SpecFiles;
import dev.checkedraft.spec.result.CheckResult;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Predicate;

/** The spec of this project, as its jar has it, and how the tests run TLC on it. */
final class ProjectSpec {
    /** Where tests write what people may want to read. */
    static final Path TARGET = Path.of("target");

    private static final SpecFiles FILES = SpecCopy.ORIGINAL;

    private ProjectSpec() {}

    static SpecFiles files() {
        return FILES;
    }

    /** One worker, and a time limit that no short model comes near. */
    static CheckOptions options() {
        return CheckOptions.defaults().withWorkers(1).withHeap("1g").withTimeout(Duration.ofMinutes(15));
    }

    /**
     * Checks a model of this spec, or of a changed one, that takes at most a minute or so. What must hold is checked in
     * a JVM of its own, where nothing that an earlier run left behind can hide a violation.
     */
    static CheckResult check(SpecFiles files, Model model) throws IOException, InterruptedException {
        return (model.expect().violation()
                        ? warmChecker(files)
                        : new ModelChecker(files, options().forBriefRun()))
                .check(model);
    }

    /** Checks models in JVMs that have run others. */
    static ModelChecker warmChecker(SpecFiles files) {
        return new ModelChecker(files, options(), WarmTlc::start);
    }

    static CheckResult check(Model model) throws IOException, InterruptedException {
        return model.build() || model.expect().violation()
                ? check(FILES, model)
                : new ModelChecker(FILES, options().withTimeout(Duration.ofHours(2))).check(model);
    }

    /** Whether {@link #selection} may leave one of the tests without anything to run. */
    static boolean isFiltered() {
        return !System.getProperty("raft.spec.before", "").isEmpty()
                || !System.getProperty("raft.models", "").isEmpty();
    }

    /**
     * Selects the models, comparisons and mutants to run, by name. These are all, unless {@code -Draft.spec.before} names
     * a directory with an earlier version of the spec, or {@code -Draft.models} is a regular expression for the names.
     */
    static Predicate<String> selection() throws IOException {
        String before = System.getProperty("raft.spec.before", "");
        String names = System.getProperty("raft.models", "");
        Predicate<String> named = name -> names.isEmpty() || name.matches(names);
        assertTrue(
                FILES.models().all().stream().map(Model::name).anyMatch(named)
                        || FILES.models().soundness().stream()
                                .map(Models.Soundness::name)
                                .anyMatch(named)
                        || Mutants.ofAllManifests(FILES).all().stream()
                                .map(Mutant::id)
                                .anyMatch(named),
                "no model, comparison or mutant matches -Draft.models=" + names);
        return before.isEmpty()
                ? named
                : named.and(SpecChange.affected(SpecFiles.in(Path.of(before)), FILES)::contains);
    }
}
