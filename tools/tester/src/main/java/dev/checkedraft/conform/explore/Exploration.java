package dev.checkedraft.conform.explore;

import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of an exhaustive search by the {@link Explorer}.
 *
 * @param exhausted whether every state within the bounds was reached
 * @param states the number of distinct states of the cluster, up to renaming of servers
 * @param transitions the number of steps between those states, including those to known states
 * @param depth the number of steps to the farthest state
 * @param localStates the number of distinct states of a single server, counting renamed copies separately
 * @param localSteps the number of distinct steps of a single server, up to renaming, each of which was checked against
 *     the spec
 * @param seconds how long the search took
 * @param violation the violation found; null if there is none
 * @param schedule the shortest schedule that leads to the violation, one step per line
 */
public record Exploration(
        boolean exhausted,
        long states,
        long transitions,
        int depth,
        int localStates,
        int localSteps,
        double seconds,
        @Nullable String violation,
        List<String> schedule) {}
