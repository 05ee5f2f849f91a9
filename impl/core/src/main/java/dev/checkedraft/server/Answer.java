package dev.checkedraft.server;

import org.checkerframework.checker.nullness.qual.Nullable;

/** How a request has ended. Each request gets exactly one answer, unless its server crashes first. Immutable. */
public final class Answer {
    /** Whether a request has taken effect. */
    public enum Outcome {
        /** It has taken effect, exactly once. */
        DONE,
        /** It has had no effect, and never will. It is safe to repeat. */
        REFUSED,
        /** It may have taken effect, or may do so later. A write that is repeated may be applied twice. */
        UNKNOWN
    }

    /** Why a request is not done. Later versions may add reasons. */
    public enum Reason {
        /** This server does not lead, or has stopped leading: ask {@link #leader}, or try again later. */
        NOT_LEADER,
        /** This server is handing its leadership to another, also because it is being removed: try again later. */
        TRANSFERRING,
        /** Too much is waiting already, or another change of the voters is under way: try again later. */
        BUSY,
        /** The command is larger than {@link ServerBuilder#maxWaitingBytes} allows. */
        TOO_LARGE,
        /** The request was not decided within {@link ServerBuilder#requestTimeout}; a transfer, in an election timeout. */
        TIMEOUT,
        /** The successor does not respond, or a change has waited in vain for the {@link Status#awaitedServers}. */
        UNAVAILABLE,
        /** The successor has no vote. */
        NOT_A_VOTER,
        /** The voters are not the ones that the change expects. */
        OTHER_VOTERS,
        /** A later change of the voters, or a later transfer, has replaced this one before it began. */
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

    /** The number that the server returned for the request. */
    public long request() {
        return request;
    }

    public Outcome outcome() {
        return outcome;
    }

    /** Why the request is not done; null if it is. */
    public @Nullable Reason reason() {
        return reason;
    }

    /** The leader, as far as the server knew when it answered; null if it knew none. Only a hint. */
    public @Nullable String leader() {
        return leader;
    }

    /**
     * For a write that is done, the index of its {@link Command}, which is in the same Output. For any other request
     * that is done, an index that the state machine has reached after this Output. Otherwise 0.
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
