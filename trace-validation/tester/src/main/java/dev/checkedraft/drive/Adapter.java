package dev.checkedraft.drive;

import dev.checkedraft.schedule.Setup;
import java.util.List;

/** Connects one kind of Raft implementation to a {@link ClusterRun}. Serves one run after another; not thread-safe. */
public interface Adapter {

    /** The processes, by node, which later runs reuse; empty if the nodes are objects in this JVM. */
    List<DrivenProcess> processes();

    /** The names of the options that are enabled in a run with this setup. */
    List<String> options(Setup setup);

    /**
     * Adds the nodes to a run, and starts them and its {@link SpecChecker}.
     *
     * @param fresh whether each node needs a new process
     */
    void start(ClusterRun run, boolean fresh);

    /**
     * Whether the nodes must behave exactly as WRITE-A-PORT.md says: they are deterministic, follow Raft.tla, and persist all
     * changes of a step at once. An existing Raft need not.
     */
    boolean isExact();

    /**
     * Whether messages arrive in the order in which they were sent, at most once, and not after a restart of the
     * receiver. Some may still be lost.
     */
    default boolean hasOrderedLinks() {
        return false;
    }
}
