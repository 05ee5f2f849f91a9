package dev.checkedraft.conform;

import dev.checkedraft.sim.search.Rng;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A part of a run in which one server is elected, gets proposals, and replicates them part of the way, while it hears
 * only some of the others. A scene names no terms, indexes or messages, so it can follow any steps of any Raft.
 *
 * @param voters the servers that the candidate hears during its election, and the candidate
 * @param followers the same for the time after it
 * @param restarts the servers that crash and restart first
 * @param proposals the number of values that clients propose
 */
record Scene(
        int candidate,
        SortedSet<Integer> voters,
        SortedSet<Integer> followers,
        SortedSet<Integer> restarts,
        int proposals,
        Reach reach) {
    /** How far the candidate gets. */
    enum Reach {
        /** Its requests for votes arrive, but the responses wait. */
        VOTES,
        /** It is elected, but none of its entries arrives. */
        ELECTED,
        /** Its entries arrive, but the responses wait. */
        REQUESTS,
        /** A few messages arrive. */
        SOME,
        /** Messages arrive until it commits more, so that no other server knows of that. */
        COMMIT,
        ALL
    }

    /**
     * Mostly, a bare majority elects the candidate, and it reaches no more than that.
     *
     * @param likely the servers that are likely to vote for it
     */
    static Scene random(Rng rng, int nodes, int candidate, List<Integer> likely) {
        int majority = nodes / 2 + 1;
        SortedSet<Integer> voters = rng.chance(0.6)
                ? majorityOf(rng, nodes, candidate, likely)
                : group(rng, nodes, Set.of(candidate), rng.chance(0.7) ? majority : 1 + rng.below(nodes));
        SortedSet<Integer> followers = rng.chance(0.45)
                ? voters
                : group(rng, nodes, Set.of(candidate), rng.oneOf(2, 2, majority, 1 + rng.below(nodes)));
        SortedSet<Integer> restarts =
                rng.chance(0.7) ? new TreeSet<>() : rng.chance(0.6) ? new TreeSet<>(Set.of(any(rng, voters))) : voters;
        Reach reach = rng.chance(0.08)
                ? Reach.VOTES
                : rng.oneOf(
                        Reach.ELECTED, Reach.ELECTED, Reach.REQUESTS, Reach.SOME, Reach.COMMIT, Reach.ALL, Reach.ALL);
        return new Scene(candidate, voters, followers, restarts, rng.oneOf(0, 1, 1, 2, 3), reach);
    }

    /** A scene in which a group elects the candidate, and commits two values. */
    static Scene complete(int candidate, Collection<Integer> group) {
        SortedSet<Integer> all = new TreeSet<>(group);
        all.add(candidate);
        return of(candidate, all, all, 2, Reach.ALL);
    }

    /** A scene without restarts. */
    static Scene of(
            int candidate, SortedSet<Integer> voters, SortedSet<Integer> followers, int proposals, Reach reach) {
        return new Scene(candidate, voters, followers, new TreeSet<>(), proposals, reach);
    }

    /** A majority of the candidate and random others, as far as possible out of those preferred. */
    static SortedSet<Integer> majorityOf(Rng rng, int nodes, int candidate, Collection<Integer> preferred) {
        SortedSet<Integer> all = new TreeSet<>(preferred);
        all.add(candidate);
        while (all.size() > nodes / 2 + 1) {
            all.remove(any(rng, all));
            all.add(candidate);
        }
        return group(rng, nodes, all, nodes / 2 + 1);
    }

    /** Some nodes, and random others up to a size. */
    static SortedSet<Integer> group(Rng rng, int nodes, Set<Integer> some, int size) {
        SortedSet<Integer> group = new TreeSet<>(some);
        while (group.size() < Math.min(size, nodes)) {
            group.add(1 + rng.below(nodes));
        }
        return group;
    }

    static <T> T any(Rng rng, Collection<T> all) {
        List<T> list = new ArrayList<>(all);
        return list.get(rng.below(list.size()));
    }
}
