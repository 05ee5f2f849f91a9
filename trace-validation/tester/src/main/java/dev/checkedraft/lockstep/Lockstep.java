package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.scenario.Life;
import dev.checkedraft.lockstep.scenario.Scenarios;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Compares one feature of a port with the Java server. */
public final class Lockstep {
    /**
     * How a feature has fared.
     *
     * @param inputs the number of inputs in the lives that agree
     * @param difference the first one; null if there is none
     */
    public record Result(long inputs, @Nullable PortDifference difference) {}

    private Lockstep() {}

    /**
     * Gives the port lives that need this feature and earlier ones, until they have the feature's share of all inputs.
     *
     * @param features all that the port has
     */
    public static Result check(ServerPort port, Feature feature, Set<Feature> features, long allInputs, long seed) {
        Scenarios scenarios = new Scenarios(feature, feature.withEarlier(features), seed);
        long inputs = 0;
        while (inputs * 100 < allInputs * Scenarios.share(feature)) {
            for (Life life : scenarios.next()) {
                PortDifference difference = PortDifference.find(port, life);
                if (difference != null) {
                    return new Result(inputs, difference);
                }
                inputs += life.size();
            }
        }
        return new Result(inputs, null);
    }
}
