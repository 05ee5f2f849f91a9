package dev.checkedraft.server;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The election timer, and PreVote (section 9.6 of Ongaro's thesis): a server stands only if a quorum would vote for it,
 * so that one that was cut off deposes no working leader. Safety depends on nothing here.
 *
 * <p>Every server that hears no leader asks, since one without a vote may be the only one that can win. But it stands
 * only once the voters have had {@link dev.checkedraft.core.Config#learnerDelay} to elect one of their own.
 */
final class Elections {
    private final Settings settings;
    private final Core core;
    private final Outbox outbox;
    private Set<String> learners = Set.of();

    /** The ticks since the timer was reset, and since a leader was heard. */
    private long elapsed = 0;

    private long silence = 0;

    /** The value of {@code elapsed} at which the server asks again; 0 if it has not asked since the reset. */
    private long retryAt = 0;

    /** The servers that have granted a PreVote for {@code askedTerm}; null if no answer counts. */
    private @Nullable Set<String> granted = null;

    private long askedTerm = 0;

    /** How often a quorum has granted a PreVote since the reset. */
    private long quorums = 0;

    Elections(Settings settings, Core core, Outbox outbox) {
        this.settings = settings;
        this.core = core;
        this.outbox = outbox;
    }

    void setLearners(Set<String> names) {
        learners = names;
    }

    /** The other servers that vote or learn. */
    Set<String> peers() {
        Set<String> peers = new TreeSet<>(learners);
        for (List<String> voters : core.voters().sets()) {
            peers.addAll(voters);
        }
        peers.remove(core.id());
        return peers;
    }

    /** The leader; null if none has been heard within the shortest election timeout. */
    @Nullable
    String leader() {
        return core.isLeader() || silence < settings.minElectionTimeout() ? core.leader() : null;
    }

    void heardLeader() {
        silence = 0;
        resetTimer();
    }

    void resetTimer() {
        elapsed = 0;
        retryAt = 0;
        granted = null;
        quorums = 0;
    }

    /** A tick of a server that does not lead. */
    void tick() {
        elapsed++;
        silence++;
        if (elapsed >= (retryAt > 0 ? retryAt : core.config().electionTimeout(core.term()))) {
            askForPreVotes();
        }
    }

    void askForPreVotes() {
        retryAt = elapsed + settings.minElectionTimeout();
        askedTerm = core.term() + 1;
        granted = new TreeSet<>();
        long last = core.lastIndex();
        for (String peer : peers()) {
            outbox.send(new Body.PreVote(askedTerm, core.id(), peer, last, core.termAt(last)));
        }
        count(core.id());
    }

    /**
     * The candidate's term does not matter: if it is old, the candidate learns the newer one from the election, and can
     * win the next.
     */
    void handle(Body.PreVote m) {
        long last = core.lastIndex();
        long lastTerm = core.termAt(last);
        boolean isUpToDate = m.lastLogTerm() == lastTerm ? m.lastLogIndex() >= last : m.lastLogTerm() > lastTerm;
        boolean grants = !core.isBound() && leader() == null && isUpToDate;
        outbox.send(new Body.PreVoteResponse(m.term(), core.id(), m.from(), grants));
    }

    void handle(Body.PreVoteResponse m) {
        if (m.voteGranted() && m.term() == askedTerm && askedTerm == core.term() + 1) {
            count(m.from());
        }
    }

    void handle(Body.TimeoutNow m) {
        if (m.term() == core.term() && m.from().equals(core.leader()) && isVoter()) {
            stand(true);
        }
    }

    private void count(String server) {
        Set<String> servers = granted;
        if (servers == null || !servers.add(server) || !core.voters().isQuorum(servers)) {
            return;
        }
        granted = null;
        long waited = quorums++ * settings.minElectionTimeout();
        if (isVoter() || waited >= core.config().learnerDelay()) {
            stand(false);
        }
    }

    void stand(boolean released) {
        if (core.stand(released, peers())) {
            resetTimer();
        }
    }

    private boolean isVoter() {
        return core.voters().include(core.id());
    }
}
