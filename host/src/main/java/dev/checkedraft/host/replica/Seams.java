package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.table.Sessions;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.StepObserver;

/**
 * The parts of a replica that the simulator and the torture tests replace, for example to inject bugs. The defaults are
 * those for production.
 */
public interface Seams {
    /** The clock for leases, and for the time that a turn may spend on commands. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** Creates the session logic for a node that starts from this store. */
    default Sessions sessions(Store store) {
        return new Sessions();
    }

    /** Changes the settings of each server that the replica is about to build, after any tracer has been attached. */
    default void adjust(ServerBuilder builder) {}

    /**
     * The observer for each new server. It must forward every call to {@code tracer}, which does nothing if there is no
     * trace.
     */
    default StepObserver observer(StepObserver tracer) {
        return tracer;
    }

    /** Whether a leader confirms its leadership before it answers a read. Returning false injects a bug. */
    default boolean confirmsReads() {
        return true;
    }

    /** Whether leadership transfers wait for the successor's state machine. */
    default boolean probesSuccessors() {
        return true;
    }
}
