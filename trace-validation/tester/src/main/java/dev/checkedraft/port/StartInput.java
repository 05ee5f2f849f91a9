package dev.checkedraft.port;

import dev.checkedraft.core.Config;
import java.util.LinkedHashMap;
import java.util.Map;

/** Builds a {@code start} input, beginning with the fields common to all protocol versions. */
public final class StartInput {
    private final Map<String, Object> fields = new LinkedHashMap<>();

    public StartInput(Config config) {
        fields.put("id", config.id());
        fields.put("servers", config.servers());
        fields.put("seed", config.seed());
        fields.put("minElectionTimeout", config.minElectionTimeout());
        fields.put("maxElectionTimeout", config.maxElectionTimeout());
        fields.put("heartbeatInterval", config.heartbeatInterval());
        fields.put("maxEntries", config.maxEntries());
    }

    public void put(String name, Object value) {
        fields.put(name, value);
    }

    public Map<String, ?> fields() {
        return fields;
    }
}
