package dev.checkedraft.host.message;

/** Sends envelopes to peers, without blocking. An envelope may be lost, duplicated or reordered. */
@FunctionalInterface
public interface Network {
    void send(Envelope envelope);

    /**
     * Whether the send queue for a peer is so long that the replica should hold back large replies and read results.
     * After returning true, the network must give the replica another turn once that queue has drained, so that the
     * replica can send what it has held back.
     */
    default boolean isCongested(String peer) {
        return false;
    }
}
