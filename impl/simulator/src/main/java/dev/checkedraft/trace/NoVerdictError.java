package dev.checkedraft.trace;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Fails a test that has found no bug, but could not check what it was asked to. jqwik shrinks only to errors of the
 * same class, so a real failure cannot shrink to an input that is merely too small to check.
 */
public final class NoVerdictError extends AssertionError {
    private static final long serialVersionUID = 1L;

    public NoVerdictError(String message) {
        super(message);
    }

    public NoVerdictError(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
