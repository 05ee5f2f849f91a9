package dev.checkedraft.threads;

import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.trace.StateFields;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The adapter interface for a Raft implementation with its own threads and clock. Wrap one server, and replace its
 * transport with {@link Surroundings#send}. {@link ThreadedRun} then provides the network, injects faults, generates
 * client load and validates the trace.
 *
 * <p>The methods are called by several threads, {@link #receive} by one at a time.
 */
public interface ThreadedServer {
    /**
     * The response to a request.
     *
     * @param message the response in the implementation's own form
     * @param told the message as it appears in the trace; null if it is not traced
     */
    record Reply(Object message, @Nullable MessageFields told) {}

    /**
     * Starts the server from its disk, which is empty at first. Called again after each crash. The server applies
     * entries to {@link Surroundings#machine}, which is empty after each start.
     */
    void start(Surroundings environment) throws IOException;

    /** Ends all threads of the server. It is already disconnected from its peers. */
    void stop() throws IOException;

    /**
     * The server's state, read under the lock that protects its term and role. Before returning, tell
     * {@link Surroundings#emitter} about any log changes since the last call.
     */
    StateFields state();

    /** The names of the state fields that the server always reports. They go into the trace header. */
    default Set<String> observes() {
        return Set.of("currentTerm", "votedFor", "role", "commitIndex", "matchIndex", "log");
    }

    /**
     * Handles a message completely before returning.
     *
     * @return the response; null if there is none, or if this thread has sent it as a separate message
     */
    @Nullable
    Reply receive(Object message) throws IOException;

    /**
     * Proposes a client's value. The future completes once the write is acknowledged; otherwise it fails or never
     * completes.
     */
    CompletableFuture<?> write(String value) throws IOException;

    /**
     * Starts a linearizable read. The future yields {@link Machine#last} of the state that was read. By default it
     * fails, which means that reads are not supported.
     */
    default CompletableFuture<Long> read() throws IOException {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /** Asks the server to transfer leadership to another one. */
    default void transfer(String to) throws IOException {}
}
