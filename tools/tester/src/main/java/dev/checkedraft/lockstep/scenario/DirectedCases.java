package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.spec.manifest.Resources;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Loads the directed test cases: short input sequences that each exercise one condition or statement of the server.
 * They are needed because a random cluster seldom delivers, say, a stale packet just when the server must reject it.
 * Most cases were recorded from the server's own tests and selected by mutation testing.
 */
public final class DirectedCases {
    /** The resource with the generated cases: one input per line, with a blank line between cases. */
    public static final String RESOURCE = "directed-cases.txt";

    /** A case and the features that it needs. It needs {@code SLIPS} if it misuses the API or forges a packet. */
    record Directed(TestCase testCase, Set<Feature> needed) {
        Directed(TestCase testCase) {
            this(testCase, NeededFeatures.of(testCase));
        }

        static Directed fromInputs(List<String> inputs) {
            return new Directed(TestCase.validPrefix(inputs, EnumSet.allOf(Feature.class)));
        }

        boolean hasMisuse() {
            return needed.contains(Feature.SLIPS);
        }

        Stream<Directed> withoutMisuse() {
            Directed repaired =
                    hasMisuse() && testCase.size() > 1 ? new Directed(CaseRepair.repair(testCase.inputs())) : this;
            return repaired.hasMisuse() ? Stream.empty() : Stream.of(repaired);
        }
    }

    static final List<Directed> STORED =
            read(RESOURCE).map(Directed::fromInputs).toList();

    /** The cases that mutation testing does not select: those in written-cases.txt, and the {@link InvalidCalls}. */
    private static final List<Directed> SUPPLEMENTARY = Stream.concat(
                    read("written-cases.txt"), InvalidCalls.all().stream())
            .map(Directed::fromInputs)
            .toList();

    private static final List<Directed> REPAIRED = STORED.stream()
            .filter(Directed::hasMisuse)
            .flatMap(Directed::withoutMisuse)
            .toList();

    private static final List<Directed> NEAR_MATCHES =
            NearMatches.all().stream().map(Directed::new).toList();

    private DirectedCases() {}

    /** The cases to run under {@code feature}: those that need it, no later one, and only {@code features}. */
    public static List<TestCase> forFeature(Feature feature, Set<Feature> features) {
        return select(Stream.of(STORED, REPAIRED, SUPPLEMENTARY).flatMap(List::stream), feature, features);
    }

    /** Like {@link #forFeature}, for the {@link NearMatches}, from which no random cases are derived. */
    public static List<TestCase> nearMatches(Feature feature, Set<Feature> features) {
        return select(NEAR_MATCHES.stream(), feature, features);
    }

    static List<TestCase> select(Stream<Directed> cases, Feature feature, Set<Feature> features) {
        return cases.filter(each -> features.containsAll(each.needed) && Collections.max(each.needed) == feature)
                .map(Directed::testCase)
                .toList();
    }

    /** Splits text in the format of {@link #RESOURCE} into the inputs of each test case. */
    public static List<List<String>> parse(String text) {
        List<List<String>> cases = new ArrayList<>();
        for (String block : text.split("\r?\n\r?\n", -1)) {
            cases.add(block.lines().filter(line -> !line.startsWith("#")).toList());
        }
        cases.removeIf(List::isEmpty);
        return cases;
    }

    private static Stream<List<String>> read(String resource) {
        return parse(Resources.text(DirectedCases.class, resource)).stream();
    }
}
