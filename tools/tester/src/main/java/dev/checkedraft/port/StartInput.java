package dev.checkedraft.port;

import dev.checkedraft.core.Config;
import java.util.LinkedHashMap;
import java.util.Map;

/** Builds a {@code start} input, beginning with the fields common to all protocol versions. */
public final class StartInput {
    private StartInput() {}

    /** Returns the common fields, in a map to which the caller adds those of its version. */
    public static Map<String, Object> of(Config config) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", config.id());
        fields.put("servers", config.servers());
        fields.put("seed", config.seed());
        fields.put("minElectionTimeout", config.minElectionTimeout());
        fields.put("maxElectionTimeout", config.maxElectionTimeout());
        fields.put("heartbeatInterval", config.heartbeatInterval());
        fields.put("maxEntries", config.maxEntries());
        return fields;
    }
}
