package dev.checkedraft.safety.rules;

import dev.checkedraft.trace.ReportedMessage;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What is reported of a server while it acts; never a guess. By default, only its name is known. */
public interface ServerFacts {
    String name();

    default long term() {
        return ReportedMessage.UNKNOWN;
    }

    /** The highest term that the server has entered, or in which it has heard from a leader. */
    default long highestTerm() {
        return term();
    }

    /** Whether it reports that it leads its term. */
    default boolean leads() {
        return false;
    }

    /** The end of its log, whose term may be unknown; null if even the length is. */
    default @Nullable Position last() {
        return null;
    }

    /** False if {@link #last} is only known from an earlier line of a recording, so that a missing line may have changed it. */
    default boolean isLastCertain() {
        return false;
    }

    /** Whether it may load a snapshot after it has acknowledged it. In a trace, the event with the response has loaded it. */
    default boolean mayLoadLater() {
        return false;
    }

    /** The last index at which its log may have an entry of a term; 0 if it has none. */
    default long lastIndexOf(long term) {
        return ReportedMessage.UNKNOWN;
    }

    /** Whether its log is known to have an entry of another term at a position's index. */
    default boolean hasOtherEntry(Position position) {
        return false;
    }
}
