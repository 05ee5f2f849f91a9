package dev.checkedraft.server;

import dev.checkedraft.core.InvalidInputException;
import java.io.UncheckedIOException;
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

    void checkRunning() {
        if (failure != null) {
            throw stopped(failure);
        }
    }

    /**
     * Stops the server, and returns the exception to throw. That is never an {@link IllegalArgumentException}, which
     * would tell the application that nothing has changed.
     */
    RuntimeException stop(Throwable e) {
        if (failure == null) {
            failure = e;
        }
        if (e instanceof Error error) {
            throw error;
        } else if (e instanceof InvalidInputException) {
            return new IllegalStateException(
                    e.getMessage() + ", so a server has lost saved records, or two have the same name", e);
        }
        return e instanceof RuntimeException other && !(e instanceof IllegalArgumentException) ? other : stopped(e);
    }

    private RuntimeException stopped(Throwable cause) {
        if (cause instanceof UncheckedIOException traceFailure) {
            return traceFailure; // ServerTracer.traceTo promises that the server keeps throwing this.
        }
        return new IllegalStateException(
                id + " has stopped, and must be restarted from its durable state, after " + cause, cause);
    }
}
