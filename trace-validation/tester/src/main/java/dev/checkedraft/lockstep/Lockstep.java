package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.BoundaryLives;
import dev.checkedraft.lockstep.scenario.DirectedLives;
import dev.checkedraft.lockstep.scenario.Life;
import dev.checkedraft.lockstep.scenario.Scenarios;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Compares one feature of a port with the Java server. */
public final class Lockstep {
    /** The number of random inputs for a port with all features, unless the user gives one. */
    public static final long DEFAULT_INPUTS = 500_000;

    /** A default run has one round of {@link BoundaryLives} for each boundary. */
    private static final long INPUTS_PER_ROUND = DEFAULT_INPUTS / BoundaryLives.ROUNDS;

    /**
     * How a feature has fared.
     *
     * @param inputs the number of inputs in the lives that agree
     * @param difference the first one; null if there is none
     */
    public record Result(long inputs, @Nullable PortDifference difference) {}

    private Lockstep() {}

    /**
     * Gives the port lives that need this feature and earlier ones: all directed lives, and then boundary and random lives
     * until these have the feature's share of all inputs.
     *
     * @param features all that the port has
     */
    public static Result check(ServerPort port, Feature feature, Set<Feature> features, long allInputs, long seed) {
        Scenarios scenarios = new Scenarios(feature, feature.withEarlier(features), seed);
        Result result = compare(port, DirectedLives.of(feature, features), 0);
        long directed = result.inputs;
        BoundaryLives boundaries = new BoundaryLives(feature, feature.withEarlier(features), seed);
        for (long round = 0; result.difference == null && round < boundaryRounds(allInputs); round++) {
            List<Life> lives = boundaries.next().stream()
                    .map(life -> life.withLinesUpTo(port.longestLine()))
                    .toList();
            result = compare(port, lives, result.inputs);
        }
        while (result.difference == null && (result.inputs - directed) * 100 < allInputs * Scenarios.share(feature)) {
            result = compare(port, scenarios.next(), result.inputs);
        }
        if (result.difference == null
                && feature == Feature.CODEC
                && boundaryRounds(allInputs) > 0
                && port.longestLine() == ServerPort.LONG_LINE) {
            result = compare(port, List.of(ServerPort.LONG_LINES), result.inputs);
        }
        return result;
    }

    /** Whether a run of this size has a round for each boundary. */
    public static boolean reachesAllBoundaries(long allInputs) {
        return boundaryRounds(allInputs) >= BoundaryLives.ROUNDS;
    }

    private static long boundaryRounds(long allInputs) {
        return allInputs / INPUTS_PER_ROUND;
    }

    private static Result compare(ServerPort port, List<Life> lives, long inputsBefore) {
        long inputs = inputsBefore;
        for (Life life : lives) {
            PortDifference difference = PortDifference.find(port, life);
            if (difference != null) {
                return new Result(inputs, difference);
            }
            inputs += life.size();
        }
        return new Result(inputs, null);
    }
}
