package dev.checkedraft.replay;

import dev.checkedraft.replay.messages.MessageStore;
import dev.checkedraft.replay.tlc.EventValues;
import dev.checkedraft.replay.tlc.PackedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The responses that events ahead of the witness search report in full. If servers log different fields, the event that sends
 * such a response may say nothing about it, and the search has to pick a request that leads to exactly that response.
 */
final class AwaitedReplies {
    /** How many responses of one link to look ahead. */
    private static final int HORIZON = 16;

    /** The sender and the receiver of responses, by their indexes. */
    private record Link(int from, int to) {}

    /** A node in the list of one link's responses, in the order in which their receiver handles them. */
    private static final class Node {
        private final @Nullable PackedMessage reply;
        private @Nullable Node next;

        Node(@Nullable PackedMessage reply) {
            this.reply = reply;
        }
    }

    /** For each link, the node of the last response that was read ahead. */
    private final Map<Link, Node> last = new HashMap<>();

    /** For each link, the node of the last response that was replayed. */
    private final Map<Link, Node> replayed = new LinkedHashMap<>();

    private final Map<EventValues, Node> nodes = new WeakHashMap<>();

    /** Adds the next event of its server. */
    void foresee(EventValues values) {
        PackedMessage reply = values.handled;
        if (reply != null && reply.isResponse() && reply.isComplete()) {
            Link link = linkOf(reply);
            Node previous = last.get(link);
            if (previous == null) {
                previous = new Node(null);
                replayed.put(link, previous);
            }
            Node node = new Node(reply);
            previous.next = node;
            last.put(link, node);
            nodes.put(values, node);
        }
    }

    private static Link linkOf(PackedMessage reply) {
        return new Link(reply.get(PackedMessage.FROM), reply.get(PackedMessage.TO));
    }

    /** Notes that an event was replayed. */
    void pass(EventValues values) {
        Node node = nodes.get(values);
        PackedMessage reply = values.handled;
        if (node != null && reply != null) {
            replayed.put(linkOf(reply), node);
        }
    }

    /** The next responses of a server that are not in the store yet: at most {@code most} for each receiver. */
    List<PackedMessage> from(int server, MessageStore store, int most) {
        List<PackedMessage> awaited = new ArrayList<>();
        replayed.forEach((link, done) -> {
            int end = awaited.size() + most;
            Node node = link.from == server ? done.next : null;
            for (int k = 0; k < HORIZON && node != null && awaited.size() < end; k++) {
                PackedMessage reply = node.reply;
                if (reply != null && store.find(reply) == null && !awaited.contains(reply)) {
                    awaited.add(reply);
                }
                node = node.next;
            }
        });
        return awaited;
    }

    /** Returns an action that makes the responses awaited again that are replayed from now on. */
    Runnable mark() {
        Map<Link, Node> now = new HashMap<>(replayed);
        return () -> replayed.putAll(now);
    }
}
