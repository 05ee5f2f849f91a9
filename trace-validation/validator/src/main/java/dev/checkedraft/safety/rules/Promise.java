package dev.checkedraft.safety.rules;

/**
 * Refers to something that a server has told others, as evidence for a {@link RuleViolation}.
 *
 * @param server empty for all servers
 * @param index 0 unless the promise is a commit
 */
public record Promise(Kind kind, String server, long term, long index) {
    /** What was told. */
    public enum Kind {
        REQUEST,
        VOTE,
        /** The votes of all servers for this one. */
        ELECTION,
        LEADERSHIP,
        /** Whatever shows where the entries of the term begin in its leader's log. */
        BASE,
        ACKNOWLEDGEMENT,
        /** That the position with this term and index is committed. */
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
