package dev.checkedraft.server;

import org.checkerframework.checker.nullness.qual.Nullable;

/** The result of a request. Each request gets exactly one answer, unless the server crashes first. Immutable. */
public final class Answer {
    /** Whether a request took effect. */
    public enum Outcome {
        /** The request took effect exactly once. */
        DONE,
        /** The request had no effect and never will. It is safe to retry. */
        REFUSED,
        /** The request may have taken effect, or may do so later. A retried write may be applied twice. */
        UNKNOWN
    }

    /** Why a request did not succeed. Later versions may add reasons. */
    public enum Reason {
        /** This server is not the leader, or has lost leadership. Retry at {@link #leader}, or later. */
        NOT_LEADER,
        /** This server is transferring leadership, possibly because it is being removed. Retry later. */
        TRANSFERRING,
        /** Too many requests are pending, or another membership change is in progress. Retry later. */
        BUSY,
        /** The command is larger than {@link ServerBuilder#maxWaitingBytes} allows. */
        TOO_LARGE,
        /**
         * The request exceeded {@link ServerBuilder#requestTimeout}, or a leadership transfer exceeded the maximum
         * election timeout.
         */
        TIMEOUT,
        /**
         * The transfer target is not responding, or a membership change timed out waiting for the
         * {@link Status#awaitedServers}.
         */
        UNAVAILABLE,
        /** The transfer target is not a voter. */
        NOT_A_VOTER,
        /** The current voters differ from those that the membership change expected. */
        OTHER_VOTERS,
        /** A newer membership change or leadership transfer superseded this one before it started. */
        REPLACED
    }

    private final long request;
    private final Outcome outcome;
    private final @Nullable Reason reason;
    private final @Nullable String leader;
    private final long index;

    Answer(long request, Outcome outcome, @Nullable Reason reason, @Nullable String leader, long index) {
        this.request = request;
        this.outcome = outcome;
        this.reason = reason;
        this.leader = leader;
        this.index = index;
    }

    /** The request ID that the server returned when the request was made. */
    public long request() {
        return request;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Why the request did not succeed; null if the outcome is {@code DONE}. */
    public @Nullable Reason reason() {
        return reason;
    }

    /** A hint: the leader known to the server when it answered, or null if it knew of none. */
    public @Nullable String leader() {
        return leader;
    }

    /**
     * For a successful write, the index of its {@link Command}, which is in the same output. For any other successful
     * request, an index that the state machine will have reached once this output is applied. Otherwise 0.
     *
     * <p>A read's index is at least that of every command that any server had delivered when the read was requested. You
     * may therefore serve the read once the state machine has applied all commands up to this index, even if later ones
     * are still waiting.
     */
    public long index() {
        return index;
    }

    @Override
    public String toString() {
        return "request " + request + ": " + outcome
                + (reason == null ? " at index " + index : ", " + reason + ", leader " + leader);
    }
}
