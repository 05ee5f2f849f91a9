package dev.checkedraft.port;

import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.options.PreVoting;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** PreVote, CheckQuorum and leadership transfer for one start of a {@link JavaPort}, as PORT-OPTIONS.md specifies them. */
final class PortTimers {
    private final RaftNode node;
    private final Consumer<Ready> did;
    private final Consumer<Object> sends;
    private long now = 0;

    /** The servers that granted a PreVote for the next term; null if none was requested. */
    private @Nullable Set<String> granted;

    private int ticksToRetry = 0;

    /** For a non-voter: the total ticks of the PreVote rounds that a quorum has granted since its election timeout. */
    private long supportedTicks = 0;

    // The tick of each server's last response, and the term and tick in which this node last became leader.
    private final Map<String, Long> heard = new HashMap<>();
    private long ledTerm = 0;
    private long ledSince = 0;

    // The target of the transfer in progress, the term in which it began, and the tick at which it is cancelled.
    private @Nullable String successor;
    private long transferTerm = 0;
    private long transferEnd = 0;

    PortTimers(RaftNode node, Consumer<Ready> did, Consumer<Object> sends) {
        this.node = node;
        this.did = did;
        this.sends = sends;
    }

    /** Advances the clock. Returns whether the node is a leader that has heard from no quorum for an election timeout. */
    boolean tick(boolean usesPreVote) {
        now++;
        if (usesPreVote && hasTimedOut()) {
            requestPreVotes();
        } else {
            granted = null;
            supportedTicks = 0;
            did.accept(node.tick());
        }
        if (!node.isLeader()) {
            return false;
        }
        String to = successor;
        if (to == null || !node.voters().include(to) || transferTerm != node.currentTerm() || now >= transferEnd) {
            successor = null;
        } else if (node.matchIndex(to) >= node.lastIndex()) {
            sends.accept(new TimeoutNow(transferTerm, node.id(), to));
        }
        if (ledTerm != node.currentTerm()) {
            ledTerm = node.currentTerm();
            ledSince = now;
        }
        long oldest = now - node.config().maxElectionTimeout();
        Set<String> recent = new TreeSet<>(Set.of(node.id()));
        heard.keySet().stream()
                .filter(server -> heard.getOrDefault(server, 0L) >= oldest)
                .forEach(recent::add);
        return ledSince < oldest && !node.voters().isQuorum(recent);
    }

    /** Records a response. Requests do not count: they do not show that their sender hears this node. */
    void heard(String server) {
        heard.put(server, now);
    }

    /** Whether the election timeout expires with the next tick. While it does, the node's own timer is not advanced. */
    private boolean hasTimedOut() {
        return !node.isLeader() && node.elapsed() + 1 >= node.config().electionTimeout(node.currentTerm());
    }

    private void requestPreVotes() {
        Set<String> last = granted;
        ticksToRetry--;
        if (last != null && ticksToRetry > 0) {
            return;
        }
        ticksToRetry = node.config().minElectionTimeout();
        supportedTicks += last != null && node.voters().isQuorum(last) ? ticksToRetry : 0;
        Set<String> voters = new TreeSet<>(Set.of(node.id()));
        granted = voters;
        if (node.voters().isQuorum(voters)) {
            startElection();
            return;
        }
        long index = node.lastIndex();
        for (String peer : node.config().peers()) {
            sends.accept(new PreVote(node.currentTerm() + 1, node.id(), peer, index, node.termAt(index)));
        }
    }

    void receive(PreVoting.Message message) {
        Set<String> voters = granted;
        if (message instanceof PreVote m) {
            boolean hasLeader = node.leader() != null
                    && !hasTimedOut()
                    && (node.isLeader() || node.elapsed() < node.config().minElectionTimeout());
            long lastTerm = node.termAt(node.lastIndex());
            boolean upToDate =
                    m.lastLogTerm() == lastTerm ? m.lastLogIndex() >= node.lastIndex() : m.lastLogTerm() > lastTerm;
            sends.accept(new PreVoteResponse(m.term(), node.id(), m.from(), !hasLeader && upToDate));
        } else if (message instanceof PreVoteResponse m
                && voters != null
                && m.voteGranted()
                && m.term() == node.currentTerm() + 1
                && hasTimedOut()) {
            voters.add(m.from());
            boolean mayCampaign = node.voters().include(node.id())
                    || supportedTicks >= node.config().learnerDelay();
            if (mayCampaign && node.voters().isQuorum(voters)) {
                startElection();
            }
        }
    }

    private void startElection() {
        granted = null;
        supportedTicks = 0;
        did.accept(node.startElection());
    }

    /** Starts a leadership transfer, which is cancelled after an election timeout. */
    void transfer(String to) {
        if (!node.isLeader()) {
            throw new IllegalArgumentException(node.id() + " does not lead and has nothing to hand over");
        } else if (to.equals(node.id()) || !node.voters().include(to)) {
            throw new IllegalArgumentException(
                    "expected another voter of " + node.voters() + " as the successor, found " + to);
        }
        successor = to;
        transferTerm = node.currentTerm();
        transferEnd = now + node.config().maxElectionTimeout();
    }

    /** Campaigns, unless the message is late, or this node is no longer a voter. */
    void receive(TimeoutNow m) {
        boolean isCurrent = m.term() == node.currentTerm() && m.from().equals(node.leader());
        if (isCurrent && !node.isLeader() && node.voters().include(node.id())) {
            did.accept(node.startElection());
        }
    }
}
