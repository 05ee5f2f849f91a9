package dev.checkedraft.host.replica;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** One comparison of all nodes' rows: the digests that a leader has collected for the same log index. */
final class DigestRound {
    final long number;
    final long index;
    private final long own;
    private final Set<String> voters;
    private final Map<String, Long> digests = new TreeMap<>();

    /** Starts a round with only the leader's digest, {@code own}. */
    DigestRound(long number, long index, String leader, long own, Set<String> voters) {
        this.number = number;
        this.index = index;
        this.own = own;
        this.voters = voters;
        digests.put(leader, own);
    }

    void add(String node, long digest) {
        digests.put(node, digest);
    }

    boolean differs(long digest) {
        return digest != own;
    }

    boolean confirmsLeader() {
        return hasMajority(own);
    }

    boolean hasDifferentVoter() {
        return voters.stream().anyMatch(voter -> differs(digests.getOrDefault(voter, own)));
    }

    /** A voter whose rows match a majority's while the leader's do not; null if there is none. */
    @Nullable
    String betterLeader() {
        for (String voter : voters) {
            long digest = digests.getOrDefault(voter, own);
            if (differs(digest) && hasMajority(digest)) {
                return voter;
            }
        }
        return null;
    }

    /** If a majority confirms the leader's rows, removes and returns the nodes that differ, with their digests. */
    Map<String, Long> takeOutvoted() {
        Map<String, Long> outvoted = new TreeMap<>(confirmsLeader() ? digests : Map.of());
        outvoted.values().removeIf(digest -> !differs(digest));
        digests.keySet().removeAll(outvoted.keySet());
        return outvoted;
    }

    private boolean hasMajority(long digest) {
        return 2
                        * voters.stream()
                                .filter(voter -> Objects.equals(digests.get(voter), digest))
                                .count()
                > voters.size();
    }
}
