package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.cluster.SimulatedCluster;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.JavaServer;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Generates an endless, seeded stream of random test cases for one feature. */
public final class RandomCases {
    private static final int ELECTION_SCRIPTS_PER_BATCH = 6;
    private static final int VARIATIONS_PER_BATCH = 40;

    private final Feature focus;
    private final Set<Feature> features;
    private final SeededRandom random;

    /** Tests the feature {@code focus}. Cases may use {@code features}, which include it and its dependencies. */
    public RandomCases(Feature focus, Set<Feature> features, long seed) {
        this.focus = focus;
        this.features = features;
        random = new SeededRandom(seed ^ ((long) focus.label().hashCode() << 32));
    }

    /** A feature's percentage of the input budget. Later features also exercise the earlier ones. */
    public static int budgetPercent(Feature feature) {
        return switch (feature) {
            case CODEC, STORAGE -> 1;
            case READS -> 3;
            case LEASES -> 6;
            case ELECTIONS -> 8;
            case TRANSFER -> 9;
            case REPLICATION, REJOIN -> 11;
            case SNAPSHOTS -> 14;
            case VOTERS, SLIPS -> 18;
        };
    }

    /** The next batch of cases, mostly recorded from one simulated cluster of Java servers. */
    public List<TestCase> next() {
        List<TestCase> cases = switch (focus) {
            case CODEC -> codecCases(simulateAllKinds());
            case ELECTIONS -> electionCases();
            case STORAGE -> storageCases(simulateAllKinds());
            case SLIPS -> random.oneIn(2) ? withMisuse(simulate(features, randomFocus())) : variations();
            default -> simulate(features, focus);
        };
        return cases.stream()
                .filter(testCase -> testCase.size() > 0 && testCase.fitsLineLimit())
                .toList();
    }

    private Feature randomFocus() {
        return random.oneOf(Feature.LEASES, Feature.SNAPSHOTS, Feature.TRANSFER, Feature.VOTERS, Feature.REJOIN);
    }

    /** Simulates a cluster with all packet kinds, since a port's codec must handle them whatever its features. */
    private List<TestCase> simulateAllKinds() {
        return simulate(EnumSet.range(Feature.CODEC, Feature.REJOIN), random.oneOf(Feature.SNAPSHOTS, randomFocus()));
    }

    private List<TestCase> electionCases() {
        List<TestCase> cases = new ArrayList<>(deriveCases(simulate(features, focus), TestCase::inputs));
        for (int k = 0; k < ELECTION_SCRIPTS_PER_BATCH; k++) {
            cases.add(TestCase.fromInputs(ElectionScript.play(random), features));
        }
        return cases;
    }

    private List<TestCase> variations() {
        List<TestCase> directed = features.stream()
                .flatMap(feature -> DirectedCases.forFeature(feature, features).stream())
                .filter(testCase -> testCase.size() > 1)
                .toList();
        return random.shuffled(directed).stream()
                .limit(VARIATIONS_PER_BATCH)
                .map(testCase -> Variations.generate(random, testCase.inputs()))
                .toList();
    }

    private List<TestCase> codecCases(List<TestCase> cases) {
        return List.of(TestCase.fromInputs(CodecInputs.decodeCalls(random, cases), features));
    }

    private List<TestCase> storageCases(List<TestCase> cases) {
        return deriveCases(cases, testCase -> CodecInputs.storageCalls(random, testCase));
    }

    private List<TestCase> withMisuse(List<TestCase> cases) {
        return deriveCases(cases, testCase -> ApiMisuse.inject(random, testCase));
    }

    private List<TestCase> deriveCases(List<TestCase> cases, Function<TestCase, List<String>> inputs) {
        return cases.stream()
                .map(testCase -> TestCase.fromInputs(inputs.apply(testCase), features))
                .toList();
    }

    /** Simulates a cluster, and returns one test case for each start of a server. */
    private List<TestCase> simulate(Set<Feature> allowed, Feature faultFocus) {
        Set<Feature> used = EnumSet.copyOf(allowed);
        if (faultFocus != Feature.LEASES && random.oneIn(2)) {
            used.remove(Feature.LEASES);
        }
        List<TestCase> cases = new ArrayList<>();
        SimulatedCluster.runWithoutLivenessCheck(random, used, faultFocus, id -> {
            JavaServer server = JavaServer.reference();
            TestCase testCase = TestCase.empty();
            cases.add(testCase);
            return input -> testCase.add(input, server.answer(input));
        });
        return cases;
    }
}
