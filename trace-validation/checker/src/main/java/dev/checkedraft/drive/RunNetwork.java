package dev.checkedraft.drive;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.NetworkMessage.Origin;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Network;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** All messages sent in a run, indexed by their contents and by the steps that sent them. */
final class RunNetwork {
    final Network<NetworkMessage> links;
    /** All messages, in the order in which they were sent. */
    final List<NetworkMessage> sent = new ArrayList<>();

    private final Map<Origin, NetworkMessage> byOrigin = new HashMap<>();
    /** For each content, the first message that had it. */
    private final Map<Object, NetworkMessage> first = new HashMap<>();

    RunNetwork(int nodes) {
        links = new Network<>(nodes, Network.ALL);
    }

    /** Puts a message in flight, in the step with this id. */
    void send(int step, int from, int to, MessageKind kind, Map<String, Object> fields, Object payload) {
        Origin origin = new Origin(step, kind, to, 0);
        while (byOrigin.containsKey(origin)) {
            origin = new Origin(step, kind, to, origin.ordinal() + 1);
        }
        NetworkMessage message = new NetworkMessage(fields, payload, from, origin);
        links.send(message);
        sent.add(message);
        byOrigin.put(origin, message);
        first.putIfAbsent(message.content(), message);
    }

    /** Attributes all messages from this position in {@link #sent} on to the step with this id. */
    void mergeSteps(int from, int step) {
        List<NetworkMessage> messages = sent.subList(from, sent.size());
        messages.forEach(message -> byOrigin.remove(message.origin));
        Map<Origin, Integer> counts = new HashMap<>();
        for (NetworkMessage message : messages) {
            Origin first = new Origin(step, message.kind(), message.to(), 0);
            int earlier = counts.getOrDefault(first, 0);
            counts.put(first, earlier + 1);
            message.origin = new Origin(step, message.kind(), message.to(), earlier);
            byOrigin.put(message.origin, message);
        }
    }

    /** The first message with the same content; it is equivalent to this one. */
    NetworkMessage first(NetworkMessage message) {
        return first.getOrDefault(message.content(), message);
    }

    /** The message that a step refers to; null if there is none, or it was not sent. */
    @Nullable
    NetworkMessage find(Item step) {
        MessageRef ref = step.decision().message();
        MessageKind kind = ref == null ? null : ref.kind();
        if (ref == null) {
            return null;
        }
        return step.sentBy() < 0 || kind == null
                ? links.find(ref)
                : byOrigin.get(new Origin(step.sentBy(), kind, ref.to(), step.ordinal()));
    }

    /** Loses some of the messages in flight. */
    void lose(Predicate<NetworkMessage> which) {
        links.inFlight().stream().filter(which).toList().forEach(links::lose);
    }
}
