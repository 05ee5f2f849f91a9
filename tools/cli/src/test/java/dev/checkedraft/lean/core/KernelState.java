package dev.checkedraft.lean.core;

import dev.checkedraft.kernel.Controls;
import dev.checkedraft.kernel.Kernel;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.node.ObjectNode;

/** Reads all of a kernel's fields by reflection, as {@code observeKernel} in {@code KernelReplay.lean} prints them. */
final class KernelState {
    private KernelState() {}

    /** The kernel's objects that the policy can call. */
    static List<Object> parts(Kernel kernel) {
        return Stream.of(Controls.class.getDeclaredFields())
                .map(component -> read(kernel.controls(), component.getName()))
                .toList();
    }

    /** @param keys all keys that a map may have, since a map is a function in Lean */
    static ObjectNode of(Kernel kernel, List<String> keys) {
        ObjectNode state = LeanJson.object(
                "core", RecordedServer.observeNode(kernel.observedCore()),
                "Guard", fields(read(kernel.observedCore(), "guard"), keys),
                "Journal", fields(read(kernel.observedCore(), "journal"), keys));
        for (Object part : parts(kernel)) {
            state.set(part.getClass().getSimpleName(), fields(part, keys));
        }
        return state;
    }

    private static ObjectNode fields(Object object, List<String> keys) {
        ObjectNode fields = LeanJson.object();
        for (Field field : object.getClass().getDeclaredFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                continue;
            }
            Object value = read(object, field.getName());
            if (value instanceof Map<?, ?> map) {
                fields.set(
                        field.getName(), LeanJson.of(keys.stream().map(map::get).toList()));
            } else if (isValue(field.getType())) {
                fields.set(field.getName(), LeanJson.declaredAs(field.getType(), value));
            } else {
                fields.putNull(field.getName());
            }
        }
        return fields;
    }

    private static boolean isValue(Class<?> type) {
        return type.isPrimitive() || type.isRecord() || type == String.class || Collection.class.isAssignableFrom(type);
    }

    private static Object read(Object object, String name) {
        try {
            Field field = object.getClass().getDeclaredField(name);
            field.setAccessible(true);
            return field.get(object);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }
}
