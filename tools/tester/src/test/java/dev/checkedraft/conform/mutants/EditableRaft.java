package dev.checkedraft.conform.mutants;

import java.util.Set;

/** A correct Raft with bugs and harmless edits that can be combined, for tests of saved failures. */
public final class EditableRaft extends JointRaft {
    /** A change to {@link JointRaft}. */
    public enum Edit {
        /** A bug: a server forgets its vote when it gets another request. */
        VOTES_TWICE,
        /** A bug that loses data in another way: a server votes whatever the candidate's log is. */
        IGNORES_LOGS,
        /** A bug: a server throws when it is asked to commit the value of a recovery check. */
        THROWS,
        /** Harmless: a leader sends no AppendEntries without entries before its first proposal. */
        NO_FIRST_HEARTBEAT,
        /** Harmless: each RequestVote is sent twice. */
        ASKS_TWICE,
        /** Harmless: each RequestVote follows a message that is not described, and that its receiver ignores. */
        PRE_VOTES
    }

    private final Set<Edit> edits;

    public EditableRaft(boolean describes, Edit... edits) {
        this.edits = Set.of(edits);
        as(-1, describes);
    }

    @Override
    public void propose(String value) {
        if (edits.contains(Edit.THROWS) && value.equals("recovered")) {
            throw new IllegalStateException("a typo");
        }
        super.propose(value);
    }

    @Override
    protected void handle(Message m) {
        if (!(m.body() instanceof Vote request)) {
            super.handle(m);
        } else if (!request.isPreVote()) {
            vote = edits.contains(Edit.VOTES_TWICE) && role == Role.Follower ? null : vote;
            Vote seen = edits.contains(Edit.IGNORES_LOGS) ? new Vote(lastIndex(), lastTerm(), false) : request;
            super.handle(new Message(m.from(), m.term(), seen));
        }
    }

    @Override
    protected void send(String to, long itsTerm, Body body) {
        if (body instanceof Vote request && edits.contains(Edit.PRE_VOTES)) {
            super.send(to, itsTerm, new Vote(request.lastIndex(), request.lastTerm(), true));
        } else if (body instanceof Vote && edits.contains(Edit.ASKS_TWICE)) {
            super.send(to, itsTerm, body);
        }
        if (!(body instanceof Append && lastIndex() == 0 && edits.contains(Edit.NO_FIRST_HEARTBEAT))) {
            super.send(to, itsTerm, body);
        }
    }
}
