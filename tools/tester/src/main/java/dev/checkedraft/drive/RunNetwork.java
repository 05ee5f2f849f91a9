package dev.checkedraft.drive;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.client.Knowledge;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.MessageRef;
import dev.checkedraft.schedule.Network;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The simulated network of a run. It keeps every message sent, indexed by content and by sending step. */
final class RunNetwork {
    final Network<NetworkMessage> links;
    /** All messages, in the order in which they were sent. */
    final List<NetworkMessage> sent = new ArrayList<>();

    private record Origin(int step, MessageKind kind, int to) {}

    private final Map<Origin, List<NetworkMessage>> byOrigin = new HashMap<>();
    private final Map<Object, NetworkMessage> firstByContent = new HashMap<>();

    RunNetwork(int nodes) {
        links = new Network<>(nodes, Network.ALL);
    }

    /** Sends a message whose sender can know of these proposals. */
    void send(NetworkMessage message, Knowledge knowledge) {
        links.send(message);
        sent.add(message);
        attributeToStep(message, message.sentBy);
        message.knowledge = knowledge;
        // The first message with this content may be delivered in place of this one.
        firstByContent.computeIfAbsent(message.content(), _ -> message).knowledge = knowledge;
    }

    /** Attributes the messages from this position in {@link #sent} onward to one step. */
    void mergeSteps(int from, int step) {
        List<NetworkMessage> messages = sent.subList(from, sent.size());
        messages.forEach(message -> byOrigin.remove(new Origin(message.sentBy, message.kind(), message.to())));
        messages.forEach(message -> attributeToStep(message, step));
    }

    private void attributeToStep(NetworkMessage message, int step) {
        List<NetworkMessage> siblings =
                byOrigin.computeIfAbsent(new Origin(step, message.kind(), message.to()), origin -> new ArrayList<>());
        message.sentBy = step;
        message.ordinalInStep = siblings.size();
        siblings.add(message);
    }

    NetworkMessage firstWithSameContent(NetworkMessage message) {
        return firstByContent.getOrDefault(message.content(), message);
    }

    /** The message that a step refers to, found by its sending step if that is known; null if there is none. */
    @Nullable
    NetworkMessage find(Item step) {
        MessageRef ref = step.decision().message();
        if (ref == null) {
            return null;
        }
        MessageKind kind = ref.kind();
        if (kind == null || step.sentBy() < 0) {
            return links.find(ref);
        }
        List<NetworkMessage> siblings = byOrigin.getOrDefault(new Origin(step.sentBy(), kind, ref.to()), List.of());
        return step.ordinal() < siblings.size() ? siblings.get(step.ordinal()) : null;
    }

    void drop(Predicate<NetworkMessage> filter) {
        links.inFlight().stream().filter(filter).toList().forEach(links::lose);
    }
}
