package dev.checkedraft.core;

import java.util.List;
import java.util.Map;

/**
 * A message from one server to another: the two RPCs of figure 2, each as a request and a response. The records and
 * their fields have the names of the messages in {@code spec/Raft.tla}. Messages may be lost, duplicated, delayed and
 * reordered.
 */
public sealed interface Message {
    /** The sender's term when it sent the message, at least 1. */
    long term();

    /** The sender. */
    String from();

    /** The recipient, never the sender itself. */
    String to();

    default MessageKind kind() {
        return MessageKind.of(this);
    }

    /** The name of the message's kind in the spec and in traces. */
    default String type() {
        return kind().label();
    }

    /** The values of the {@link MessageKind#ownFields}, in their order. */
    default List<Object> ownValues() {
        return NamedFields.own(this);
    }

    /** All fields by their names in the spec, in the order in which traces list them. */
    default Map<String, Object> fields() {
        return NamedFields.of(kind().fields(), type(), term(), from(), to(), ownValues());
    }

    /**
     * Creates a message from its fields. All fields of the kind must be present, each of its {@link
     * MessageKind.FieldType}.
     *
     * @throws IllegalArgumentException if no Raft server could send such a message
     */
    static Message of(MessageKind kind, Map<String, ?> fields) {
        return NamedFields.message(kind, fields);
    }

    /**
     * A candidate's request for a vote (section 5.2).
     *
     * @param lastLogIndex the index of the candidate's last entry, 0 if its log is empty
     * @param lastLogTerm the term of the candidate's last entry, 0 if its log is empty
     */
    record RequestVote(long term, String from, String to, long lastLogIndex, long lastLogTerm) implements Message {
        public RequestVote {
            checkAddresses(term, from, to);
            // The candidate has just begun this term, so no entry of it exists yet.
            checkPosition("lastLog", lastLogIndex, lastLogTerm, term - 1);
        }
    }

    /**
     * The response to a RequestVote (section 5.2).
     *
     * @param term the voter's current term: that of the request if the vote is granted, possibly a newer one if not
     */
    record RequestVoteResponse(long term, String from, String to, boolean voteGranted) implements Message {
        public RequestVoteResponse {
            checkAddresses(term, from, to);
        }
    }

    /**
     * A slice of the leader's log, or a heartbeat if there are no entries (sections 5.2, 5.3).
     *
     * @param prevLogIndex the index immediately before the slice, 0 if it starts at the first entry
     * @param prevLogTerm the term of the leader's entry at {@code prevLogIndex}, 0 if that is 0
     * @param entries the slice
     * @param leaderCommit the leader's commit index, or a lower one
     */
    record AppendEntries(
            long term,
            String from,
            String to,
            long prevLogIndex,
            long prevLogTerm,
            List<Entry> entries,
            long leaderCommit)
            implements Message {
        public AppendEntries {
            checkAddresses(term, from, to);
            checkPosition("prevLog", prevLogIndex, prevLogTerm, term);
            entries = List.copyOf(entries);
            if (leaderCommit < 0) {
                throw new IllegalArgumentException("leaderCommit is 0 or more, not " + leaderCommit);
            }
            long before = prevLogTerm;
            for (Entry entry : entries) {
                if (entry.term() < before || entry.term() > term) {
                    throw new IllegalArgumentException(
                            "an entry's term is from " + before + " to " + term + " here, not " + entry.term());
                }
                before = entry.term();
            }
        }

        /**
         * The index of the last entry covered by this message: after a success, the follower's log matches the leader's
         * up to here.
         */
        public long lastNewIndex() {
            return prevLogIndex + entries.size();
        }
    }

    /**
     * The response to an AppendEntries (section 5.3).
     *
     * @param success whether the follower's log matches the leader's up to {@code matchIndex}
     * @param matchIndex on success, the request's {@link AppendEntries#lastNewIndex}; on refusal, its {@code
     *     prevLogIndex}, because the logs did not match there or the term was stale
     */
    record AppendEntriesResponse(long term, String from, String to, boolean success, long matchIndex)
            implements Message {
        public AppendEntriesResponse {
            checkAddresses(term, from, to);
            if (matchIndex < 0) {
                throw new IllegalArgumentException("matchIndex is 0 or more, not " + matchIndex);
            }
        }
    }

    private static void checkAddresses(long term, String from, String to) {
        if (term < 1) {
            throw new IllegalArgumentException("a message's term is 1 or more, not " + term);
        }
        if (from.equals(to)) {
            throw new IllegalArgumentException("a message from " + from + " to itself");
        }
    }

    private static void checkPosition(String name, long index, long entryTerm, long maxTerm) {
        if (index < 0 || entryTerm < 0 || (index == 0) != (entryTerm == 0) || entryTerm > maxTerm) {
            throw new IllegalArgumentException(name + "Index " + index + " cannot go with " + name + "Term " + entryTerm
                    + " where terms are " + maxTerm + " at most");
        }
    }
}
