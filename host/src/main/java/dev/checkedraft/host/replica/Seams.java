package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.Store;
import dev.checkedraft.host.table.Sessions;
import dev.checkedraft.server.ServerBuilder;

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

    /** Whether a leader makes sure that it still leads before it answers a read. Anything else is a fault. */
    default boolean confirmsReads() {
        return true;
    }
}
