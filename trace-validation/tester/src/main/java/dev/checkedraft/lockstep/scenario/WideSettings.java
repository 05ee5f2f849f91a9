package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.protocol.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Large values for the settings that a life leaves at their defaults. A short life reaches neither value, so it keeps its path
 * through a correct server. In a narrow integer, these values become zero or negative.
 */
final class WideSettings {
    /** The byte limits that end at 2^30. The others end at 2^59. */
    static final List<String> INT_LIMITS = List.of("maxPacketBytes", "maxWaitingBytes");

    private WideSettings() {}

    static Map<String, String> draw(Dice dice, Set<Feature> features) {
        Map<String, String> settings = new TreeMap<>();
        if (features.contains(Feature.REPLICATION)) {
            settings.put("requestTimeout", "" + Integer.MAX_VALUE);
            INT_LIMITS.forEach(limit -> settings.put(limit, "" + (1 << 30)));
            settings.put("maxBytesInFlight", longLimit(dice));
        }
        if (features.contains(Feature.SNAPSHOTS)) {
            settings.put("maxKeptBytes", longLimit(dice));
            settings.put("tailBytes", longLimit(dice));
        }
        return settings;
    }

    /** Unlike the others, these do change a life that waits for a timeout. */
    static Map<String, String> timing(Dice dice) {
        int timeout = 1 << dice.oneOf(16, 17, 20);
        return Map.of("electionTimeout", timeout + ":" + 2 * timeout, "heartbeatInterval", "" + timeout / 2);
    }

    private static String longLimit(Dice dice) {
        return "" + ((1L << dice.oneOf(31, 32, 33, 53, 59)) - dice.below(2));
    }
}
