package dev.checkedraft.cluster.replica;

/** Sends messages to peers, without waiting. Messages may be lost, duplicated and reordered. */
@FunctionalInterface
public interface Transport {
    /** Sends a message to {@code message.to()}, which receives it as an input. */
    void send(Input.PeerMessage message);

    /** Messages that are sent from now on are not traced. */
    default void untraced() {}

    /** The node is about to step down for lack of a quorum. The simulator must see its state before that. */
    default void stepsDown() {}
}
