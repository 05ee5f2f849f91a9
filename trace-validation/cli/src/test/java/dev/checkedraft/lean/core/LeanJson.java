package dev.checkedraft.lean.core;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.checkedraft.core.Message;
import java.lang.reflect.RecordComponent;
import java.util.List;

/** Encodes the core's values as the JSON that Lean derives for their translated types. */
final class LeanJson {
    private static final ObjectMapper JSON = new ObjectMapper();

    private LeanJson() {}

    static JsonNode of(Object value) {
        if (value instanceof JsonNode encoded) {
            return encoded;
        } else if (value instanceof String text) {
            return JSON.valueToTree(text.chars().toArray());
        } else if (value instanceof List<?> list) {
            return JSON.createArrayNode().addAll(list.stream().map(LeanJson::of).toList());
        } else if (value instanceof Message message) {
            return variant("of" + message.getClass().getSimpleName(), "value", components(message));
        }
        return value instanceof Record ? components(value) : JSON.valueToTree(value);
    }

    /** @param fields names and values, in turn */
    static ObjectNode object(Object... fields) {
        ObjectNode object = JSON.createObjectNode();
        for (int k = 0; k < fields.length; k += 2) {
            object.set((String) fields[k], of(fields[k + 1]));
        }
        return object;
    }

    /** A constructor of an inductive type, with the names and values of its arguments. */
    static JsonNode variant(String name, Object... arguments) {
        return arguments.length == 0 ? JSON.valueToTree(name) : object(name, object(arguments));
    }

    /** A Message or an InstallSnapshot. */
    static JsonNode packet(Object packet) {
        return variant(packet instanceof Message ? "message" : "snapshot", "m", packet);
    }

    private static JsonNode components(Object record) {
        ObjectNode object = JSON.createObjectNode();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            try {
                object.set(component.getName(), of(component.getAccessor().invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(component.toString(), e);
            }
        }
        return object;
    }
}
