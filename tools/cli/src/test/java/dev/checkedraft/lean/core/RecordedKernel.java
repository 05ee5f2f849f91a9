package dev.checkedraft.lean.core;

import static dev.checkedraft.lean.core.LeanJson.object;
import static dev.checkedraft.lean.core.LeanJson.variant;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.InvalidInputException;
import dev.checkedraft.kernel.Controls;
import dev.checkedraft.kernel.DiskWrite;
import dev.checkedraft.kernel.Kernel;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A real Kernel with a clock. It records each call with what {@code KernelReplay.lean} must observe after it. Unlike a
 * server, it continues after an exception, so that partial updates are compared too.
 */
final class RecordedKernel {
    /** The public methods by their Lean names, except the two getters that return the kernel's own objects. */
    static final Map<String, Method> METHODS = publicMethods();

    final String id;

    /** Null while the server is down. */
    Kernel kernel;

    long now;

    private final List<String> keys;
    private final List<String> lines;
    private final Consumer<String> count;
    private final Map<Class<?>, Object> receivers = new HashMap<>();

    /**
     * @param keys the names of all servers and snapshots
     * @param count is told of each exception, and of each call that succeeds: it returns neither null nor false
     */
    RecordedKernel(String id, List<String> keys, List<String> lines, Consumer<String> count) {
        this.id = id;
        this.keys = keys;
        this.lines = lines;
        this.count = count;
    }

    private static Map<String, Method> publicMethods() {
        Stream<Class<?>> parts = Stream.of(Controls.class.getRecordComponents()).map(RecordComponent::getType);
        Map<String, Method> methods = new TreeMap<>();
        for (Class<?> type : Stream.concat(Stream.of(Kernel.class), parts).toList()) {
            for (Method method : type.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())
                        && methods.put(type.getSimpleName() + "_" + method.getName(), method) != null) {
                    throw new AssertionError("this test does not support overloads: " + method);
                }
            }
        }
        methods.remove("Kernel_controls");
        methods.remove("Kernel_observedCore");
        return methods;
    }

    void start(Config config, DiskWrite state, long applied, String rejoinId, long lease, long drift) {
        now = 0;
        JsonNode outcome = null;
        try {
            kernel = new Kernel(config, state, applied, rejoinId, () -> now, lease, drift);
            receivers.put(Kernel.class, kernel);
            KernelState.parts(kernel).forEach(part -> receivers.put(part.getClass(), part));
        } catch (RuntimeException | AssertionError e) {
            kernel = null;
            outcome = failure(e);
        }
        record("Kernel_new", Arrays.asList(config, state, applied, rejoinId, null, lease, drift), outcome);
    }

    /** Returns the method's result, or null if it throws. */
    Object call(String name, Object... arguments) {
        Method method = METHODS.get(name);
        Object result = null;
        JsonNode outcome;
        try {
            result = method.invoke(receivers.get(method.getDeclaringClass()), arguments);
            outcome = LeanJson.declaredAs(method.getReturnType(), result);
            if (method.getReturnType() == void.class || (result != null && !result.equals(false))) {
                count.accept(name);
            }
        } catch (InvocationTargetException e) {
            outcome = failure(e.getCause());
        } catch (IllegalAccessException e) {
            throw new LinkageError(name, e);
        }
        List<JsonNode> encoded = new ArrayList<>();
        for (int k = 0; k < arguments.length; k++) {
            encoded.add(LeanJson.declaredAs(method.getParameterTypes()[k], arguments[k]));
        }
        record(name, encoded, outcome);
        return result;
    }

    private JsonNode failure(Throwable e) {
        String kind = "other exception";
        if (e instanceof InvalidInputException) {
            kind = "invalid input";
        } else if (e instanceof ArithmeticException) {
            kind = "overflow";
        }
        count.accept(kind);
        return variant(kind);
    }

    private void record(String method, List<?> arguments, JsonNode outcome) {
        JsonNode observed = object("outcome", outcome, "state", kernel == null ? null : KernelState.of(kernel, keys));
        JsonNode line =
                object("id", id, "now", now, "method", variant(method), "arguments", arguments, "observed", observed);
        lines.add(line.toString());
    }
}
