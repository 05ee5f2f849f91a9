package dev.checkedraft.safety.rules;

/**
 * Identifies something that a server has told others, such as a vote, so that a {@link RuleViolation} can cite it as
 * evidence.
 *
 * @param server the server that made the promise; empty for all servers
 * @param index the committed index; 0 unless the promise is a commit
 */
public record Promise(Kind kind, String server, long term, long index) {
    /** What the server has told others. */
    public enum Kind {
        REQUEST,
        VOTE,
        /** All votes for the server in the term. */
        ELECTION,
        LEADERSHIP,
        /** Whatever shows the log with which the term's leader was elected. */
        BASE,
        ACKNOWLEDGEMENT,
        /** A claim that the entry with this term and index is committed. */
        COMMIT
    }

    static Promise of(Kind kind, String server, long term) {
        return new Promise(kind, server, term, 0);
    }

    static Promise base(long term) {
        return of(Kind.BASE, "", term);
    }

    static Promise commit(Position position) {
        return new Promise(Kind.COMMIT, "", position.term(), position.index());
    }
}
