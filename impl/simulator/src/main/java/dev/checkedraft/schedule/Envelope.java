package dev.checkedraft.schedule;

import dev.checkedraft.core.MessageKind;

/**
 * A message that was sent: in flight, or remembered so that it can arrive again.
 *
 * @param <M> the type of message
 */
public class Envelope<M> {
    private final M message;
    private final int from;
    private final int to;
    private final MessageKind kind;
    private final long sentAt;

    // Set by the network when the message is sent.
    int ordinal = 0;
    int ordinalOnLink = 0;
    long age = 0;

    /** The number of copies in flight. */
    int copies = 0;

    /** The position in {@link Network}'s list of packets in flight, if it is in flight. */
    int slot = 0;

    /** Whether a copy was delivered. */
    boolean delivered = false;

    /** @param sentAt the number of the step that sends it */
    public Envelope(M message, int from, int to, MessageKind kind, long sentAt) {
        this.message = message;
        this.from = from;
        this.to = to;
        this.kind = kind;
        this.sentAt = sentAt;
    }

    public M message() {
        return message;
    }

    public int from() {
        return from;
    }

    public int to() {
        return to;
    }

    public MessageKind kind() {
        return kind;
    }

    /** The number of messages sent before this one on all links: a lower number means an older message. */
    public long age() {
        return age;
    }

    /** The number of the step that sent it. */
    public long sentAt() {
        return sentAt;
    }

    public boolean isInFlight() {
        return copies > 0;
    }

    /** Whether it has been delivered at least once. */
    public boolean isDelivered() {
        return delivered;
    }

    /** The reference by which decisions name this message: its link, its kind, and its ordinal for that link and kind. */
    public MessageRef ref() {
        return new MessageRef(from, to, kind, ordinal);
    }

    /** A reference that claims no kind: this message's link, and its ordinal among all messages on that link. */
    public MessageRef refOnLink() {
        return new MessageRef(from, to, null, ordinalOnLink);
    }
}
