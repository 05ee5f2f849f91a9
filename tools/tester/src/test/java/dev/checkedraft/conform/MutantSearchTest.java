package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.conform.generate.RandomRun;
import dev.checkedraft.conform.mutants.Mutants;
import dev.checkedraft.conform.mutants.Mutants.Mutant;
import dev.checkedraft.existing.ExistingAdapter;
import dev.checkedraft.safety.rules.Grade;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Measures the detection rate of a default test: how many known-unsafe {@linkplain Mutants mutants} of two
 * implementations it grades "unsafe" or "loses data". Tune the search only with {@code -Draft.tuning=true}, which
 * selects the half that is not reported.
 *
 * <p>{@code -Draft.seeds=} sets the number of seeds, and {@code -Draft.bugs=} selects mutants by a regular expression.
 * {@link HarmfulMutantsBenchmark} makes the list.
 */
@Tag("search") // a test for each mutant
class MutantSearchTest {
    private static final Path SOURCES =
            PortingKit.MODULE.resolve("../tools/tester/src/test/java/dev/checkedraft/conform/mutants");
    static final Path HARMFUL = PortingKit.MODULE.resolve("../tools/tester/src/test/resources/harmful-mutants.txt");
    /** Marks a mutant that is unsafe only with membership changes, which need an adapter with descriptions. */
    static final String NEEDS_MEMBERS = "(members) ";

    private static final int TRIVIAL_RUNS = 10;
    private static final int SEARCH_INPUTS = 300_000;

    private static final List<Mutant> ALL = new ArrayList<>();

    /** @param run the run that found the violation; 0 if the search after a milder finding did */
    record Detection(int run, long inputs) {}

    @BeforeAll
    static void compile(@TempDir Path folder) throws IOException, ReflectiveOperationException {
        ALL.addAll(Mutants.of(SOURCES.resolve("JointRaft.java"), folder));
        ALL.addAll(Mutants.of(SOURCES.resolve("PipelinedRaft.java"), folder));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unchangedRaftsDoNoHarm(boolean isDescribed) throws InterruptedException {
        for (Mutant mutant : List.of(ALL.get(0), ALL.get(ALL.size() - 1))) {
            assertNull(test(new Mutant("unchanged", -1, mutant.raft()), isDescribed, 1, 1), mutant.name());
        }
    }

    @Test
    void listNamesOnlyMutantsThatExist() throws IOException {
        Set<String> unknown = new TreeSet<>(Files.readAllLines(HARMFUL));
        ALL.forEach(mutant -> unknown.removeAll(List.of(mutant.name(), NEEDS_MEMBERS + mutant.name())));
        assertEquals(Set.of(), unknown);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void mostHarmfulMutantsAreGradedSo(boolean isDescribed) throws IOException, InterruptedException {
        Set<String> listed = Files.readAllLines(HARMFUL).stream()
                .map(line -> isDescribed ? line.replace(NEEDS_MEMBERS, "") : line)
                .collect(Collectors.toSet());
        List<Long> inputs = new ArrayList<>();
        int trivial = 0;
        int missed = 0;
        Set<String> everFound = new TreeSet<>();
        Set<String> everMissed = new TreeSet<>();
        for (Mutant mutant : selected()) {
            for (int seed = 1; seed <= Integer.getInteger("raft.seeds", 3) && listed.contains(mutant.name()); seed++) {
                Detection detection = test(mutant, isDescribed, seed, 1);
                (detection == null ? everMissed : everFound).add(mutant.name());
                if (detection == null) {
                    System.out.println("missed with seed " + seed + ": " + mutant.name());
                    missed++;
                } else if (detection.run > 0 && detection.run <= TRIVIAL_RUNS) {
                    trivial++;
                } else {
                    inputs.add(detection.inputs);
                }
            }
        }
        inputs.sort(null);
        int found = inputs.size();
        String shares = String.format(
                Locale.ROOT,
                "%s descriptions: %d tests find a violation within %d runs; of the other %d, %d find it, half of them within %,d inputs",
                isDescribed ? "with" : "without",
                trivial,
                TRIVIAL_RUNS,
                found + missed,
                found,
                found == 0 ? 0 : inputs.get(found / 2));
        System.out.println(shares);
        long some = everFound.stream().filter(everMissed::contains).count();
        System.out.println("mutants found with every seed: " + (everFound.size() - some) + ", with some: " + some
                + ", with none: " + (everMissed.size() - some));
        assertTrue(trivial + found > 0 && found >= (isDescribed ? 0.9 : 0.8) * (found + missed), shares);
    }

    static List<Mutant> selected() {
        return ALL.stream()
                .filter(mutant -> mutant.isForTuning() == Boolean.getBoolean("raft.tuning"))
                .filter(mutant -> mutant.name().matches(System.getProperty("raft.bugs", ".*")))
                .toList();
    }

    /** Runs a test up to the first safety violation, without shrinking. Returns null if there is none. */
    static @Nullable Detection test(Mutant mutant, boolean isDescribed, int seed, int budget)
            throws InterruptedException {
        ConformOptions options = ConformOptions.DEFAULT.withSeed(seed);
        try (TestCluster cluster = TestCluster.of(ExistingAdapter.of(mutant.servers(isDescribed)), null, options)) {
            FailureLog failures = new FailureLog(options);
            int run = 0;
            while (run < budget * options.runs() && !failures.hasEnded()) {
                RandomRun plan = new RandomRun(options.forGenerators(), ++run);
                failures.add(run, new RunPlanner(cluster).run(plan));
                if (!failures.hasEnded()) {
                    new RunPlanner(cluster).scenarios(plan).forEach(scenario -> failures.add(plan.number(), scenario));
                }
            }
            List<FailedRun> findings = failures.findings();
            if (findings.isEmpty()) {
                return null;
            } else if (findings.get(0).failure().isAtLeast(Grade.UNSAFE)) {
                return new Detection(run, cluster.cost());
            }
            ViolationSearch search = new ViolationSearch(cluster, line -> {});
            findings.forEach(failed -> search.addPrefix(failed.result(), failed.failure()));
            boolean isFound = search.search(Grade.DIES, Grade.UNSAFE, (long) budget * SEARCH_INPUTS) != null;
            return isFound ? new Detection(0, cluster.cost()) : null;
        }
    }
}
