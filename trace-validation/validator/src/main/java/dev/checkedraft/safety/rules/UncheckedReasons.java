package dev.checkedraft.safety.rules;

/**
 * The reasons why an election, commit, applied value or read was not checked. Each completes "because". <b>Never reword
 * them</b>: they are also the keys under {@code unchecked} in JSON reports.
 */
public final class UncheckedReasons {
    public static final String MERGED = "merged traces do not show what was committed when the reads arrived";
    public static final String NOT_FOUND_SAFE = "safety could not be confirmed after those events";
    public static final String READS_NOT_SHOWN =
            "the trace does not show when the reads arrived or which entries they saw";
    public static final String NOT_FOUND_SAFE_OR_SHOWN = NOT_FOUND_SAFE + ", or " + READS_NOT_SHOWN;
    public static final String NO_ARRIVAL = "the trace does not show when the reads arrived";
    public static final String NO_READ_INDEX = "the trace reports neither the read index nor the server's commitIndex";
    public static final String UNKNOWN_COMMIT_INDEX =
            "some server's commitIndex is unknown at the time the reads arrived";
    public static final String UNSEEN_INITIAL_ENTRIES =
            "the reads miss initial entries that a quorum holds, and the trace starts too late to show whether those were committed";
    public static final String DEPOSED_LEADER =
            "a deposed leader's log may differ from the committed log at or before the read index";
    public static final String NO_LEADER_LINE = "no line identifies the leader";
    public static final String UNKNOWN_TERMS = "the terms of these entries are unknown";
    public static final String UNKNOWN_LOGS = "the logs are not described, or messages disagree with them";
    public static final String EXCLUDED_SERVERS = "servers are excluded";
    public static final String MEMBERSHIP_MAY_CHANGE = "membership may change";
    public static final String INCOMPLETE_TRACE = "no quorum is recorded, but the trace is missing events or fields";
    public static final String GAP = "the trace has a gap";
    public static final String NO_EVENT_TERMS = "events have no term";
    public static final String MEMBERSHIP_CHANGES = "membership changes";
    public static final String LATE_RECORDING = "no quorum is recorded, but recording may have started too late";
    public static final String NOT_MARKED_COMPLETE = "the header does not say that the log is \"complete\"";
    public static final String NOT_ENDED = "the log was not fully read";
    public static final String NO_LEADER_MESSAGE = "no reported message identifies the leader";
    public static final String ELECTION_LEVEL =
            "the message rules need AppendEntries, which this level discards; the elections were compared with Raft.tla";
    public static final String NO_VOTES = "the adapter does not describe votes";
    public static final String HIDDEN_SNAPSHOT = "a message without a reported type may have carried a snapshot";
    public static final String OFFERED_SNAPSHOT = "a server may have installed a snapshot without reporting a write";
    public static final String KEPT_VALUES = "a state machine may have kept its values across a restart";
    public static final String UNREQUESTED_READ = "the test did not request a read with that ID";
    public static final String FAR_ADVANCE = "a server advanced by more than 10000 indexes at once";
    public static final String NO_LOG_WRITES =
            "the adapter does not describe the corresponding log writes, so the servers were only compared with each other";
    public static final String NOT_PROPOSED =
            "the log entries contain none of the proposed values, so the servers were only compared with each other";
    public static final String SKIPPED_ENTRY = "a server has skipped an entry that may contain a client's value";
    public static final String ENCODED_VALUES =
            "applied values are not reported verbatim, so the same wrong value on all servers may go undetected";

    private UncheckedReasons() {}
}
