package dev.checkedraft.cluster.sim;

import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.DigestRequest;
import dev.checkedraft.host.message.PeerMessage.HasState;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.Outvoted;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.message.PeerMessage.Reply;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.message.PeerMessage.SnapshotProbe;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.Packet;
import dev.checkedraft.sim.Packets;
import dev.checkedraft.sim.Server;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node's message in the simulated network.
 *
 * @param content the decoded content of the server's packet in the message; the host's message itself if it has no
 *     packet, or is a snapshot chunk other than the last
 */
record SimulatedMessage(Envelope envelope, Object content) implements Server.Carrier {
    static SimulatedMessage of(Envelope envelope) {
        PeerMessage message = envelope.message();
        Packet packet = message instanceof RaftPacket raft
                ? raft.packet()
                : message instanceof SnapshotPart part && part.isLast() ? part.packet() : null;
        return new SimulatedMessage(envelope, packet == null ? message : Packets.content(packet));
    }

    /** The equivalent spec message, without a snapshot's entries; null if the spec has no such message. */
    @Nullable
    Message inSpec() {
        if (content instanceof InstallSnapshot m) {
            return new AppendEntries(m.term(), m.from(), m.to(), 0, 0, List.of(), m.leaderCommit());
        }
        return content instanceof Message m ? m : null;
    }

    /**
     * The kind by which schedules refer to this message. A host message counts as the Raft message that travels in the
     * same direction.
     */
    MessageKind kind() {
        Message inSpec = inSpec();
        if (inSpec != null) {
            return inSpec.kind();
        }
        return switch (envelope.message()) {
            case RaftPacket _ -> Packets.kind(content);
            case StateRequest _ -> MessageKind.REQUEST_VOTE;
            case NoState _, HasState _ -> MessageKind.REQUEST_VOTE_RESPONSE;
            case SnapshotPart _, SnapshotProbe _, Reply _, Outvoted _, DigestRequest _ -> MessageKind.APPEND_ENTRIES;
            default -> MessageKind.APPEND_ENTRIES_RESPONSE;
        };
    }

    @Override
    public String withoutProse() {
        if (content instanceof Reply reply) {
            Reason reason = reply.result().reason();
            if (reason != null) {
                return new Reply(reply.from(), reply.to(), reply.term(), reply.id(), Result.failed(reason, ""))
                        .toString();
            }
        }
        return toString();
    }

    @Override
    public String toString() {
        return content.toString();
    }
}
