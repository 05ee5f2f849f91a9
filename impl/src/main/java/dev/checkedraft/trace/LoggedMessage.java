package dev.checkedraft.trace;

/** A line of a log of messages, with the fields that promise something. See {@code docs/MESSAGES.md}. */
public sealed interface LoggedMessage {
    String from();

    long term();

    /** A RequestVote. */
    record Request(String from, long term, long lastLogIndex, long lastLogTerm) implements LoggedMessage {}

    /** A RequestVoteResponse that grants the vote. */
    record Vote(String from, long term, String to) implements LoggedMessage {}

    /**
     * An AppendEntries, or a Heartbeat as one without entries after index 0.
     *
     * @param entries a {@code List<Entry>} or a {@link LogSize}
     */
    record Entries(String from, long term, long prevLogIndex, long prevLogTerm, Object entries, long leaderCommit)
            implements LoggedMessage {}

    /** An AppendEntriesResponse with success. */
    record Acknowledgement(String from, long term, String to, long matchIndex) implements LoggedMessage {}

    /** Any other response. */
    record Refusal(String from, long term) implements LoggedMessage {}
}
