package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.BoundaryCases;
import dev.checkedraft.lockstep.scenario.DirectedCases;
import dev.checkedraft.lockstep.scenario.RandomCases;
import dev.checkedraft.lockstep.scenario.TestCase;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Differential testing for {@code raft lockstep}: compares one feature of a port with the Java server. */
public final class Lockstep {
    /** The default number of boundary and random inputs for a port with all features. */
    public static final long DEFAULT_INPUTS = 500_000;

    /** The input budget needed for each round of {@link BoundaryCases}. The default budget allows all rounds. */
    private static final long INPUTS_PER_ROUND = DEFAULT_INPUTS / BoundaryCases.ROUNDS;

    /**
     * The result for one feature.
     *
     * @param inputs the number of inputs in the passing cases
     * @param difference the first difference; null if there is none
     */
    public record Result(long inputs, @Nullable PortDifference difference) {}

    private Lockstep() {}

    /**
     * Runs all of a feature's directed cases, and then boundary and random cases up to its share of the input budget.
     *
     * @param features all features that the port implements
     */
    public static Result check(ServerPort port, Feature feature, Set<Feature> features, long inputBudget, long seed) {
        RandomCases randomCases = new RandomCases(feature, feature.withEarlier(features), seed);
        Result result = compare(port, DirectedCases.forFeature(feature, features), /* inputsBefore= */ 0);
        if (result.difference == null) {
            result = compare(port, DirectedCases.nearMatches(feature, features), result.inputs);
        }
        long directedInputs = result.inputs;
        BoundaryCases boundaries = new BoundaryCases(feature, feature.withEarlier(features), seed);
        for (long round = 0; result.difference == null && round < boundaryRounds(inputBudget); round++) {
            List<TestCase> cases = boundaries.next().stream()
                    .map(testCase -> testCase.withLinesUpTo(port.maxLineLength()))
                    .toList();
            result = compare(port, cases, result.inputs);
        }
        while (result.difference == null
                && (result.inputs - directedInputs) * 100 < inputBudget * RandomCases.budgetPercent(feature)) {
            result = compare(port, randomCases.next(), result.inputs);
        }
        if (result.difference == null
                && feature == Feature.CODEC
                && boundaryRounds(inputBudget) > 0
                && port.maxLineLength() == ServerPort.LONG_LINE_LENGTH) {
            result = compare(port, List.of(ServerPort.LONG_LINE_CASE), result.inputs);
        }
        return result;
    }

    /** Whether this budget allows a round of {@link BoundaryCases} for each numeric boundary, such as 2^31. */
    public static boolean reachesAllBoundaries(long inputBudget) {
        return boundaryRounds(inputBudget) >= BoundaryCases.ROUNDS;
    }

    private static long boundaryRounds(long inputBudget) {
        return inputBudget / INPUTS_PER_ROUND;
    }

    private static Result compare(ServerPort port, List<TestCase> cases, long inputsBefore) {
        long inputs = inputsBefore;
        for (TestCase testCase : cases) {
            PortDifference difference = PortDifference.find(port, testCase);
            if (difference != null) {
                return new Result(inputs, difference);
            }
            inputs += testCase.size();
        }
        return new Result(inputs, null);
    }
}
