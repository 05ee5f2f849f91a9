package dev.checkedraft.server;

import java.util.Set;

/** What the {@link World} can do to the one server. Some are a few inputs in a row, to reach deep states in few steps. */
enum Input {
    // The caller.
    OUTPUT,
    SAVED,
    FLUSH,
    TICK,
    ELECTION_TIMEOUT,
    WAIT,
    COMPACT,
    COMPACT_EARLIER,
    COMPACT_WITHOUT_SNAPSHOT,
    OFFER_SNAPSHOT,
    SET_LEARNERS,
    SLIPS,
    CRASH,
    CRASH_TO_OTHER_PROMISES,
    CRASH_AFTER_SAVE,
    LOSE_DISK,

    // Another server wins a term.
    LEADER,
    LEADER_CUTS_ONE,
    LEADER_CUTS_ALL_AND_COMMITS,
    LEADER_SENDS_HEARTBEAT,
    LEADER_SENDS_SNAPSHOT,

    // Another server leads.
    ENTRY,
    OVERTAKING_ENTRY,
    OVERTAKEN_ENTRIES,
    VOTERS_ENTRY,
    COMMIT,
    SNAPSHOT,
    LATE_SNAPSHOT,
    USE_SNAPSHOT,
    CONFIRM,
    TIMEOUT_NOW,
    LATE_TIMEOUT_NOW,
    ADMIT,
    ADMIT_EARLIER_START,

    // Elections.
    CANDIDATE,
    STALE_CANDIDATE,
    RIVAL_CANDIDATE,
    RELEASED_CANDIDATE,
    STAND,
    ONE_VOTE,
    WIN,

    // Requests.
    WRITE,
    READ,
    REPLACE_ONE_IF_FIRST,
    REMOVE_ONE,
    KEEP_ONLY_SERVER,
    KEEP_ONLY_OTHER,
    BACK_TO_FIRST_VOTERS,
    TRANSFER,
    TRANSFER_TO_ANY,

    // Followers respond.
    B_ACKNOWLEDGES,
    OTHERS_ACKNOWLEDGE,
    B_CONFIRMS_OLDEST,
    C_CONFIRMS_WITHOUT_PROMISE,
    C_REFUSES,
    C_HAS_SNAPSHOT,
    C_REJOINS,
    COPY_ENDS,
    ROUND_TRIP;

    /** The inputs that can end a leader's term. */
    static final Set<Input> DEPOSING = Set.of(
            ELECTION_TIMEOUT,
            CRASH,
            CRASH_TO_OTHER_PROMISES,
            CRASH_AFTER_SAVE,
            LOSE_DISK,
            LEADER,
            LEADER_CUTS_ONE,
            LEADER_CUTS_ALL_AND_COMMITS,
            LEADER_SENDS_HEARTBEAT,
            LEADER_SENDS_SNAPSHOT,
            CANDIDATE,
            STALE_CANDIDATE,
            RELEASED_CANDIDATE);
}
