package dev.checkedraft.sim;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Message.AppendEntriesResponse;
import dev.checkedraft.core.Message.RequestVoteResponse;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Ready;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.text.Plurals;
import java.util.EnumMap;
import java.util.Map;
import java.util.StringJoiner;

/** Counts how often a run reached each {@link Milestone}. */
public final class Milestones {
    private static final long[] LIMITS = {1L << 15, 1L << 16, 1L << 30, 1L << 31, 1L << 32};

    private final Map<Milestone, Long> counts = new EnumMap<>(Milestone.class);
    private final long baseTerm;
    private final long baseLog;

    /** For each node, the vote requests handled since it started. */
    private final int[] voteRequests;

    Milestones(Setup setup) {
        baseTerm = setup.baseTerm();
        baseLog = setup.baseLog();
        voteRequests = new int[setup.nodes() + 1];
    }

    void restarted(int node) {
        voteRequests[node] = 0;
    }

    void add(Milestone milestone) {
        add(milestone, 1);
    }

    void add(Milestone milestone, long times) {
        counts.merge(milestone, times, Long::sum);
    }

    void addIf(boolean isReached, Milestone milestone) {
        if (isReached) {
            add(milestone);
        }
    }

    /** Counts the milestones that a node reached by handling one input, given its state before and after. */
    void count(int node, RaftState after, Ready ready, long oldTerm, String oldRole, long oldLast, long oldCommit) {
        boolean led = oldRole.equals("Leader");
        Action action = ready.action();
        addIf(action == Action.START_ELECTION, Milestone.ELECTION);
        addIf(action == Action.PROPOSE, Milestone.PROPOSAL);
        addIf(action == Action.CHANGE_VOTERS, Milestone.VOTERS_CHANGED);
        addIf(action == Action.HANDLE_REQUEST_VOTE && ++voteRequests[node] == 200, Milestone.MANY_VOTE_REQUESTS);
        countLimits(oldTerm, after.currentTerm(), oldLast, after.log().size());
        if (after.isLeader() && !led) {
            add(Milestone.LEADER);
        } else if (led && !after.isLeader()) {
            add(Milestone.LEADER_DEPOSED);
        } else if (oldRole.equals("Candidate")
                && oldTerm == after.currentTerm()
                && !after.role().equals(oldRole)) {
            add(action == Action.HANDLE_APPEND_ENTRIES ? Milestone.ELECTION_LOST : Milestone.MAJORITY_REFUSED);
        }
        LogChange change = ready.log();
        addIf(change != null && change.from() <= oldLast, Milestone.TRUNCATION);
        if (after.isLeader() && after.commitIndex() > oldCommit) {
            add(Milestone.COMMIT, Math.max(0, after.commitIndex() - baseLog - count(Milestone.COMMIT)));
            addIf(after.log().get((int) oldCommit).term() < after.currentTerm(), Milestone.OLD_TERM_COMMIT);
        }
        if (ready.messages().size() == 1) {
            countReply(ready.messages().get(0));
        }
    }

    private void countLimits(long oldTerm, long term, long oldLast, long last) {
        addIf(crosses(oldTerm, term, baseTerm + 100), Milestone.HIGH_TERM);
        addIf(crosses(oldLast, last, baseLog + 200), Milestone.LONG_LOG);
        for (long limit : LIMITS) {
            addIf(crosses(oldTerm, term, limit), Milestone.TERM_LIMIT);
            addIf(crosses(oldLast, last, limit), Milestone.LOG_LIMIT);
        }
    }

    private static boolean crosses(long from, long to, long limit) {
        return from < limit && to >= limit;
    }

    private void countReply(Message reply) {
        if (reply instanceof RequestVoteResponse vote) {
            add(vote.voteGranted() ? Milestone.VOTE_GRANTED : Milestone.VOTE_REFUSED);
        } else if (reply instanceof AppendEntriesResponse answer && !answer.success()) {
            add(Milestone.APPEND_REFUSED);
        }
    }

    /** Adds the counts of another run. */
    public void addAll(Milestones other) {
        other.counts.forEach(this::add);
    }

    /** How often the milestone was reached. */
    public long count(Milestone milestone) {
        return counts.getOrDefault(milestone, 0L);
    }

    /** A table of the milestones reached, one per line: the count, then the label. */
    public String table() {
        StringJoiner lines = new StringJoiner("\n");
        for (Milestone milestone : Milestone.values()) {
            if (count(milestone) > 0) {
                lines.add(
                        String.format("%9d %s", count(milestone), Plurals.things(count(milestone), milestone.label())));
            }
        }
        return lines.toString();
    }
}
