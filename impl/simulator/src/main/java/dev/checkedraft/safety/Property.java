package dev.checkedraft.safety;

/** The properties that must hold after every step, named as in {@code spec/RaftProperties.tla} where it has them. */
public enum Property {
    /** At most one leader is elected in a given term (section 5.2). */
    ELECTION_SAFETY("ElectionSafety"),
    /** A leader never overwrites or deletes entries in its log; it only appends new ones (section 5.3). */
    LEADER_APPEND_ONLY("LeaderAppendOnly"),
    /** If two logs contain an entry with the same index and term, they are identical up to that index (section 5.3). */
    LOG_MATCHING("LogMatching"),
    /** An entry committed in a term is in the logs of the leaders of all later terms (section 5.4). */
    LEADER_COMPLETENESS("LeaderCompleteness"),
    /** No two nodes ever apply different entries at the same index (section 5.4.3), and no read is stale. */
    STATE_MACHINE_SAFETY("StateMachineSafety"),
    /** A committed entry is, and remains, in the durable logs of a majority. */
    COMMITTED_ENTRIES_SURVIVE("CommittedEntriesSurvive"),
    /** A node's term never decreases, not even across a restart (section 5.1). */
    TERM_NEVER_GOES_BACK("TermNeverGoesBack"),
    /** A node's commit index never decreases between restarts. */
    COMMIT_INDEX_NEVER_GOES_BACK("CommitIndexNeverGoesBack"),
    /** A node votes at most once per term, even across restarts (section 5.2). */
    ONE_VOTE_A_TERM("OneVoteATerm"),
    /** A leader's matchIndex covers only entries that the follower really has, as long as both are in the same term. */
    MATCH_INDEX_IS_TRUE("MatchIndexIsTrue"),
    /** A leader's matchIndex never decreases while it leads. */
    MATCH_INDEX_NEVER_GOES_BACK("MatchIndexNeverGoesBack"),
    /**
     * The node that another node regards as leader really led that node's current term. A node that hears from its
     * term's leader must also regard it as leader.
     */
    NAMED_LEADER_LED("NamedLeaderLed"),
    /**
     * After every input, a node's term, vote and log equal those that it has made durable and that a restart restores.
     */
    PERSISTED("Persisted"),
    /** The core never throws on an input that a cluster of such cores produces. */
    NO_EXCEPTION("NoException"),
    /**
     * The same inputs in the same state have the same results, now and later. An input that a node must reject is
     * rejected without a change of state.
     */
    DETERMINISM("Determinism"),
    /** An election starts exactly when the term's timeout has elapsed since the timer was last reset (section 5.2). */
    ELECTION_IN_TIME("ElectionInTime"),
    /** Election timeouts differ between nodes and between terms (section 5.2). */
    TIMEOUTS_DIFFER("TimeoutsDiffer"),
    /** A leader sends to all others when it is elected, and at every heartbeat interval (section 5.2). */
    HEARTBEAT_IN_TIME("HeartbeatInTime"),
    /**
     * Every request is answered, even a stale one, because its sender learns the newer term from the response (section
     * 5.1).
     */
    ANSWERED("Answered"),
    /**
     * On a reliable network, a leader sends few redundant messages, and soon brings a follower up to date.
     */
    TRAFFIC("Traffic"),
    /**
     * Once faults end, a leader is elected in time, everything is committed everywhere, and the leader stays in office.
     */
    PROGRESS("Progress"),
    /** PreVote, CheckQuorum and leadership transfer behave as specified. */
    PROMISES("Promises");

    private final String label;

    Property(String label) {
        this.label = label;
    }

    /** Whether this is a timing property, whose violation is not unsafe in itself. */
    public boolean isAboutTime() {
        return compareTo(ELECTION_IN_TIME) >= 0;
    }

    /** The property's name, such as {@code ElectionSafety}. */
    public String label() {
        return label;
    }
}
