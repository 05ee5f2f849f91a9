package dev.checkedraft.options;

import dev.checkedraft.core.Ready;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Starts a node's elections. Internal: the cluster's nodes start theirs only through {@code Guard}. */
@FunctionalInterface
public interface Candidacy {
    /**
     * Starts an election; null if the node must not.
     *
     * @param released whether the node's leader has asked it to
     */
    @Nullable
    Ready stand(boolean released);
}
