package dev.checkedraft.server;

/**
 * The state of a server that is rejoining after disk loss. It neither votes nor acknowledges entries until a leader has
 * allowed it to rejoin and sent it a sufficiently recent snapshot. See {@link Admission}.
 */
final class Rejoining {
    private final String rejoinId;
    private final Outbox outbox;

    /**
     * The minimum snapshot index that this server may install. It is 0 until a leader first allows it to rejoin, and
     * then never changes.
     */
    private long barrier = 0;

    Rejoining(String rejoinId, Outbox outbox) {
        this.rejoinId = rejoinId;
        this.outbox = outbox;
    }

    void handle(Body body) {
        boolean isAdmitted = false;
        if (body instanceof Body.Admit admit && admit.start().equals(rejoinId) && barrier == 0) {
            barrier = admit.barrier();
            isAdmitted = true;
        }
        if (isAdmitted || body instanceof Body.Append) {
            outbox.send(new Body.Rejoin(body.term(), body.to(), body.from(), rejoinId, barrier));
        }
    }

    /**
     * Whether the server has been allowed to rejoin, and a snapshot at this index is recent enough to make it a
     * follower.
     */
    boolean acceptsSnapshot(long snapshotIndex) {
        return barrier > 0 && snapshotIndex >= barrier;
    }
}
