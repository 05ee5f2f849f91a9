package dev.checkedraft.kernel;

/** Why a request did not succeed. The kernel only passes it on; {@code server.Answer.Reason} describes each constant. */
public enum Reason {
    NOT_LEADER,
    TRANSFERRING,
    BUSY,
    TOO_LARGE,
    TIMEOUT,
    UNAVAILABLE,
    NOT_A_VOTER,
    OTHER_VOTERS,
    REPLACED
}
