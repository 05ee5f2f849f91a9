package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.DirectedCases.Directed;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Views of the {@link DirectedCases} for the tools that choose directed cases and test vectors. */
public final class StoredCases {
    private StoredCases() {}

    /** Like {@link DirectedCases#forFeature}, but only the stored cases, without their repaired copies. */
    public static List<TestCase> forFeature(Feature feature, Set<Feature> features) {
        return DirectedCases.select(DirectedCases.STORED.stream(), feature, features);
    }

    /** The case for a port without {@link Feature#SLIPS}: unchanged, without its forged packets, or none. */
    public static Stream<TestCase> withoutMisuse(TestCase testCase) {
        return new Directed(testCase).withoutMisuse().map(Directed::testCase);
    }
}
