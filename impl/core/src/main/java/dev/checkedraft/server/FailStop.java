package dev.checkedraft.server;

import dev.checkedraft.core.InvalidInputException;
import java.util.function.Supplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Stops a server for good once a step has thrown. The step may have left the kernel half updated, so the proof treats
 * every throwable as a crash.
 */
final class FailStop {
    private final String id;
    private @Nullable Throwable failure = null;

    FailStop(String id) {
        this.id = id;
    }

    /** Throws if the server has stopped. */
    private void checkRunning() {
        Throwable cause = failure;
        if (cause != null) {
            throw new IllegalStateException(
                    id + " has stopped, and must be restarted from its durable state, after " + cause, cause);
        }
    }

    void run(Runnable step) {
        checkRunning();
        try {
            step.run();
        } catch (Throwable e) {
            failure = e;
            hideIllegalArgument(e);
            throw e;
        }
    }

    <T> T call(Supplier<T> step) {
        checkRunning();
        return callEvenIfStopped(step);
    }

    <T> T callEvenIfStopped(Supplier<T> step) {
        try {
            return step.get();
        } catch (Throwable e) {
            failure = e;
            hideIllegalArgument(e);
            throw e;
        }
    }

    /** Replaces an {@link IllegalArgumentException}, which would tell the application that nothing has changed. */
    private void hideIllegalArgument(Throwable e) {
        if (e instanceof InvalidInputException) {
            throw new IllegalStateException(
                    e.getMessage() + ", so a server has lost saved records, or two have the same name", e);
        } else if (e instanceof IllegalArgumentException) {
            checkRunning();
        }
    }
}
