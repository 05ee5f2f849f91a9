package dev.checkedraft.lean.core;

import dev.checkedraft.core.Message;
import dev.checkedraft.kernel.Body;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.LongNode;
import tools.jackson.databind.node.ObjectNode;

/** Encodes the core's and the kernel's values as the JSON that Lean derives for their translated types. */
final class LeanJson {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Map<Class<?>, RecordComponent[]> COMPONENTS = new ConcurrentHashMap<>();

    private LeanJson() {}

    static JsonNode of(Object value) {
        return switch (value) {
            case JsonNode encoded -> encoded;
            case String text -> of(text.chars().boxed().toList());
            case Number number -> LongNode.valueOf(number.longValue());
            case Boolean flag -> BooleanNode.valueOf(flag);
            case Collection<?> list ->
                JSON.createArrayNode().addAll(list.stream().map(LeanJson::of).toList());
            case Message message -> variant("of" + message.getClass().getSimpleName(), "value", components(message));
            case Body body -> variant("ofBody" + body.getClass().getSimpleName(), "value", components(body));
            case Record _ -> components(value);
            case null, default -> JSON.valueToTree(value);
        };
    }

    /** Like {@link #of}, but a message is a variant only if it is declared as an interface. */
    static JsonNode declaredAs(Class<?> type, Object value) {
        return type.isRecord() && value != null ? components(value) : of(value);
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
        for (RecordComponent component : COMPONENTS.computeIfAbsent(record.getClass(), Class::getRecordComponents)) {
            try {
                Method accessor = component.getAccessor();
                accessor.setAccessible(true);
                object.set(component.getName(), declaredAs(component.getType(), accessor.invoke(record)));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError(component.toString(), e);
            }
        }
        return object;
    }
}
