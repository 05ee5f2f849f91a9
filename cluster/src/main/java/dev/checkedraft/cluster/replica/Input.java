package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.kv.Command;
import dev.checkedraft.cluster.kv.CommandResult.Reply;
import dev.checkedraft.cluster.snapshot.SnapshotMessage;
import dev.checkedraft.core.Message;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** An input of a node: a tick, a message from a peer, or a request. */
public sealed interface Input {
    /** The clock advanced by one tick. */
    record Tick() implements Input {}

    /**
     * The time, in ticks of a clock that continues while the node is stopped. With leases, each turn begins with this
     * input; the turn's other inputs arrived before that time.
     */
    record Time(long ticks) implements Input {}

    /** The next message from a peer is not traced. */
    record Untraced() implements Input {}

    /** A message from another node. */
    sealed interface PeerMessage extends Input {
        /** The sender's name. */
        String from();

        /** The receiver's name. */
        String to();

        Object message();

        /** The message type: the name of its record. */
        default String type() {
            return message().getClass().getSimpleName();
        }
    }

    /**
     * A message of the Raft algorithm.
     *
     * @param round the number of the read round that it belongs to; 0 for none
     * @param lease the value for {@link Promises}; 0 for none
     */
    record RaftMessage(Message message, long round, long lease) implements PeerMessage {
        public RaftMessage(Message message, long round) {
            this(message, round, 0);
        }

        @Override
        public String from() {
            return message.from();
        }

        @Override
        public String to() {
            return message.to();
        }
    }

    /** A part of a snapshot, or the response to one. */
    record SnapshotTransfer(SnapshotMessage message) implements PeerMessage {
        @Override
        public String from() {
            return message.from();
        }

        @Override
        public String to() {
            return message.to();
        }
    }

    /** A PreVote request or response. */
    record PreVoteMessage(PreVoting.Message message) implements PeerMessage {
        @Override
        public String from() {
            return message.from();
        }

        @Override
        public String to() {
            return message.to();
        }
    }

    /** A leader's request to take over: TimeoutNow. */
    record LeadershipTransfer(TimeoutNow message) implements PeerMessage {
        @Override
        public String from() {
            return message.from();
        }

        @Override
        public String to() {
            return message.to();
        }
    }

    /** An operator's request to add and remove voters. */
    record ChangeVoters(List<String> add, List<String> remove, Reply reply) implements Input {}

    /** An operator's request to transfer leadership to a node or, if it is null, to any suitable one. */
    record TransferLeadership(@Nullable String to, Reply reply) implements Input {}

    /** A client's write. */
    record Write(Command command, Reply reply) implements Input {}

    /** A client's read. */
    record Read(String key, Reply reply) implements Input {}
}
