package dev.checkedraft.sim;

/** The situations that the simulator counts to measure a run's coverage. A run that reaches few checks little. */
public enum Milestone {
    /** A follower or candidate started an election. */
    ELECTION("elections started"),
    /** A node became leader. */
    LEADER("leaders elected"),
    /** A leader learned of a newer term and became a follower. */
    LEADER_DEPOSED("leaders deposed"),
    /** A candidate became a follower because a majority rejected its RequestVote (section 5.2). */
    MAJORITY_REFUSED("candidates rejected by a majority"),
    /** A candidate became a follower because another node leads its term (section 5.2). */
    ELECTION_LOST("candidates that found a leader of their term"),
    /** A vote was granted. */
    VOTE_GRANTED("votes granted"),
    /** A vote was refused. */
    VOTE_REFUSED("votes rejected"),
    /** A leader accepted a client's value. */
    PROPOSAL("values proposed"),
    /** An AppendEntries failed the consistency check or came from an old term (section 5.3). */
    APPEND_REFUSED("appends rejected"),
    /** A follower removed entries that conflicted with the leader's (section 5.3). */
    TRUNCATION("conflicts truncated"),
    /** An entry was committed for the first time. */
    COMMIT("entries committed"),
    /** Counting replicas of a new entry also committed entries of earlier terms (section 5.4.2). */
    OLD_TERM_COMMIT("commits of older terms' entries"),
    /** A message arrived from an older term than the receiver's. */
    STALE_MESSAGE("stale-term messages delivered"),
    /** A message arrived again. */
    REPEATED_MESSAGE("duplicate messages delivered"),
    /** A message overtook another of its kind on the same link. */
    OVERTAKING("messages reordered"),
    /** A message was lost. */
    DROP("messages dropped"),
    /** A link was cut. */
    CUT("links cut"),
    /** A node crashed between two inputs. */
    CRASH("crashes between inputs"),
    /** A node crashed while handling an input, before persisting anything. */
    CRASH_BEFORE_PERSISTING("crashes before persisting"),
    /** A node crashed after persisting, before it had sent all its messages. */
    CRASH_BEFORE_SENDING("crashes between persisting and sending"),
    /** A node restarted. */
    RESTART("restarts"),
    /** A leader sent a range of log entries that the schedule chose, rather than the core. */
    SLICE("arbitrary log ranges sent"),
    /** A message arrived after a hundred later ones of its kind had been sent on the same link. */
    LATE_MESSAGE("messages delayed past 100 later ones"),
    /** A node handled its 200th vote request since it started. */
    MANY_VOTE_REQUESTS("nodes that handled 200 vote requests"),
    /** A node's log reached 200 entries, not counting those it started with. */
    LONG_LOG("logs of 200 entries"),
    /** A node's term reached 100 above the initial one. */
    HIGH_TERM("nodes that reached term 100"),
    /** A node's term passed 2^15, 2^16, 2^30, 2^31 or 2^32. */
    TERM_LIMIT("terms beyond the range of an integer type"),
    /** A node's log passed 2^15 or 2^16 entries. */
    LOG_LIMIT("logs beyond the range of an integer type"),
    /** A leader changed the voters. */
    VOTERS_CHANGED("membership changes"),
    /** A client's read was answered. */
    READ("reads answered"),
    /** A leader stepped down because it did not hear from a quorum (CheckQuorum). */
    QUORUM_LOST("leaders that lost their quorum"),
    /** A server started an election because its leader transferred leadership to it. */
    TRANSFER("elections started by leadership transfer"),
    /** A leader ignored a RequestVote without a newer term, which the core would reject. */
    VOTE_REQUEST_IGNORED("stale vote requests ignored by a leader"),
    /** A server that no longer leads ignored an AppendEntries response without a newer term. */
    APPEND_RESPONSE_IGNORED("stale append responses ignored by a former leader"),
    /** The only voter sent an entry that its core had committed, but withheld the commit until the entry was durable. */
    COMMIT_WITHHELD("commits withheld until they were durable"),
    /** A server replaced applied entries by a snapshot. */
    COMPACTED("snapshots created"),
    /** A leader's snapshot replaced a log. */
    INSTALLED("snapshots installed"),
    /** A server whose disk was replaced received the cluster's state. */
    DISK_REPLACED("replaced disks restored from a snapshot"),
    /** A server's corrupted state machine was replaced by the state that a majority has. */
    MACHINE_REPAIRED("state machines repaired"),
    /** After the faults ended, the cluster settled and kept its leader. */
    RECOVERY("recoveries after all faults"),
    /** A cluster was restored from a server's backup, and served old and new clients. */
    RESTORED("clusters restored from a backup"),
    /** A server's term was lower after its disk was replaced than before. */
    TERM_WENT_BACK("term regressions after disk replacement"),
    /** A server with an empty disk found that all other servers are empty too, and bootstrapped a cluster. */
    NEW_CLUSTER("empty servers that bootstrapped a cluster"),
    /** A write that a client sent to a follower was forwarded to the leader and applied. */
    WRITE_FORWARDED("writes answered through followers"),
    /** A read that a client sent to a follower was forwarded to the leader and answered. */
    READ_FORWARDED("reads answered through followers"),
    /** A server forwarded a write again, after it had forwarded it to the leader of an earlier term. */
    WRITE_FORWARDED_AGAIN("writes forwarded again in a later term"),
    /** A write was rejected as BUSY, and so must never be applied. */
    WRITE_REFUSED("writes rejected before applying"),
    /** A state machine rejected a command after it had changed rows. */
    WRITE_UNDONE("writes rejected and rolled back"),
    /** An iteration of a server's event loop ended before it had applied all committed entries. */
    PARTIAL_TURN("event-loop turns with an apply backlog");

    private final String label;

    Milestone(String label) {
        this.label = label;
    }

    /** A description of what is counted, in the plural. */
    public String label() {
        return label;
    }
}
