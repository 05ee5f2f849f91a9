package dev.checkedraft.schedule;

import dev.checkedraft.core.MessageKind;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Refers to a message sent on a link. Messages no longer in flight can be referred to as well, so that old ones can
 * arrive again.
 *
 * @param from the sender
 * @param to the receiver
 * @param kind the kind of message; null for any kind, which the text form calls {@code Message}
 * @param ordinal k for the k-th message of its kind sent on the link, -k for the k-th last, 0 for the oldest in flight
 */
public record MessageRef(int from, int to, @Nullable MessageKind kind, int ordinal) {
    /** The word in the text form for a message of any kind. */
    static final String ANY_KIND = "Message";

    public MessageRef {
        NodeIds.check(from);
        NodeIds.check(to);
        if (from == to) {
            throw new IllegalArgumentException(NodeIds.name(from) + " has no link to itself");
        }
    }

    /** The oldest message in flight on a link. */
    public static MessageRef oldest(int from, int to) {
        return new MessageRef(from, to, null, 0);
    }

    /**
     * The same reference in a cluster without the given node, whose later nodes are renumbered; null if the message is
     * from or to that node.
     */
    @Nullable
    MessageRef without(int missing) {
        return from == missing || to == missing
                ? null
                : new MessageRef(NodeIds.without(from, missing), NodeIds.without(to, missing), kind, ordinal);
    }

    /** The text form: {@code n1 n2 AppendEntries 3}. */
    String text() {
        String link = NodeIds.name(from) + " " + NodeIds.name(to);
        if (kind == null) {
            return ordinal == 0 ? link : link + " " + ANY_KIND + " " + ordinal;
        }
        return link + " " + kind.label() + (ordinal == 0 ? "" : " " + ordinal);
    }
}
