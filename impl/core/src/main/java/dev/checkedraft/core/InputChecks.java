package dev.checkedraft.core;

import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Role.Leader;

/**
 * Rejects messages that contradict this server's state. A correct cluster never sends one, so they indicate a faulty
 * server or data loss.
 */
final class InputChecks {
    private InputChecks() {}

    /** Rejects an AppendEntries that implies two leaders in one term, or that contradicts a committed entry. */
    static void checkAppendEntries(Raft raft, AppendEntries m) {
        checkLeader(raft, m.term(), m.from(), m.prevLogIndex(), m.prevLogTerm());
        for (int k = 0; k < m.entries().size() && k < raft.surelyCommitted() - m.prevLogIndex(); k++) {
            checkLeader(
                    raft,
                    m.term(),
                    m.from(),
                    m.prevLogIndex() + 1 + k,
                    m.entries().get(k).term());
        }
    }

    /** Rejects a second leader of a term (section 5.2), or one whose log lacks a committed entry (section 5.4). */
    static void checkLeader(Raft raft, long term, String leader, long index, long entryTerm) {
        if (term == raft.currentTerm() && raft.role() instanceof Leader) {
            throw new InvalidInputException(
                    raft.config().id() + " leads term " + term + " and got AppendEntries of that term from " + leader);
        }
        if (term >= raft.currentTerm()
                && index <= raft.surelyCommitted()
                && !raft.log().hasTerm(index, entryTerm)) {
            throw new InvalidInputException("AppendEntries from " + leader + " conflicts with the entry that "
                    + raft.config().id() + " knows to be committed at index " + index);
        }
    }

    /** Rejects an acknowledgement of entries that this leader never sent. */
    static void checkAcknowledgement(Raft raft, AppendEntriesResponse m) {
        long last = raft.log().lastIndex();
        if (m.success() && m.term() == raft.currentTerm() && m.matchIndex() > last) {
            throw new InvalidInputException(m.from() + " acknowledges index " + m.matchIndex() + " and "
                    + raft.config().id() + " has sent it nothing above " + last);
        }
    }
}
