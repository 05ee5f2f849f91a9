package dev.checkedraft.drive;

import dev.checkedraft.schedule.Setup;
import java.util.List;

/** Connects a port or an existing implementation to a {@link ClusterRun}. Reused across runs; not thread-safe. */
public interface Adapter {
    /** The reusable processes, one per node; empty if the nodes are objects in this JVM. */
    List<DrivenProcess> processes();

    /** The names of the optional features, such as prevote, that are enabled in a run with this setup. */
    List<String> options(Setup setup);

    /**
     * Adds the nodes to a run, and starts them and the run's {@link SpecChecker}.
     *
     * @param fresh whether each node needs a new process
     */
    void start(ClusterRun run, boolean fresh);

    /**
     * True for a port, which is deterministic, follows Raft.tla exactly and persists each step atomically. False for an
     * existing implementation.
     */
    boolean isPort();

    /** Whether links are FIFO, never duplicate, and are reset when the recipient restarts. They may lose messages. */
    default boolean hasOrderedLinks() {
        return false;
    }
}
