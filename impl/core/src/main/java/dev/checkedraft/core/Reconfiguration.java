package dev.checkedraft.core;

import dev.checkedraft.core.Role.Leader;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Membership changes (section 6; {@code spec/RaftMembership.tla}). A server uses the last configuration in its log,
 * committed or not.
 *
 * <p>If you implement your own PreVote, let non-voters start it too. They cannot use {@link RaftNode#electionDue} as
 * the trigger, because it depends on the vote requests that PreVote suppresses.
 */
public final class Reconfiguration {
    private Reconfiguration() {}

    /**
     * Changes the voters, if this server leads and the last change is committed. {@link Voters#next} computes the steps
     * that lead to other voters. A new voter must be one of {@link Config#servers}.
     */
    public static Ready changeVoters(RaftNode node, Voters next) {
        return node.after(Action.CHANGE_VOTERS, () -> changeVoters(node.raft, next));
    }

    /**
     * Appends a configuration, which takes effect on this server at once. The last configuration must be committed, so
     * that only one change is pending. An entry of this term must be committed, so that no change of an earlier leader
     * can be committed any more. The quorums of both configurations must overlap.
     */
    private static void changeVoters(Raft raft, Voters next) {
        String id = raft.config().id();
        if (!(raft.role() instanceof Leader leader)) {
            throw new InvalidInputException(id + " does not lead and changes no voters");
        }
        Log log = raft.log();
        boolean isPending = log.votersIndex() > raft.commitIndex();
        if (isPending || log.termAt(raft.commitIndex()) != raft.currentTerm()) {
            throw new InvalidInputException(id + " cannot change voters before it has committed "
                    + (isPending ? log.voters() : "an entry of term " + raft.currentTerm()));
        }
        boolean areKnown = areKnown(next, raft);
        if (!areKnown || !log.voters().overlap(next)) {
            throw new InvalidInputException("no step leads from " + log.voters() + " to " + next);
        }
        raft.append(Entry.of(raft.currentTerm(), next));
        raft.advanceCommitIndex(leader);
        raft.sendMissingEntries(leader);
    }

    /**
     * An existing voter that is not in the peer list may remain a voter, as if it were down. New voters must be listed.
     */
    private static boolean areKnown(Voters voters, Raft raft) {
        Set<String> known = new TreeSet<>(raft.config().servers());
        for (List<String> set : raft.log().voters().sets()) {
            known.addAll(set);
        }
        for (List<String> set : voters.sets()) {
            for (String voter : set) {
                if (!known.contains(voter)) {
                    return false;
                }
            }
        }
        return true;
    }

    /** The index of the entry with {@link RaftNode#voters}; 0 if they are those of an empty log. */
    public static long votersIndex(RaftNode node) {
        return node.raft.log().votersIndex();
    }

    /**
     * Whether this server has a vote, as far as it knows. One whose removal is not known to be committed counts as a
     * voter. To know whether a server should start an election, ask {@link RaftNode#electionDue}: one without a vote
     * may be the only one that can win.
     */
    public static boolean hasVote(RaftNode node) {
        return hasVote(node.raft);
    }

    static boolean hasVote(Raft raft) {
        String id = raft.config().id();
        return raft.log().voters().include(id)
                || (!isRemoved(raft) && raft.log().formerVoters().include(id));
    }

    /** Whether the latest configuration excludes this server and is known to be committed. */
    static boolean isRemoved(Raft raft) {
        return !raft.log().voters().include(raft.config().id()) && raft.log().votersIndex() <= raft.surelyCommitted();
    }
}
