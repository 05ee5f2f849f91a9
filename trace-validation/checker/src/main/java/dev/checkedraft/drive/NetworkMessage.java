package dev.checkedraft.drive;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.port.PortText;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Packet;
import java.util.List;
import java.util.Map;

/**
 * A message that a node has sent, with its fields; these are empty if the spec has no such message. It is identified by
 * the step that sent it, so that it keeps its identity when other steps are removed from the schedule.
 */
public final class NetworkMessage extends Packet<Map<String, Object>> {
    /** What the receiver gets. Messages with equal payloads on the same link may replace each other. */
    public final Object payload;

    Origin origin;

    /**
     * @param step the id of the step that sent the message
     * @param ordinal 0 for the first message of this kind that the step sent to the receiver
     */
    record Origin(int step, MessageKind kind, int to, int ordinal) {}

    NetworkMessage(Map<String, Object> fields, Object payload, int from, Origin origin) {
        super(fields, from, origin.to(), origin.kind(), origin.step());
        this.payload = payload;
        this.origin = origin;
    }

    Object content() {
        return List.of(from(), to(), payload);
    }

    /** For example, {@code RequestVote from n1 (term 2, lastLogIndex 0, lastLogTerm 0)}. */
    @Override
    public String toString() {
        String from = " from " + NodeIds.name(from());
        return message().isEmpty() ? payload + from : message().get("type") + from + " " + PortText.fields(message());
    }
}
