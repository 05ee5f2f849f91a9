package dev.checkedraft.conform.explore;

import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.schedule.Setup;
import dev.checkedraft.text.Plurals;
import java.util.List;

/**
 * The bounds of an exhaustive search by the {@link Explorer}. Steps that would exceed them are not taken.
 *
 * @param nodes the number of servers, 1 to 5
 * @param maxTerm the highest term
 * @param maxLog the maximum length of a log, including no-op entries
 * @param maxRestarts the total number of restarts, over all servers
 * @param voters the number of initial voters, which are n1, n2 and so on; 0 to disable membership changes
 */
public record Bounds(int nodes, int maxTerm, int maxLog, int maxRestarts, int voters) {
    static final int MAX_NODES = 5;

    /** The maximum number of membership changes in a log. */
    static final int MAX_CHANGES = 1;

    public Bounds {
        if (nodes < 1 || nodes > MAX_NODES || maxTerm < 1 || maxLog < 1 || maxRestarts < 0) {
            throw new IllegalArgumentException(
                    "the bounds must be 1 to 5 nodes, at least 1 term and 1 entry, and at least 0 restarts");
        }
        if (voters < 0 || voters > nodes) {
            throw new IllegalArgumentException(
                    "the number of initial voters must be 0 to " + nodes + ", not " + voters);
        }
    }

    /** Bounds for a cluster whose voters never change. */
    public Bounds(int nodes, int maxTerm, int maxLog, int maxRestarts) {
        this(nodes, maxTerm, maxLog, maxRestarts, 0);
    }

    @Override
    public String toString() {
        return Plurals.of(nodes, "servers") + ", " + Plurals.of(maxTerm, "terms") + ", " + Plurals.of(maxLog, "entries")
                + ", " + Plurals.of(maxRestarts, "restarts")
                + (voters == 0
                        ? ""
                        : ", " + Plurals.of(voters, "voters") + " initially and " + MAX_CHANGES + " membership change");
    }

    /** The setup of the cluster to explore. */
    Setup setup() {
        return Setup.of(nodes, 0).voting(voters);
    }

    /** The servers' names: n1, n2, and so on. */
    public List<String> servers() {
        return NodeIds.names(nodes);
    }
}
