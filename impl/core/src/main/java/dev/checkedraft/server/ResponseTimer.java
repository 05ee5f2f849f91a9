package dev.checkedraft.server;

import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.kernel.Controls;
import dev.checkedraft.kernel.Disk;
import dev.checkedraft.kernel.Following;
import dev.checkedraft.kernel.Node;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Decides when a follower sends the responses that {@link Following} holds. */
final class ResponseTimer {
    private final Settings settings;
    private final Node node;
    private final Disk disk;
    private final Following following;

    // The last acknowledgement sent.
    private long lastAckedTerm = 0;
    private long lastAckedIndex = 0;

    /**
     * Set on each tick while an acknowledgement waits for fsync. The follower then acknowledges its durable index
     * again, so that the leader still considers it active.
     */
    private boolean isKeepAliveDue = false;

    ResponseTimer(Settings settings, Controls controls) {
        this.settings = settings;
        node = controls.node();
        disk = controls.disk();
        following = controls.following();
    }

    void tick() {
        isKeepAliveDue = following.pendingAckIndex() >= 0;
    }

    private boolean isAckDue() {
        long pending = following.pendingAckIndex();
        long acked = lastAckedTerm == node.term() ? lastAckedIndex : 0;
        return pending >= 0 && (isKeepAliveDue || pending <= disk.durableIndex() || disk.durableIndex() > acked);
    }

    boolean hasOutput() {
        return following.isCurrent() && (following.hasResponses() || isAckDue());
    }

    /**
     * Sends the pending responses. Requires {@link Disk#isGateOpen}. Returns the acknowledgement if it was capped at the
     * durable index.
     */
    @Nullable
    AppendEntriesResponse send() {
        AppendEntriesResponse ack = isAckDue() ? following.acknowledge() : null;
        if (ack != null) {
            lastAckedTerm = node.term();
            lastAckedIndex = ack.matchIndex();
            isKeepAliveDue = false;
            settings.observer().acknowledges(lastAckedIndex);
        }
        following.sendResponses();
        return following.pendingAckIndex() >= 0 ? ack : null;
    }
}
