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
 * A fact about an execution that stays true once it holds, such as "n1 requested votes in term 2". Each fact stands for
 * a set of messages that {@code spec/Raft.tla} allows to be in the network, so the explorer stores facts instead of
 * messages.
 */
sealed interface HistoryFact {
    /** The messages to this server that the fact allows to be in the network. */
    List<Message> messagesTo(String server);

    HistoryFact renamed(Renaming names);

    /** Facts with equal keys are merged by {@link #join}. */
    default Object key() {
        return this;
    }

    /** Returns a fact that covers the messages of both this fact and another with the same key. */
    default HistoryFact join(HistoryFact other) {
        return this;
    }

    /** A candidate requested votes from all other servers, which may receive the request at any time. */
    record RequestedVotes(long term, String from, long lastLogIndex, long lastLogTerm) implements HistoryFact {
        @Override
        public List<Message> messagesTo(String server) {
            return server.equals(from)
                    ? List.of()
                    : List.of(new RequestVote(term, from, server, lastLogIndex, lastLogTerm));
        }

        @Override
        public HistoryFact renamed(Renaming names) {
            return new RequestedVotes(term, names.rename(from), lastLogIndex, lastLogTerm);
        }
    }

    /** A server granted a candidate its vote in a term, or reached a state in which it would reject the request. */
    record Voted(long term, String from, String to, boolean granted) implements HistoryFact {
        @Override
        public List<Message> messagesTo(String server) {
            return server.equals(to) ? List.of(new RequestVoteResponse(term, from, to, granted)) : List.of();
        }

        @Override
        public HistoryFact renamed(Renaming names) {
            return new Voted(term, names.rename(from), names.rename(to), granted);
        }
    }

    /**
     * A server led a term and reached this log and commit index. It may have sent any range of this log, with any
     * commit index up to this one.
     */
    record Leadership(long term, String from, List<Entry> log, long commitIndex) implements HistoryFact {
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
            return new Leadership(term, names.rename(from), names.renameLog(log), commitIndex);
        }

        @Override
        public Object key() {
            return List.of("Led", term, from);
        }

        @Override
        public HistoryFact join(HistoryFact other) {
            Leadership that = (Leadership) other;
            List<Entry> longer = that.log.size() > log.size() ? that.log : log;
            return new Leadership(term, from, longer, Math.max(commitIndex, that.commitIndex));
        }
    }

    /**
     * A server could have answered a leader's AppendEntries with these matchIndex values. A follower may acknowledge
     * any index up to the end of its matching prefix. A rejection carries the request's prevLogIndex.
     */
    record AppendResponses(long term, String from, String to, boolean success, SortedSet<Long> indexes)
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
            return new AppendResponses(term, names.rename(from), names.rename(to), success, indexes);
        }

        @Override
        public Object key() {
            return List.of("Answered", term, from, to, success);
        }

        @Override
        public HistoryFact join(HistoryFact other) {
            SortedSet<Long> both = new TreeSet<>(indexes);
            both.addAll(((AppendResponses) other).indexes);
            return new AppendResponses(term, from, to, success, both);
        }
    }
}
