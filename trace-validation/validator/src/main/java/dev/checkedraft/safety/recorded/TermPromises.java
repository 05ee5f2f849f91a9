package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Position;
import java.util.HashSet;
import java.util.Set;

/**
 * The promises that a recording has for one term. Only the first and the furthest promises of each kind are kept, so
 * the size does not grow with the number of messages.
 *
 * <p>A <i>possible</i> vote or acknowledgement is one that the recording suggests but does not prove. It counts toward
 * a quorum, but is never held against its sender.
 *
 * @param unclear the servers with a vote or acknowledgement in this term whose line omits a needed field
 */
record TermPromises(
        long term, TermElection election, TermReplication replication, TermCommits commits, Set<String> unclear) {
    /** A log position, and the line that mentions it. */
    record Mark(Position position, SourceLine source) {}

    TermPromises(long term) {
        this(term, new TermElection(), new TermReplication(term), new TermCommits(), new HashSet<>());
    }
}
