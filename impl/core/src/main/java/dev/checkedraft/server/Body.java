package dev.checkedraft.server;

import dev.checkedraft.core.Guard;
import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import java.util.Set;

/** What a {@link Packet} says. */
sealed interface Body {
    long term();

    String from();

    String to();

    /** A message of figure 2, with what the server adds to it. */
    sealed interface OfCore extends Body {
        Message message();

        @Override
        default long term() {
            return message().term();
        }

        @Override
        default String from() {
            return message().from();
        }

        @Override
        default String to() {
            return message().to();
        }
    }

    /** A request for a vote. It is {@code released} if the candidate stands because it got a {@link TimeoutNow}. */
    record Vote(RequestVote message, boolean released) implements OfCore {}

    record VoteResponse(RequestVoteResponse message) implements OfCore {}

    /**
     * Entries, or a heartbeat.
     *
     * @param attempt how often the leader has begun to send to this follower; the response repeats it
     * @param acknowledged the last index that the follower has acknowledged, by which it notices that it lost data
     */
    record Append(AppendEntries message, long attempt, long acknowledged) implements OfCore {}

    /** A response with the request's {@code attempt}; with 0 if that was a snapshot, or of an earlier term. */
    record AppendResponse(AppendEntriesResponse message, long attempt) implements OfCore {}

    /**
     * A snapshot, whose data the caller carries.
     *
     * @param target the voters of the snapshot or, in joint consensus, the new ones
     * @param name the sender's name for the snapshot
     */
    record Install(InstallSnapshot message, Set<String> target, String name) implements Body {
        public Install {
            Configurations.checkTarget(message.snapshot().voters(), target);
        }

        @Override
        public long term() {
            return message.term();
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

    /** Asks for a PreVote. Its {@code term} is that of the election which would start; the response repeats it. */
    record PreVote(long term, String from, String to, long lastLogIndex, long lastLogTerm) implements Body {}

    record PreVoteResponse(long term, String from, String to, boolean voteGranted) implements Body {}

    /** The leader of this term has given up its lease, and asks the recipient to stand. */
    record TimeoutNow(long term, String from, String to) implements Body {}

    record Confirm(Guard.Confirm message) implements Body {
        @Override
        public long term() {
            return message.term();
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

    record ConfirmResponse(Guard.ConfirmResponse message) implements Body {
        @Override
        public long term() {
            return message.term();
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
}
