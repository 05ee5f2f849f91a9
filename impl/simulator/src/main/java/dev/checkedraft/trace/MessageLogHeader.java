package dev.checkedraft.trace;

import java.util.List;
import java.util.Set;

/** The first line of a log of messages. See {@code docs/FORMAT.md}. */
public record MessageLogHeader(List<String> servers, Quorums quorums, Completeness complete, Set<String> witnesses) {
    /** The value of the field {@code format}. */
    public static final String FORMAT = "checked-raft-messages";

    /** Which messages the log is known to have. */
    public enum Completeness {
        /** All messages since the servers first started. */
        RUN,
        /** A suffix of each server's messages. The suffixes may begin at different times, but all end at the same time. */
        TAIL,
        /** Any message may be missing. */
        UNKNOWN
    }
}
