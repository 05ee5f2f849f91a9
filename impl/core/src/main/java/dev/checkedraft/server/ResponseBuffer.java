package dev.checkedraft.server;

import dev.checkedraft.core.Guard;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Coalesces a follower's responses to the leader, so that each {@link Output} has at most one acknowledgement, one
 * rejection and one ReadIndex heartbeat response. Acknowledgements never exceed the last index on disk.
 */
final class ResponseBuffer {
    private final GuardedNode core;
    private final DurabilityGate gate;
    private final Outbox outbox;

    /**
     * The term of all pending responses. They are dropped when the term changes, because a new leader may have
     * truncated the entries they acknowledge.
     */
    private long term = 0;

    /**
     * The pending acknowledgement with the highest match index. It stays pending until all the entries it covers are
     * durable and acknowledged.
     */
    private @Nullable AppendEntriesResponse pendingAck = null;

    private long pendingAckAttempt = 0;
    /** The match index of the last acknowledgement sent in this term. */
    private long lastAckedIndex = 0;

    /**
     * Set on each tick while an acknowledgement waits for fsync. The follower then acknowledges its durable index
     * again, so that the leader still considers it active.
     */
    private boolean isKeepAliveDue = false;

    private Body.@Nullable AppendResponse pendingRejection = null;
    private Guard.@Nullable ConfirmResponse pendingConfirmation = null;

    ResponseBuffer(GuardedNode core, DurabilityGate gate, Outbox outbox) {
        this.core = core;
        this.gate = gate;
        this.outbox = outbox;
    }

    private void dropIfTermChanged() {
        if (term != core.term()) {
            term = core.term();
            pendingAck = null;
            lastAckedIndex = 0;
            pendingRejection = null;
            pendingConfirmation = null;
        }
    }

    void add(AppendEntriesResponse m, long attempt) {
        dropIfTermChanged();
        Body.AppendResponse rejection = pendingRejection;
        if (!m.success()) {
            // Keep only the first rejection of the latest replication attempt. The leader lowers nextIndex on that one,
            // and ignores the rest as stale.
            if (rejection == null || attempt > rejection.attempt()) {
                pendingRejection = new Body.AppendResponse(m, attempt);
            }
            return;
        }
        if (rejection != null && rejection.message().matchIndex() <= m.matchIndex()) {
            pendingRejection = null;
        }
        if (pendingAck == null || m.matchIndex() >= pendingAck.matchIndex()) {
            pendingAck = m;
            pendingAckAttempt = attempt;
        }
    }

    void add(Guard.ConfirmResponse m) {
        dropIfTermChanged();
        Guard.ConfirmResponse previous = pendingConfirmation;
        if (previous == null || (m.round() >= previous.round() && m.stamp() >= previous.stamp())) {
            pendingConfirmation = m;
        }
    }

    void tick() {
        isKeepAliveDue = pendingAck != null;
    }

    private boolean isAckDue() {
        AppendEntriesResponse m = pendingAck;
        return m != null
                && (isKeepAliveDue || m.matchIndex() <= gate.durableIndex() || gate.durableIndex() > lastAckedIndex);
    }

    boolean hasOutput() {
        return term == core.term() && (pendingRejection != null || pendingConfirmation != null || isAckDue());
    }

    /** Sends the pending responses. Requires {@link DurabilityGate#isOpen}. */
    void send() {
        dropIfTermChanged();
        AppendEntriesResponse ack = pendingAck;
        if (ack != null && isAckDue()) {
            lastAckedIndex = Math.min(ack.matchIndex(), gate.durableIndex());
            boolean isFullyDurable = lastAckedIndex == ack.matchIndex();
            core.sendAck(ack, lastAckedIndex, pendingAckAttempt);
            pendingAck = isFullyDurable ? null : ack;
            isKeepAliveDue = false;
        }
        Body.AppendResponse rejection = pendingRejection;
        if (rejection != null) {
            pendingRejection = null;
            outbox.send(rejection);
        }
        Guard.ConfirmResponse confirmation = pendingConfirmation;
        if (confirmation != null) {
            pendingConfirmation = null;
            outbox.send(new Body.ConfirmResponse(confirmation));
        }
    }
}
