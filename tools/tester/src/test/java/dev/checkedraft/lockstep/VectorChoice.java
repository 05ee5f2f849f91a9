package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.RandomCases;
import dev.checkedraft.lockstep.scenario.StoredCases;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Selects the test vectors: all directed cases, and then greedily the prefix with the most new {@link Traits} per byte.
 */
final class VectorChoice {
    /** For each input of a test case, its traits, and the size of the test case's text up to there. */
    private record Candidate(TestCase testCase, List<Set<String>> traits, List<Integer> bytes) {
        static Candidate of(TestCase testCase) {
            List<Integer> bytes = new ArrayList<>();
            int sum = 0;
            for (String line : TestCaseFile.text(testCase).lines().toList()) {
                sum += line.length() + 1;
                bytes.add(sum);
            }
            return new Candidate(testCase, Traits.of(testCase), bytes);
        }
    }

    private record Beginning(Candidate of, int inputs, double traitsPerByte) {}

    /** Not that of {@code raft lockstep}, so that the two checks add to each other. */
    static final long SEED = 0;

    /** A feature's vectors are chosen among test cases of so many times their size. */
    private static final int POOL_FACTOR = 25;

    private static final int MAX_BYTES = 1_000_000;
    private static final Set<Feature> ALL = EnumSet.allOf(Feature.class);

    private final Set<String> covered = new HashSet<>();

    /** A feature's share, in thousandths, of the bytes that the directed cases leave. */
    private static int share(Feature feature) {
        return switch (feature) {
            case SLIPS -> 25;
            case LEASES, STORAGE -> 45;
            case CODEC -> 60;
            case ELECTIONS, REPLICATION, TRANSFER -> 85;
            case READS, REJOIN -> 105;
            case SNAPSHOTS, VOTERS -> 140;
        };
    }

    /** Call it for the features in their order: what an earlier one has covered is not chosen again. */
    List<TestCase> choose(Feature feature) {
        int directedBytes = ALL.stream()
                .flatMap(each -> StoredCases.forFeature(each, ALL).stream())
                .mapToInt(testCase -> TestCaseFile.text(testCase).length())
                .sum();
        int room = (MAX_BYTES - directedBytes) / 1_000 * share(feature);
        List<Candidate> pool = pool(feature, POOL_FACTOR * room);
        List<TestCase> chosen = new ArrayList<>(StoredCases.forFeature(feature, ALL));
        chosen.forEach(testCase -> Traits.of(testCase).forEach(covered::addAll));
        for (Beginning best = best(pool, room); best != null; best = best(pool, room)) {
            chosen.add(best.of().testCase().prefix(best.inputs()));
            best.of().traits().subList(0, best.inputs()).forEach(covered::addAll);
            room -= best.of().bytes().get(best.inputs() - 1);
            pool.remove(best.of());
        }
        return chosen;
    }

    private static List<Candidate> pool(Feature feature, int leastBytes) {
        RandomCases scenarios = new RandomCases(feature, feature.withEarlier(ALL), SEED);
        List<Candidate> pool = new ArrayList<>();
        int bytes = 0;
        while (bytes < leastBytes) {
            for (TestCase testCase : scenarios.next()) {
                for (TestCase part : independentParts(testCase)) {
                    pool.add(Candidate.of(part));
                }
                bytes += Math.min(TestCaseFile.text(testCase).length(), leastBytes / POOL_FACTOR);
            }
        }
        return pool;
    }

    /** Splits test cases before each input that depends on no earlier one. */
    static List<TestCase> independentParts(TestCase testCase) {
        List<TestCase> parts = new ArrayList<>();
        int from = 0;
        for (int to = 1; to <= testCase.size(); to++) {
            if (to == testCase.size() || isIndependent(testCase.inputs().get(to))) {
                parts.add(new TestCase(
                        testCase.inputs().subList(from, to), testCase.answers().subList(from, to)));
                from = to;
            }
        }
        return parts;
    }

    private static boolean isIndependent(String input) {
        return input.matches("(packet|record|sum|toTable|fromTable|create|open|rejoin|start) .*");
    }

    /** Null if none that fits has a new trait. */
    private Beginning best(List<Candidate> pool, int room) {
        Beginning best = null;
        for (Candidate candidate : pool) {
            int count = 0;
            for (int k = 0; k < candidate.testCase().size() && candidate.bytes().get(k) <= room; k++) {
                Set<String> traits = candidate.traits().get(k);
                if (!traits.isEmpty()) {
                    traits.removeIf(covered::contains);
                    count += traits.size();
                }
                // The constant favors one longer test case over several that begin alike.
                double perByte = count / (candidate.bytes().get(k) + 500.0);
                if (count > 0 && (best == null || perByte > best.traitsPerByte())) {
                    best = new Beginning(candidate, k + 1, perByte);
                }
            }
        }
        return best;
    }
}
