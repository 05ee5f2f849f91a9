package jgroups;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import org.jgroups.Address;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.election.BaseElection;
import org.jgroups.protocols.raft.election.VoteResponse;

/**
 * The library's ELECTION without its thread, which requests votes, waits, and counts them. Here the same code runs
 * twice: first it sends the requests without waiting; later it counts the votes that have arrived, without sending
 * requests.
 */
final class JGroupsElection extends ELECTION {
    private long term = 0;
    private boolean isStarted = false;
    private boolean isRunning = false;
    private boolean isCounting = false;

    /** Whether the node has requested votes, and has heard of no leader of that term since. */
    private boolean isCandidate = false;

    private boolean hasRequested = false;
    private Map<Address, VoteResponse> answers = Map.of();

    JGroupsElection() {
        setId(ELECTION_ID);
    }

    /** The term of the last vote requests. */
    long term() {
        return term;
    }

    boolean isCounting() {
        return isCounting;
    }

    boolean isCandidate() {
        isCandidate = isCandidate && isRunning && term == raft.currentTerm() && raft.leader() == null;
        return isCandidate;
    }

    /** Requests votes if the last view has started an election. */
    void requestVotesIfStarted() {
        if (isStarted) {
            isStarted = false;
            requestVotes();
        }
    }

    private void requestVotes() {
        hasRequested = false;
        runVoting();
        isRunning = hasRequested;
        getVotes().reset(answers.keySet());
        addAnswers();
    }

    private void runVoting() {
        try {
            runVotingProcess();
        } catch (RuntimeException e) {
            // The library's thread would continue, too.
        }
    }

    /** Counts the votes that have arrived. Without a majority, requests them again. */
    void countVotes() {
        answers = new HashMap<>(getVotes().getResults());
        isCounting = true;
        runVoting();
        isCounting = false;
        isRunning = getVotes().size() > 0;
        if (isRunning) {
            requestVotes();
        }
    }

    private void addAnswers() {
        answers.forEach((voter, vote) -> getVotes().add(voter, vote));
    }

    @Override
    protected void sendVoteRequest(long newTerm) {
        if (isCounting) {
            addAnswers();
            getVotes().remove(getVotes().getMissing());
        } else {
            term = newTerm;
            hasRequested = true;
            isCandidate = true;
            super.sendVoteRequest(newTerm);
            answers = new HashMap<>(getVotes().getResults());
            getVotes().reset();
        }
    }

    @Override
    public synchronized boolean isVotingThreadRunning() {
        return isRunning;
    }

    @Override
    public synchronized BaseElection startVotingThread() {
        if (!isRunning) {
            isStarted = true;
            try {
                Field stop = BaseElection.class.getDeclaredField("stopVoting");
                stop.setAccessible(true);
                stop.set(this, false);
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return this;
    }
}
