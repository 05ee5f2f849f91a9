package dev.checkedraft.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;

/**
 * A configuration of the cluster: the servers whose votes and acknowledgements count. It is one set of voters or, in
 * joint consensus, two; a quorum has a majority of each. A server uses the last one in its log, or its {@link
 * Config#voters} if there is none. See {@code spec/RaftMembership.tla}.
 *
 * @param sets one set of voters, or two; neither their order nor that of the names in them matters
 */
public record Voters(List<List<String>> sets) {
    public Voters {
        List<List<String>> sorted = new ArrayList<>(2);
        for (List<String> voters : sets) {
            List<String> set = sorted(voters);
            if (!sorted.contains(set)) {
                sorted.add(set);
            }
        }
        if (sorted.isEmpty() || sorted.size() > 2) {
            throw new IllegalArgumentException("a configuration is one set of voters or two, not " + sets);
        }
        sorted.sort(Comparator.comparing(List::toString));
        sets = List.copyOf(sorted);
    }

    private static List<String> sorted(List<String> voters) {
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("a set of voters is empty");
        }
        String[] sorted = voters.toArray(new String[0]);
        Arrays.sort(sorted);
        for (int k = 1; k < sorted.length; k++) {
            if (sorted[k].equals(sorted[k - 1])) {
                throw new IllegalArgumentException("a server is named twice in " + voters);
            }
        }
        return List.of(sorted);
    }

    /** The configuration with this one set of voters. */
    public static Voters of(Collection<String> voters) {
        return new Voters(List.of(List.copyOf(voters)));
    }

    /** Whether these servers are a quorum: a majority of each set. */
    public boolean isQuorum(Collection<String> servers) {
        for (List<String> voters : sets) {
            int count = 0;
            for (String voter : voters) {
                count += servers.contains(voter) ? 1 : 0;
            }
            if (!Quorum.isMajority(count, voters.size())) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the highest index that a quorum has reached.
     *
     * @param lastIndex for a voter, the last index that it is known to hold
     */
    public long quorumIndex(ToLongFunction<String> lastIndex) {
        long reached = Long.MAX_VALUE;
        for (List<String> voters : sets) {
            long[] lastIndexes = new long[voters.size()];
            for (int k = 0; k < lastIndexes.length; k++) {
                lastIndexes[k] = lastIndex.applyAsLong(voters.get(k));
            }
            reached = Math.min(reached, Quorum.majorityIndex(lastIndexes));
        }
        return reached;
    }

    /** Whether this server has a vote. */
    public boolean include(String server) {
        for (List<String> voters : sets) {
            if (voters.contains(server)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether any quorum of this configuration has a server in common with any quorum of the other. True if the
     * majorities of two of their sets do.
     */
    public boolean overlap(Voters other) {
        for (List<String> a : sets) {
            for (List<String> b : other.sets) {
                if (majoritiesOverlap(a, b)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean majoritiesOverlap(List<String> a, List<String> b) {
        Set<String> all = new TreeSet<>(a);
        all.addAll(b);
        return leastMajority(a) + leastMajority(b) > all.size();
    }

    private static int leastMajority(List<String> voters) {
        return voters.size() / 2 + 1;
    }

    /**
     * The configuration to propose next to reach these voters: the target itself, if its quorums overlap those of this
     * configuration; otherwise joint consensus. Propose it, and repeat this once it is committed, until the target is
     * reached.
     */
    public Voters next(Collection<String> target) {
        Voters alone = of(target);
        return overlap(alone) ? alone : new Voters(List.of(sets.get(0), alone.sets.get(0)));
    }

    /** As {@code {a,b,c}}, or {@code {a,b,c}{a,b,d}} in joint consensus. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        sets.forEach(voters -> text.append('{').append(String.join(",", voters)).append('}'));
        return text.toString();
    }
}
