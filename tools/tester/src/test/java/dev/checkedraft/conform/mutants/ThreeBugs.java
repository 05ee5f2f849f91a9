package dev.checkedraft.conform.mutants;

import org.checkerframework.checker.nullness.qual.Nullable;

/** Has three bugs: unconfirmed reads, a new term persisted with the old vote, and voters from stale snapshots. */
public final class ThreeBugs extends JointRaft {
    /** For whom it has last voted, in any term. */
    private @Nullable String lastCandidate = null;

    @Override
    public void read(String name) {
        if (role == Role.Leader && termAt(commit) == term) {
            readStarts(name);
            answer(name);
        }
    }

    @Override
    protected void handle(Message m) {
        if (m.body() instanceof Vote && m.term() == term && m.from().equals(vote)) {
            send(m.from(), term, new Voted(true, false));
            return;
        } else if (m.body() instanceof Vote && m.term() > term) {
            long before = term;
            term = m.term();
            vote = lastCandidate;
            writeTermAndVote();
            sync();
            term = before;
        }
        super.handle(m);
        lastCandidate = vote == null ? lastCandidate : vote;
        if (m.body() instanceof Install request && m.term() == term) {
            voters = request.snapshot().voters();
        }
    }
}
