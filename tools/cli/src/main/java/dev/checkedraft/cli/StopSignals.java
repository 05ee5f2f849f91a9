package dev.checkedraft.cli;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Lets a command reach its verdict after Ctrl-C, SIGTERM or SIGHUP. Until {@link #close}, these signals run an action
 * instead of shutting the JVM down. A shutdown hook would not do: other hooks delete the temporary files that a
 * validation needs, and no further hook can be added.
 *
 * <p>The JDK's only API for this is {@code sun.misc.Signal}, which JEP 260 keeps available. It is called by reflection,
 * because javac's warning about it cannot be suppressed.
 */
final class StopSignals implements AutoCloseable {
    private static final List<String> SIGNALS = List.of("INT", "TERM", "HUP");

    private final Runnable action;

    /** For each signal that is handled here, its previous handler. */
    private final Map<Object, Object> replaced = new LinkedHashMap<>();

    /** Whether the action has run, or must no longer run. */
    private boolean isDone;

    private StopSignals(Runnable action) {
        this.action = action;
    }

    /** Runs an action in another thread at the first signal. Later signals are ignored, since {@code timeout} sends two. */
    static StopSignals run(Runnable action) {
        StopSignals signals = new StopSignals(action);
        for (String name : SIGNALS) {
            try {
                Object signal = type("Signal").getConstructor(String.class).newInstance(name);
                signals.replaced.put(signal, handle(signal, signals.handler()));
            } catch (ReflectiveOperationException e) {
                // This JVM cannot handle the signal, as with -Xrs. The signal then ends the process without a verdict.
            }
        }
        return signals;
    }

    /**
     * Exits at the first signal, without waiting for the command's own thread.
     *
     * @param verdict prints the verdict so far, and returns the exit code
     */
    static StopSignals exitWith(Callable<Integer> verdict) {
        return run(() -> {
            int exit;
            try {
                exit = verdict.call();
            } catch (Throwable e) { // the JVM must end in any case
                exit = Main.failed(e);
            }
            System.exit(exit);
        });
    }

    private static Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("sun.misc." + name);
    }

    /** Installs a handler, and returns the previous one. */
    @SuppressWarnings("nullness") // the method is static, and never returns null
    private static Object handle(Object signal, Object handler) throws ReflectiveOperationException {
        Method handle = type("Signal").getMethod("handle", type("Signal"), type("SignalHandler"));
        return handle.invoke(null, signal, handler);
    }

    @SuppressWarnings("nullness") // the proxy is never null
    private Object handler() throws ReflectiveOperationException {
        MethodHandle onSignal = MethodHandles.lookup().bind(this, "onSignal", MethodType.methodType(void.class));
        return MethodHandleProxies.asInterfaceInstance(
                type("SignalHandler"), MethodHandles.dropArguments(onSignal, 0, Object.class));
    }

    @SuppressWarnings("UnusedMethod") // called through the method handle
    private synchronized void onSignal() {
        if (!isDone) {
            isDone = true;
            action.run();
        }
    }

    /**
     * Waits for the action if it is running. If no signal has arrived, restores the previous handlers. Otherwise
     * signals stay ignored, so that a second one cannot cut the report short.
     */
    @Override
    public synchronized void close() {
        if (!isDone) {
            isDone = true;
            replaced.forEach((signal, previous) -> {
                try {
                    handle(signal, previous);
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            });
        }
    }
}
