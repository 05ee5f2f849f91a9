package dev.checkedraft.host.message;

/** Carries envelopes to peers, without waiting. They may be lost, duplicated and reordered. */
@FunctionalInterface
public interface Network {
    void send(Envelope envelope);

    /** Whether so much is queued for a peer that replies should wait. If so, the node gets a turn when that has left. */
    default boolean isCongested(String peer) {
        return false;
    }
}
