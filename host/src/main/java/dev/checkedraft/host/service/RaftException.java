package dev.checkedraft.host.service;

import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A failed request. Unless the reason is {@code UNKNOWN}, this call has had no effect and never will. An earlier
 * attempt at the same write still may.
 */
public final class RaftException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Why a request failed. Later versions may add reasons. */
    public enum Reason {
        /** The request may have taken effect, or may do so later. Retry a write only if it has a session. */
        UNKNOWN,
        /** The request cannot be served now, for example because no leader is known or a node is overloaded. Retry later. */
        BUSY,
        /** The request was rejected by the state machine, exceeds a limit, or names an ineligible node. */
        INVALID,
        /**
         * The session has applied a later write, another membership change is in progress, or the target of a
         * leadership transfer does not respond.
         */
        CONFLICT,
        /** The session is unknown or has expired. An earlier attempt at this write may have taken effect. */
        NO_SESSION,
        /**
         * The table has reached its memory limit. Commands that do not {@link StateMachine#grows grow} it still work.
         */
        FULL,
        /** The replicas have diverged and no majority agrees with the leader, so no reply can be trusted. */
        DIVERGED,
        /** Membership changes and leadership transfers must go to the {@link #leader}. */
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
    @SuppressWarnings("OverrideThrowableToString") // logs show the reason, while getMessage() stays the Rejection's
    public String toString() {
        return reason + ": " + getMessage();
    }
}
