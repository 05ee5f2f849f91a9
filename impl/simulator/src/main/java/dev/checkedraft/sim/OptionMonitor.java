package dev.checkedraft.sim;

import dev.checkedraft.core.Voters;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Remembers what one server has heard, and decides what PreVote, CheckQuorum and leadership transfer then allow. The
 * simulator's {@code OptionChecker} and the tester's {@code OptionChecks} feed it, each from its own kind of input, and
 * pass the timeouts that their servers promise. Times are in ticks of the server's own clock.
 */
public final class OptionMonitor {
    /** A time long before the server's start. */
    public static final long NEVER = -1_000_000;

    private final String name;
    private long clock;

    // The last leader that the server heard from, its term, and when.
    private String leader = "";
    private long leaderTerm;
    private long leaderHeardAt = NEVER;

    // The servers that have granted a PreVote, and the term for which they did.
    private final Set<String> preVotes = new HashSet<>();
    private long preVoteTerm;

    private long leadsSince;

    // When each peer last showed that it is reachable, and when it last answered an AppendEntries of the current term.
    private final Map<String, Long> lastHeard = new HashMap<>();
    private final Map<String, Long> lastAnswered = new HashMap<>();

    // When a leadership transfer to each peer was last requested, and the term of these requests.
    private final Map<String, Long> transfers = new HashMap<>();
    private long transferTerm;

    public OptionMonitor(String name) {
        this.name = name;
    }

    public void tick() {
        clock++;
    }

    public long now() {
        return clock;
    }

    /** Records an AppendEntries from the current leader, which ends any round of PreVotes. */
    public void heardLeader(String from, long term) {
        leader = from;
        leaderTerm = term;
        leaderHeardAt = clock;
        preVotes.clear();
    }

    /** Records an AppendEntries that the server may have dropped. It names the leader, but is no contact with it. */
    void mayHaveHeardLeader(String from, long term) {
        leaderHeardAt = leaderTerm == term ? leaderHeardAt : NEVER;
        leader = from;
        leaderTerm = term;
    }

    /** The last leader that the server heard from; empty if there is none. */
    public String leader() {
        return leader;
    }

    /** The term of {@link #leader}; 0 if there is none. */
    public long leaderTerm() {
        return leaderTerm;
    }

    public boolean follows(String server, long term) {
        return leaderTerm == term && leader.equals(server);
    }

    public long ticksSinceLeader() {
        return clock - leaderHeardAt;
    }

    /** Whether the server has heard from the leader of this term too recently to grant a PreVote. */
    public boolean hasActiveLeader(long term, int minElectionTimeout) {
        return leaderTerm == term && ticksSinceLeader() < minElectionTimeout - 1;
    }

    public void receivedPreVote(String from, long term) {
        if (preVoteTerm != term) {
            preVotes.clear();
            preVoteTerm = term;
        }
        preVotes.add(from);
    }

    /** The server itself and those that have granted it a PreVote for this term, sorted. An election needs a quorum. */
    public Set<String> supporters(long term) {
        Set<String> supporters = new TreeSet<>(preVoteTerm == term ? preVotes : Set.of());
        supporters.add(name);
        return supporters;
    }

    public void becameLeader() {
        leadsSince = clock;
    }

    public void heardFrom(String peer) {
        lastHeard.put(peer, clock);
    }

    public void answeredBy(String peer) {
        lastAnswered.put(peer, clock);
    }

    /** Whether CheckQuorum allows the leader to step down: no quorum has answered it for a whole timeout. */
    public boolean mayStepDown(Voters voters, int timeout) {
        return clock - leadsSince >= timeout && !voters.isQuorum(since(name, lastAnswered, clock - timeout + 1));
    }

    /** Whether CheckQuorum requires the leader to step down: it has heard from no quorum for more than {@code limit}. */
    public boolean mustStepDown(Voters voters, int limit) {
        return clock - leadsSince > limit && !voters.isQuorum(since(name, lastHeard, clock - limit));
    }

    /** The sorted names of {@code self} and of each server whose timestamp in {@code times} is at least {@code start}. */
    public static Set<String> since(String self, Map<String, Long> times, long start) {
        Set<String> servers = new TreeSet<>(Set.of(self));
        times.forEach((server, time) -> {
            if (time >= start) {
                servers.add(server);
            }
        });
        return servers;
    }

    public void transferRequested(String to, long term) {
        if (transferTerm != term) {
            transfers.clear();
            transferTerm = term;
        }
        transfers.put(to, clock);
    }

    /** Whether a transfer to this peer was requested in this term, at most {@code ticks} ago. */
    public boolean isTransferRequested(String to, long term, long ticks) {
        Long requestedAt = transfers.get(to);
        return transferTerm == term && requestedAt != null && clock - requestedAt <= ticks;
    }
}
