package dev.checkedraft.schedule;

import java.util.List;
import java.util.stream.IntStream;

/**
 * A cluster of core nodes or ports that is driven by decisions. Schedule generators use the accessors to choose the
 * next decision. A node that is down, or whose state is unknown, counts as a non-leader with an empty log.
 */
public interface Cluster {
    Setup setup();

    /** Whether the nodes have optional features, such as reads or transfer, that need inputs of their own. */
    default boolean hasOptions() {
        return !setup().options().isEmpty();
    }

    /** The links, and the messages on them. */
    Network<? extends Envelope<?>> links();

    /**
     * Carries out a decision if it applies in the current state.
     *
     * @return whether it applied
     */
    boolean step(Decision decision);

    boolean isUp(int node);

    boolean leads(int node);

    /** All nodes that lead, in ascending order. */
    default List<Integer> leaders() {
        return IntStream.rangeClosed(1, setup().nodes())
                .filter(this::leads)
                .boxed()
                .toList();
    }

    long currentTerm(int node);

    long commitIndex(int node);

    int lastIndex(int node);

    /** The node's current voters: one set, or two during joint consensus, each of which needs a majority. */
    List<List<String>> voters(int node);

    boolean haveSameLog(int node, int other);

    /** Whether the sender is a leader that has the entries and the commit index that {@code send} asks for. */
    default boolean canSend(Decision.Send send) {
        return leads(send.node())
                && send.to() <= setup().nodes()
                && send.after() + send.count() <= lastIndex(send.node())
                && send.commit() <= commitIndex(send.node());
    }
}
