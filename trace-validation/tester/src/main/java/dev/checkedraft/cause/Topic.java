package dev.checkedraft.cause;

import dev.checkedraft.safety.rules.Rule;

/** What a misstep is about, and so which rules it can break. Any misstep can lose data. */
enum Topic {
    /** A second vote in a term, or the loss of the first. */
    VOTE,
    /** Who leads, and by which voters. */
    ELECTION,
    /** What a candidate says of its log. */
    REQUEST,
    /** Which entries a server sends, stores and keeps, and for which log it votes. */
    LOG,
    COMMIT,
    /** The entries that a state machine goes past. */
    SKIP;

    boolean canBreak(Rule rule) {
        return switch (rule) {
            case VOTE -> this == VOTE;
            case LEADER -> this == VOTE || this == ELECTION;
            case LOG -> this == REQUEST || this == LOG;
            case UP_TO_DATE -> this == LOG;
            case COMMIT -> this != SKIP;
            case READ -> false;
        };
    }
}
