package dev.checkedraft.sim;

import dev.checkedraft.core.Guard;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.ServerInternals;

/** Describes the packets of a {@code RaftServer} to the simulator. */
public final class Packets {
    private static final ServerInternals.ElectionMessages ELECTION_MESSAGES = new ServerInternals.ElectionMessages() {
        @Override
        public Object preVote(long term, String from, String to, long lastLogIndex, long lastLogTerm) {
            return new PreVote(term, from, to, lastLogIndex, lastLogTerm);
        }

        @Override
        public Object preVoteResponse(long term, String from, String to, boolean voteGranted) {
            return new PreVoteResponse(term, from, to, voteGranted);
        }

        @Override
        public Object timeoutNow(long term, String from, String to) {
            return new TimeoutNow(term, from, to);
        }
    };

    private Packets() {}

    /** The message in a packet, for checks and transcripts: see {@link ServerInternals#message}. */
    public static Object content(Packet packet) {
        return ServerInternals.message(packet, ELECTION_MESSAGES);
    }

    /** The message kind that schedules use for a packet whose content has no equivalent in the spec. */
    public static MessageKind kind(Object content) {
        if (content instanceof Guard.Confirm) {
            return MessageKind.APPEND_ENTRIES;
        } else if (content instanceof Guard.ConfirmResponse || content instanceof Packet) {
            return MessageKind.APPEND_ENTRIES_RESPONSE;
        }
        return content instanceof PreVoteResponse ? MessageKind.REQUEST_VOTE_RESPONSE : MessageKind.REQUEST_VOTE;
    }
}
