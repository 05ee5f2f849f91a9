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
    private static final int ELECTION_SCRIPTS_PER_RUN = 6;
    private static final int VARIATIONS_PER_RUN = 40;

    private final Feature focus;
    private final Set<Feature> features;
    private final SeededRandom random;

    /** @param features the features that cases may use, including the focus and its dependencies */
    public RandomCases(Feature focus, Set<Feature> features, long seed) {
        this.focus = focus;
        this.features = features;
        random = new SeededRandom(seed ^ ((long) focus.label().hashCode() << 32));
    }

    /** A feature's percentage of the input budget. Later features also exercise the earlier ones. */
    public static int share(Feature feature) {
        return switch (feature) {
            case CODEC, STORAGE -> 1;
            case READS -> 3;
            case REPLICATION, LEASES -> 6;
            case START -> 5;
            case ELECTIONS -> 8;
            case TRANSFER -> 9;
            case REJOIN -> 11;
            case SNAPSHOTS -> 14;
            case VOTERS, SLIPS -> 18;
        };
    }

    /** The next batch of cases, mostly recorded from one simulated cluster of Java servers. */
    public List<TestCase> next() {
        List<TestCase> cases = switch (focus) {
            case CODEC -> codecCases(runWithRareKinds());
            case ELECTIONS -> electionCases();
            case STORAGE -> storageCases(runWithRareKinds());
            case SLIPS -> random.oneIn(2) ? withMisuse(run(features, anyFeature())) : variations();
            case START ->
                synchronousCases(run(features, random.oneOf(Feature.REPLICATION, Feature.SNAPSHOTS, anyFeature())));
            default -> run(features, focus);
        };
        return cases.stream()
                .filter(testCase -> testCase.size() > 0 && testCase.fitsPipe())
                .toList();
    }

    private Feature anyFeature() {
        return random.oneOf(Feature.LEASES, Feature.SNAPSHOTS, Feature.TRANSFER, Feature.VOTERS, Feature.REJOIN);
    }

    /** Uses all packet and record kinds, since a port's codec must handle them regardless of its features. */
    private List<TestCase> runWithRareKinds() {
        return run(EnumSet.range(Feature.CODEC, Feature.REJOIN), random.oneOf(Feature.SNAPSHOTS, anyFeature()));
    }

    private List<TestCase> electionCases() {
        List<TestCase> cases = new ArrayList<>(transform(run(features, focus), TestCase::inputs));
        for (int k = 0; k < ELECTION_SCRIPTS_PER_RUN; k++) {
            cases.add(TestCase.of(ElectionScript.play(random), features));
        }
        return cases;
    }

    private List<TestCase> variations() {
        List<TestCase> directed = features.stream()
                .flatMap(feature -> DirectedCases.of(feature, features).stream())
                .filter(testCase -> testCase.size() > 1)
                .toList();
        return random.shuffled(directed).stream()
                .limit(VARIATIONS_PER_RUN)
                .map(testCase -> Variations.of(random, testCase.inputs()))
                .toList();
    }

    private List<TestCase> codecCases(List<TestCase> cases) {
        return List.of(TestCase.of(CodecInputs.decodeCalls(random, cases), features));
    }

    private List<TestCase> storageCases(List<TestCase> cases) {
        return transform(cases, testCase -> CodecInputs.storageCalls(random, testCase));
    }

    private List<TestCase> withMisuse(List<TestCase> cases) {
        return transform(cases, testCase -> ApiMisuse.inject(random, testCase));
    }

    private List<TestCase> synchronousCases(List<TestCase> cases) {
        return switch (random.below(8)) {
            case 0 -> codecCases(cases);
            case 1 -> storageCases(cases);
            case 2, 3 -> features.contains(Feature.SLIPS) ? withMisuse(cases) : cases;
            default -> cases;
        };
    }

    private List<TestCase> transform(List<TestCase> cases, Function<TestCase, List<String>> inputs) {
        return cases.stream()
                .map(testCase -> TestCase.of(inputs.apply(testCase), features))
                .toList();
    }

    /** Simulates a cluster and returns one case per server incarnation. */
    private List<TestCase> run(Set<Feature> allowed, Feature faultFocus) {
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
