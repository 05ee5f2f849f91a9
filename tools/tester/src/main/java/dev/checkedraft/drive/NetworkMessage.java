package dev.checkedraft.drive;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.drive.client.Knowledge;
import dev.checkedraft.port.PortMessage;
import dev.checkedraft.port.PortText;
import dev.checkedraft.schedule.Envelope;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.ReportedMessage;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A message in the simulated network. It is identified by the step that sent it, so that it keeps its identity when
 * shrinking removes other steps.
 */
public final class NetworkMessage extends Envelope<PortMessage> {
    /** The data delivered to the recipient. Messages with equal payloads on one link are interchangeable. */
    public final Object payload;

    /** The message in the spec's terms; null if the spec has no such message, or the adapter did not describe it. */
    public final @Nullable ReportedMessage description;

    /** An upper bound on the last index of any snapshot that this message might carry. */
    long maxSnapshotIndex = Long.MAX_VALUE;

    /** The proposals that this message might carry. */
    Knowledge knowledge = Knowledge.NONE;

    /** The ID of the step that sent this message. */
    int sentBy;
    /** The number of earlier messages of the same kind that the same step sent to the recipient. */
    int ordinalInStep = 0;

    NetworkMessage(int step, int from, int to, MessageKind kind, PortMessage message, Object payload) {
        super(message, from, to, kind, step);
        this.payload = payload;
        this.description = message.reported();
        this.sentBy = step;
    }

    /** Whether an adapter has described this message as a snapshot. */
    public boolean isSnapshot() {
        return message().fields().get("entries") instanceof LogSize;
    }

    /** A key that is equal for interchangeable messages: those with the same sender, recipient and payload. */
    Object content() {
        return List.of(from(), to(), payload);
    }

    /** For example, {@code RequestVote from n1 (term 2, lastLogIndex 0, lastLogTerm 0)}. */
    @Override
    public String toString() {
        String from = " from " + NodeIds.name(from());
        return message().isNone()
                ? payload + from
                : PortText.type(message().fields()) + from + " " + message().text();
    }
}
