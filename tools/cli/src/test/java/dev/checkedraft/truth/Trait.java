package dev.checkedraft.truth;

/** What a {@link LabRaft} may do differently from the paper: a harmless habit, or a bug. */
enum Trait {
    /** Its no-op refuses all other candidates of its term anyway. */
    LEADER_FORGETS_VOTE(true),
    REFUSAL_REPEATS_TERM(true),
    /** The leader goes by its own request. */
    UNUSED_LENGTH_IN_RESPONSE(true),
    /** All servers count alike. */
    ADVERTISES_NEXT_INDEX(true),
    APPLIES_AT_TICKS(true),
    DURABLE_STATE_MACHINE(true),
    /** All of it is committed, so no commit depends on this copy. */
    SNAPSHOT_NOT_SYNCED(true),
    SKIPS_TERMS(true),
    STARTS_IN_TERM_ONE(true),
    /** As if n1 had led term 1, and sent nothing. */
    FIRST_SERVER_STARTS_WITH_ENTRY(true),
    COMMITS_WHAT_ALL_HOLD(true),
    VOTES_TWICE(false),
    VOTES_FOR_ANY_LOG(false),
    ADVERTISES_ITS_TERM(false),
    COUNTS_REFUSED_VOTES(false),
    COMMITS_ALONE(false),
    COUNTS_REFUSED_ENTRIES(false),
    PREVIOUS_TERM_UNCHECKED(false),
    KEEPS_CONFLICTS(false),
    FOLLOWER_COMMITS_BEYOND_REQUEST(false),
    RESTART_LOSES_VOTE(false),
    RESTART_LOSES_TERM(false),
    RESTART_LOSES_ENTRY(false),
    RESTART_SKIPS_LOG(false),
    SKIPS_AFTER_COMPACTION(false),
    SENDS_NO_OP_FOR_VALUE(false),
    LEADER_VOTES_AGAIN(false),
    READS_UNCONFIRMED(false);

    final boolean isHarmless;

    Trait(boolean isHarmless) {
        this.isHarmless = isHarmless;
    }
}
