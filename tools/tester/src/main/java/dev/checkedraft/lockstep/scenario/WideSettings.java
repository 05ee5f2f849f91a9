package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.lockstep.cluster.SeededRandom;
import dev.checkedraft.lockstep.protocol.Feature;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Generates large setting values that overflow a narrow integer type. They are used only for settings that a test case
 * leaves at the default. A short case reaches neither limit, so a correct server behaves the same.
 */
final class WideSettings {
    /** The byte limits whose maximum is 2^30. The maximum of the others is 2^59. */
    static final List<String> INT_LIMITS = List.of("maxPacketBytes", "maxWaitingBytes");

    private WideSettings() {}

    static Map<String, String> draw(SeededRandom random, Set<Feature> features) {
        Map<String, String> settings = new TreeMap<>();
        if (features.contains(Feature.REPLICATION)) {
            settings.put("requestTimeout", "" + Integer.MAX_VALUE);
            INT_LIMITS.forEach(limit -> settings.put(limit, "" + (1 << 30)));
            settings.put("maxBytesInFlight", longLimit(random));
        }
        if (features.contains(Feature.SNAPSHOTS)) {
            settings.put("maxKeptBytes", longLimit(random));
            settings.put("tailBytes", longLimit(random));
        }
        return settings;
    }

    /** Large election and heartbeat timeouts. Unlike the other settings, they change a case that waits for one. */
    static Map<String, String> timing(SeededRandom random) {
        int timeout = 1 << random.oneOf(16, 17, 20);
        return Map.of("electionTimeout", timeout + ":" + 2 * timeout, "heartbeatInterval", "" + timeout / 2);
    }

    private static String longLimit(SeededRandom random) {
        return "" + ((1L << random.oneOf(31, 32, 33, 53, 59)) - random.below(2));
    }
}
