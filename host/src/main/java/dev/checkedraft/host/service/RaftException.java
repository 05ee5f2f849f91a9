package dev.checkedraft.host.service;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Why a request to a host has failed. This call has had no effect, and never will, unless the reason is {@code UNKNOWN}. That
 * says nothing about an earlier call for the same write.
 */
public final class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Later versions may add reasons. */
    public enum Reason {
        /** The request may have taken effect, or may do so later. Repeat a write only if it has a session. */
        UNKNOWN,
        /** No leader is known, or too much is waiting: try again later. */
        BUSY,
        /** The state machine has rejected it, or it is beyond a limit, or names a node that is not fit for it. */
        INVALID,
        /** The session has gone on to a later write. Or another change of the voters is under way, or a successor is silent. */
        CONFLICT,
        /** The session was never opened, or has been dropped. An earlier attempt at this write may have taken effect. */
        NO_SESSION,
        /** The table fills its share of the memory. Commands that do not {@link StateMachine#grows grow} it still work. */
        FULL,
        /** The nodes have different rows, and no majority agrees, so no answer can be trusted. */
        DIVERGED,
        /** Only the leader changes voters and hands over: ask {@link #leader}. */
        NOT_LEADER,
        /** This node had stopped before the request. */
        STOPPED
    }

    private final Reason reason;
    private final @Nullable String leader;

    public RaftException(Reason reason, String message, @Nullable String leader) {
        super(message, null, false, false);
        this.reason = reason;
        this.leader = leader;
    }

    public Reason reason() {
        return reason;
    }

    /** For {@code NOT_LEADER}, the leader as far as this node knows; else null. */
    public @Nullable String leader() {
        return leader;
    }

    @Override
    @SuppressWarnings(
            "OverrideThrowableToString") // a log shows the reason, and the message stays that of the Rejection
    public String toString() {
        return reason + ": " + getMessage();
    }
}
