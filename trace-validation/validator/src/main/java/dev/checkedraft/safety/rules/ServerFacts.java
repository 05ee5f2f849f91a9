package dev.checkedraft.safety.rules;

import dev.checkedraft.trace.ReportedMessage;
import java.util.OptionalLong;
import org.checkerframework.checker.nullness.qual.Nullable;

/** What a trace or a test reports about a server at one step; never a guess. */
public interface ServerFacts {
    String name();

    /** Its term, which may be {@link ReportedMessage#UNKNOWN}. */
    long term();

    /** The highest term that the server has entered, or in which it has heard from a leader. */
    long highestTerm();

    /** The term of a message that the server sends or handles. If the message omits it, that is the server's own term. */
    default long termOf(ReportedMessage message) {
        return message.term() == ReportedMessage.UNKNOWN ? term() : message.term();
    }

    /** Whether the server reports that it is the leader of its term. */
    boolean leads();

    /** The last position in the server's log, whose term may be unknown; null if even the log's length is unknown. */
    @Nullable
    Position last();

    /** False if {@link #last} is only known from an earlier line of a recording, so that a missing line may have changed it. */
    boolean isLastCertain();

    /** Whether the server may acknowledge a snapshot before loading it. In a trace, the event with the response also loads it. */
    default boolean mayLoadLater() {
        return false;
    }

    /** The last index at which the log may have an entry of this term; 0 if it has none, empty if not reported. */
    OptionalLong lastIndexOf(long term);

    /** Whether its log is known to have an entry of another term at a position's index. */
    boolean hasOtherEntry(Position position);
}
