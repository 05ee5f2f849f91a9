package dev.checkedraft.explain;

import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.tlc.SpecLoader;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.spec.evaluation.Evaluator;
import dev.checkedraft.trace.NoVerdictError;
import dev.checkedraft.trace.TraceInput;
import dev.checkedraft.trace.TraceSource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Validates traces against the spec in a folder, with its own copies of the validator's classes. TLC numbers variables
 * and definitions globally, so two specs in one class loader would corrupt each other.
 */
final class IsolatedSpec {
    private static final int MAX_CACHED = 4;

    /** A cache of instances, each in its own class loader. The key is the text of the spec's modules, by name. */
    private static final Map<Map<String, String>, Object> LOADED = new LinkedHashMap<>(16, 0.75f, true);

    private final TraceSpec spec;

    @SuppressWarnings("UnusedMethod") // called from another class loader
    private IsolatedSpec(Map<String, String> modules) {
        spec = TraceSpec.of(modules);
    }

    /**
     * Validates a trace strictly against the spec in a folder, and throws an {@link AssertionError} unless it passes.
     *
     * @param lines the trace's bytes; null to read the file {@code name}
     */
    static Evidence assertConforms(Path folder, String name, byte @Nullable [] lines) throws IOException {
        try {
            Object copy = load(SpecLoader.modulesIn(folder));
            Method check = copy.getClass().getDeclaredMethod("check", String.class, Optional.class);
            check.setAccessible(true);
            return Evidence.parse(String.valueOf(check.invoke(copy, name, Optional.ofNullable(lines))));
        } catch (InvocationTargetException e) {
            Throwable cause =
                    e.getCause() instanceof UncheckedIOException unchecked ? unchecked.getCause() : e.getCause();
            if (cause instanceof IOException unreadable) {
                throw unreadable;
            } else if (cause instanceof Error failure) {
                // The other class loader has its own NoVerdictError, which no caller could catch.
                throw failure.getClass().getName().equals(NoVerdictError.class.getName())
                        ? new NoVerdictError(String.valueOf(failure.getMessage()), failure)
                        : failure;
            }
            throw cause instanceof RuntimeException other ? other : new IllegalStateException(e);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the validator's classes are missing", e);
        }
    }

    private static synchronized Object load(Map<String, String> modules) throws ReflectiveOperationException {
        Object copy = LOADED.get(modules);
        if (copy == null) {
            Constructor<?> constructor = new Evaluator.Loader("dev.checkedraft.")
                    .loadClass(IsolatedSpec.class.getName())
                    .getDeclaredConstructor(Map.class);
            constructor.setAccessible(true);
            copy = constructor.newInstance(modules);
            LOADED.put(modules, copy);
            if (LOADED.size() > MAX_CACHED) {
                LOADED.remove(LOADED.keySet().iterator().next());
            }
        }
        return copy;
    }

    /**
     * Validates a trace, and returns the evidence as JSON. It is called across class loaders, so it uses only JDK
     * types.
     */
    String check(String name, Optional<byte[]> lines) throws IOException {
        Judge judge = new Judge(ValidatorOptions.DEFAULT.withSpec(spec), Acceptance.NOTHING, false);
        Judgement judgement = lines.isPresent()
                ? judge.ofTrace(TraceInput.open(TraceSource.of(name, lines.get())), null)
                : judge.ofFile(Path.of(name));
        return TraceAssertions.passed(judgement).json();
    }
}
