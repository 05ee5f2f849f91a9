package dev.checkedraft.host.service;

import java.util.concurrent.CompletableFuture;

/**
 * The requests that a client makes to a replicated service. Code that depends on this interface runs on a {@code RaftHost}
 * in production and on a {@code SimulatedHost} in tests. Later versions add only default methods.
 *
 * <p>Requests are linearizable, and concurrent ones may take effect in any order. A future fails only with a {@link
 * RaftException}, whose reason says whether the request may have taken effect.
 */
public interface RaftClient {
    /**
     * Applies a command at most once, and returns the reply of {@link StateMachine#apply}. A retry after {@code UNKNOWN}
     * may apply it a second time. Use a session where that matters.
     */
    CompletableFuture<String> write(String command);

    /**
     * Like {@link #write(String)}, but safe to retry: a call with the session's last {@code seq} applies nothing, and gets
     * the same reply or rejection again. Once a later write is applied, an earlier one fails with {@code CONFLICT}.
     *
     * @param seq 1 for the session's first write, and a higher number for each further one
     */
    CompletableFuture<String> write(long session, long seq, String command);

    /** Opens a session for one client, and returns its number. Once it has expired, its writes fail with {@code NO_SESSION}. */
    CompletableFuture<Long> openSession();

    /** Returns the reply of {@link StateMachine#query}, which sees every write that completed before this call. */
    CompletableFuture<String> read(String question);
}
