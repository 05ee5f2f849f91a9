package dev.checkedraft.server;

/**
 * A server that has nothing saved, and may have lost a disk. It counts as down, and its core gets no input, until a
 * leader has granted its {@link Admission} and it has a snapshot that includes the barrier.
 */
final class Rejoining {
    private final String start;
    private final Outbox outbox;

    /** That of the first Admit; 0 before. */
    private long barrier = 0;

    Rejoining(String start, Outbox outbox) {
        this.start = start;
        this.outbox = outbox;
    }

    void handle(Body body) {
        boolean isAdmitted = false;
        if (body instanceof Body.Admit admit && admit.start().equals(start) && barrier == 0) {
            barrier = admit.barrier();
            isAdmitted = true;
        }
        if (isAdmitted || body instanceof Body.Append) {
            outbox.send(new Body.Rejoin(body.term(), body.to(), body.from(), start, barrier));
        }
    }

    /** Whether a snapshot of this index lets the server take part again. */
    boolean endsWith(long snapshotIndex) {
        return barrier > 0 && snapshotIndex >= barrier;
    }
}
