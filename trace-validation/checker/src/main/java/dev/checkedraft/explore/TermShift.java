package dev.checkedraft.explore;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntries;
import dev.checkedraft.core.Message.RequestVote;
import java.util.List;
import java.util.Map;

/**
 * Increases all terms of a history by a constant. Raft only compares terms and adds one to them, so its behavior must
 * not change.
 *
 * @param by the constant
 */
record TermShift(long by) {
    /** No shift, and the shifts that make the first term the highest that fits a byte, a short and an int. */
    static final List<TermShift> ALL = List.of(
            new TermShift(0),
            new TermShift(Byte.MAX_VALUE - 1),
            new TermShift(Short.MAX_VALUE - 1),
            new TermShift(Integer.MAX_VALUE - 1));

    /** The initial state of a server, as if this many terms had passed without a leader. */
    DurableState initial() {
        return new DurableState(new HardState(by, null), List.of());
    }

    NodeState of(NodeState s) {
        return new NodeState(
                s.id(),
                s.currentTerm() + by,
                s.votedFor(),
                s.role(),
                s.commitIndex(),
                s.votesGranted(),
                s.votesRefused(),
                s.matchIndex(),
                s.nextIndex(),
                of(s.log()));
    }

    private List<Entry> of(List<Entry> entries) {
        return entries.stream().map(entry -> entry.in(entry.term() + by)).toList();
    }

    /** The term at index 0, which has no entry, remains 0. */
    Message of(Message message) {
        Map<String, Object> fields = message.fields();
        fields.put("term", message.term() + by);
        if (message instanceof RequestVote m && m.lastLogIndex() > 0) {
            fields.put("lastLogTerm", m.lastLogTerm() + by);
        } else if (message instanceof AppendEntries m) {
            fields.put("prevLogTerm", m.prevLogIndex() == 0 ? 0L : m.prevLogTerm() + by);
            fields.put("entries", of(m.entries()));
        }
        return Message.of(message.kind(), fields);
    }
}
