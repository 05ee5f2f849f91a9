package dev.checkedraft.host.replica;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The digests that a leader has collected of all nodes' rows after one entry. Only such digests can be compared. */
final class DigestRound {
    final long number;
    final long index;
    private final long own;
    private final Set<String> voters;
    private final Map<String, Long> digests = new TreeMap<>();

    /** @param own the digest of the leader's rows */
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

    /** A voter that has the same rows as a majority, while the leader has others; null if there is none. */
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

    /** Returns the nodes that a majority has outvoted together with the leader, with their digests. Each comes once. */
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
