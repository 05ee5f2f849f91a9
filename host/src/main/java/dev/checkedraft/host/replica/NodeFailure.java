package dev.checkedraft.host.replica;

import org.checkerframework.checker.nullness.qual.Nullable;

/** A node must stop, because its data or that of its cluster cannot be trusted. The message says what to do. */
public final class NodeFailure extends IllegalStateException {
    private static final long serialVersionUID = 1;

    NodeFailure(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
