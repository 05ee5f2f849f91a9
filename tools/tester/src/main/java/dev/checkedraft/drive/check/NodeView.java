package dev.checkedraft.drive.check;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.trace.ReportedMessage;
import java.util.List;

/** The read-only view of a node that the safety checks need. */
public interface NodeView {
    String name();

    /** The log according to the node's reported writes. Callers must not modify it. */
    List<Entry> log();

    /** The position at which {@link #log} ends. */
    default Position last() {
        return Position.in(log(), log().size());
    }

    Voters voters();

    long commitIndex();

    /** The term; {@link ReportedMessage#UNKNOWN} if an existing implementation reports none. */
    long reportedTerm();

    /** Whether the node is known to be leader. The estimated role of an existing implementation does not count. */
    boolean reportsLeadership();

    /** The last index whose entry is known only from a snapshot. */
    default int snapshotEnd() {
        return 0;
    }

    /** Whether the node may have voted for this candidate, in a message that the adapter did not describe. */
    default boolean mayHaveVotedFor(String candidate) {
        return false;
    }

    /** Whether the node is a witness, which stores only the terms of entries and applies nothing. */
    default boolean isWitness() {
        return false;
    }
}
