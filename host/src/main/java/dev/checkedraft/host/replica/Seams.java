package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.table.Sessions;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.StepObserver;

/** The parts of a replica that the simulator and torture replace. The defaults are those for production. */
public interface Seams {
    /** The clock for leases, and for the time that a turn may spend on commands. */
    default long nanoTime() {
        return System.nanoTime();
    }

    /** The sessions of a node that starts from this store. */
    default Sessions sessions(Store store) {
        return new Sessions();
    }

    /** Changes the settings of the next server, after a tracer has been attached. */
    default void adjust(ServerBuilder builder) {}

    /** The observer of the next server. It must pass all on to the tracer, which does nothing if there is no trace. */
    default StepObserver observer(StepObserver tracer) {
        return tracer;
    }

    /** Whether a leader makes sure that it still leads before it answers a read. Anything else is a fault. */
    default boolean confirmsReads() {
        return true;
    }

    /** Whether leadership transfers wait for the successor's state machine. */
    default boolean probesSuccessors() {
        return true;
    }
}
