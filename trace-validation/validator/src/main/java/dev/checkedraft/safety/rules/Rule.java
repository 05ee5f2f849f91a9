package dev.checkedraft.safety.rules;

/** The five rules of RaftMessages.tla, and the one for reads. */
public enum Rule {
    VOTE("VoteRule", "A server votes for one candidate in a term, also across restarts (5.2)."),
    LEADER("LeaderRule", "A server sends entries in a term only if a quorum has voted for it in that term (5.2)."),
    LOG(
            "LogRule",
            "A leader has the log with which it asked for votes, and only appends entries of its term to it (5.3)."),
    UP_TO_DATE(
            "UpToDateRule",
            "A server keeps the entries that it acknowledges, also across restarts, and votes only for a log that is"
                    + " as up to date, unless a leader in between lacked them (5.4.1)."),
    COMMIT(
            "CommitRule",
            "An entry is committed only once a quorum has acknowledged it, or a later entry, in that entry's own"
                    + " term. Every later leader then has it (5.4.2)."),
    READ("StaleRead", "The answer to a read includes every entry that was committed when the read arrived (8).");

    private final String label;
    private final String statement;

    Rule(String label, String statement) {
        this.label = label;
        this.statement = statement;
    }

    /** The name of a finding that breaks this rule. */
    public String label() {
        return label;
    }

    /** The rule in words, with its section of the Raft paper. */
    public String statement() {
        return statement;
    }
}
