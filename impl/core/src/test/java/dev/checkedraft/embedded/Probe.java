package dev.checkedraft.embedded;

import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.ServerBuilder;
import java.time.Duration;
import java.util.Set;
import java.util.function.LongSupplier;

/** Sees the inputs and outputs of one host's servers, across restarts. */
public interface Probe {
    Probe NONE = new Probe() {};

    /** The lease settings of the next start. */
    default void leases(LongSupplier clock, Duration duration, Duration drift) {}

    /** The server is about to start, with a state machine at this index. */
    default void starts(ServerBuilder builder, long appliedIndex) {}

    /** The server is about to handle a packet. */
    default void receives(Packet packet) {}

    /** The server is not inside a call, so its invariants hold. Called before each packet and each output. */
    default void betweenInputs(RaftServer server) {}

    default void taken(Output output) {}

    /** The Save or record of an Output, if it has one, is on the disk. */
    default void persisted(Output output) {}

    /** The host has a new snapshot, of a state machine at this index. */
    default void stored(String snapshot, long index) {}

    /** Makes a request by running {@code call}, and returns its number. So do {@link #read} and {@link #change}. */
    default long write(String value, LongSupplier call) {
        return call.getAsLong();
    }

    default long read(LongSupplier call) {
        return call.getAsLong();
    }

    default long change(Set<String> voters, LongSupplier call) {
        return call.getAsLong();
    }
}
