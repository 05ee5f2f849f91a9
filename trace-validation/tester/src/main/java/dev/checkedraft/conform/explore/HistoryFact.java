package dev.checkedraft.conform.explore;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVote;
import dev.checkedraft.core.Message.RequestVoteResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A permanent fact about a history, from which follows what {@code spec/Raft.tla} lets a correct server have sent
 * since. Together, the facts of a history represent all messages that were sent in it, or could have been sent without
 * changing the state of a server.
 */
sealed interface HistoryFact {
    /** The messages to a server that may have been sent. */
    List<Message> messagesTo(String server);

    HistoryFact renamed(Renaming names);

    /** The subject of this fact. Two facts with the same subject are combined by {@link #join}. */
    default Object subject() {
        return this;
    }

    /** Combines this with another fact about the same subject. */
    default HistoryFact join(HistoryFact other) {
        return this;
    }

    /** A candidate requested votes from all others, which may receive the request at any time. */
    record RequestedVotes(long term, String from, long lastLogIndex, long lastLogTerm) implements HistoryFact {
        @Override
        public List<Message> messagesTo(String server) {
            return server.equals(from)
                    ? List.of()
                    : List.of(new RequestVote(term, from, server, lastLogIndex, lastLogTerm));
        }

        @Override
        public HistoryFact renamed(Renaming names) {
            return new RequestedVotes(term, names.of(from), lastLogIndex, lastLogTerm);
        }
    }

    /**
     * A server granted a candidate its vote in a term, or was in a state in which it refuses a request of that
     * candidate.
     */
    record Voted(long term, String from, String to, boolean granted) implements HistoryFact {
        @Override
        public List<Message> messagesTo(String server) {
            return server.equals(to) ? List.of(new RequestVoteResponse(term, from, to, granted)) : List.of();
        }

        @Override
        public HistoryFact renamed(Renaming names) {
            return new Voted(term, names.of(from), names.of(to), granted);
        }
    }

    /**
     * A server led a term and reached this log and commit index. Any slice of the log may have been sent, with any
     * commit index up to this one.
     */
    record Led(long term, String from, List<Entry> log, long commitIndex) implements HistoryFact {
        @Override
        public List<Message> messagesTo(String server) {
            List<Message> messages = new ArrayList<>();
            for (int prev = 0; prev <= log.size() && !server.equals(from); prev++) {
                long prevTerm = prev == 0 ? 0 : log.get(prev - 1).term();
                for (int end = prev; end <= log.size(); end++) {
                    for (long commit = 0; commit <= commitIndex; commit++) {
                        messages.add(
                                new AppendEntries(term, from, server, prev, prevTerm, log.subList(prev, end), commit));
                    }
                }
            }
            return messages;
        }

        @Override
        public HistoryFact renamed(Renaming names) {
            return new Led(term, names.of(from), names.ofLog(log), commitIndex);
        }

        @Override
        public Object subject() {
            return List.of("Led", term, from);
        }

        @Override
        public HistoryFact join(HistoryFact other) {
            Led led = (Led) other;
            List<Entry> longer = led.log.size() > log.size() ? led.log : log;
            return new Led(term, from, longer, Math.max(commitIndex, led.commitIndex));
        }
    }

    /**
     * A server was, in a term, in a state in which it answers AppendEntries from a leader with these values of
     * matchIndex. A follower whose log has matched its leader's up to an index may have acknowledged any index up to
     * that one. A refusal has the prevLogIndex of its request.
     */
    record Answered(long term, String from, String to, boolean success, SortedSet<Long> indexes)
            implements HistoryFact {
        @Override
        public List<Message> messagesTo(String server) {
            List<Message> messages = new ArrayList<>();
            if (server.equals(to)) {
                indexes.forEach(index -> messages.add(new AppendEntriesResponse(term, from, to, success, index)));
            }
            return messages;
        }

        @Override
        public HistoryFact renamed(Renaming names) {
            return new Answered(term, names.of(from), names.of(to), success, indexes);
        }

        @Override
        public Object subject() {
            return List.of("Answered", term, from, to, success);
        }

        @Override
        public HistoryFact join(HistoryFact other) {
            SortedSet<Long> both = new TreeSet<>(indexes);
            both.addAll(((Answered) other).indexes);
            return new Answered(term, from, to, success, both);
        }
    }
}
