package dev.checkedraft.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The configuration of a server. Times are in ticks, whose length the caller chooses.
 *
 * @param id this server, one of {@code servers}
 * @param servers the servers with which this one exchanges messages, without duplicates, also those without a vote. The
 *     list may grow at a restart. Until then, a voter that it lacks counts as down
 * @param minElectionTimeout the shortest election timeout, in ticks (section 5.2)
 * @param maxElectionTimeout the longest election timeout, in ticks, at least the shortest. Leave several ticks between
 *     the two: servers with equal timeouts may split their votes for ever
 * @param heartbeatInterval the time between a leader's heartbeats, in ticks, less than the shortest election timeout
 * @param maxEntries the maximum number of entries in one AppendEntries, at least 1
 * @param seed the seed of the randomized election timeouts
 * @param voters the configuration of an empty log, the same on every server and never changed; by default all servers
 *     vote
 */
public record Config(
        String id,
        List<String> servers,
        int minElectionTimeout,
        int maxElectionTimeout,
        int heartbeatInterval,
        int maxEntries,
        long seed,
        Voters voters) {

    public Config {
        servers = List.copyOf(servers);
        if (Set.copyOf(servers).size() != servers.size()) {
            throw new IllegalArgumentException("a server is named twice in " + servers);
        }
        if (!servers.contains(id)) {
            throw new IllegalArgumentException("server " + id + " is not in its cluster " + servers);
        }
        if (heartbeatInterval < 1 || minElectionTimeout <= heartbeatInterval) {
            throw new IllegalArgumentException("1 <= heartbeat interval < shortest election timeout does not hold: "
                    + heartbeatInterval + ", " + minElectionTimeout);
        }
        if (maxElectionTimeout < minElectionTimeout) {
            throw new IllegalArgumentException("the longest election timeout, " + maxElectionTimeout
                    + ", is less than the shortest, " + minElectionTimeout);
        }
        if (maxEntries < 1) {
            throw new IllegalArgumentException("an AppendEntries carries 1 entry or more, not " + maxEntries);
        }
        if (!voters.sets().stream().allMatch(servers::containsAll)) {
            throw new IllegalArgumentException("a voter of " + voters + " is not in the cluster " + servers);
        }
    }

    /** A cluster in which all servers vote. */
    public Config(
            String id,
            List<String> servers,
            int minElectionTimeout,
            int maxElectionTimeout,
            int heartbeatInterval,
            int maxEntries,
            long seed) {
        this(
                id,
                servers,
                minElectionTimeout,
                maxElectionTimeout,
                heartbeatInterval,
                maxEntries,
                seed,
                Voters.of(servers));
    }

    /**
     * A configuration with election timeouts of 10 to 20 ticks, a heartbeat every 3 ticks, and up to 16 entries per
     * message.
     */
    public static Config of(String id, List<String> servers, long seed) {
        return new Config(id, servers, 10, 20, 3, 16, seed);
    }

    /** The other servers, in the order of {@code servers}. */
    public List<String> peers() {
        List<String> others = new ArrayList<>(servers);
        others.remove(id);
        return List.copyOf(others);
    }

    /**
     * How many ticks a non-voter waits before campaigning: four maximum election timeouts, since the voters may have
     * several split votes. See {@link RaftNode#electionDue}.
     */
    public long learnerDelay() {
        return 4L * maxElectionTimeout;
    }

    /**
     * Returns this server's election timeout in the given term, in ticks. It differs from term to term, so that split
     * votes rarely repeat (section 5.2), and depends only on the seed, the server and the term, so that a run can be
     * reproduced.
     */
    public int electionTimeout(long term) {
        long mixed = SplitMix64.mix(seed);
        for (int k = 0; k < id.length(); k++) {
            mixed = SplitMix64.mix(mixed ^ id.charAt(k));
        }
        mixed = SplitMix64.mix(mixed ^ term);
        return minElectionTimeout + (int) Long.remainderUnsigned(mixed, maxElectionTimeout - minElectionTimeout + 1L);
    }
}
