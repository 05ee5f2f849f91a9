package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.snapshot.SnapshotMessage;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.NoState;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.SnapshotPart;
import dev.checkedraft.cluster.snapshot.SnapshotMessage.StateRequest;
import dev.checkedraft.core.RaftNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A node whose disk is empty. Its disk may have been replaced, so that votes and acknowledgements which the others rely
 * on are lost. So the node neither votes nor acknowledges anything until it has a leader's whole state, or until all
 * other nodes have answered that their disks are empty, too: then the cluster is new.
 *
 * <p>The leader sends its state once a majority has stored an entry that it appended after the node had asked. This
 * node cannot be in that majority. So
 *
 * <ul>
 *   <li>the leader's log has all entries that the lost disk may have helped to commit,
 *   <li>no candidate that the lost disk has voted for can win any more: it lacks that entry, which a majority has,
 *   <li>the node will not vote in the leader's term again, because its log then has an entry of that term.
 * </ul>
 *
 * <p>For the others and in the spec, the node was down until then, and the state is the AppendEntries that it handles
 * after its restart.
 */
final class EmptyNode {
    /** After so many ticks, the operator is told what the node waits for. */
    private static final int LONG_TICKS = 60;

    private final RaftNode core;
    private final long start;
    private final Set<String> othersWithoutState = new TreeSet<>();
    private long tick = 0;

    /** @param start a number that identifies this start of the node, above 0 */
    EmptyNode(RaftNode core, long start) {
        this.core = core;
        this.start = start;
    }

    /** Whether a node has never voted or stored an entry, as far as its disk shows. */
    static boolean isEmpty(RaftNode core) {
        return core.currentTerm() == 0 && core.lastIndex() == 0;
    }

    /** Returns the requests to send now. Call this once per tick. */
    List<SnapshotMessage> tick() {
        List<SnapshotMessage> requests = new ArrayList<>();
        if (tick % core.config().heartbeatInterval() == 0) {
            core.config().peers().forEach(peer -> requests.add(new StateRequest(core.id(), peer, start)));
        }
        tick++;
        return requests;
    }

    /** Describes what the node waits for, once it has waited for long; else returns null. */
    @Nullable
    String problem() {
        if (tick != LONG_TICKS) {
            return null;
        }
        Set<String> others = new TreeSet<>(core.config().peers());
        others.removeAll(othersWithoutState);
        return "its disk is empty: it takes part once a leader has sent it the cluster's state, or once " + others
                + (others.size() == 1 ? " has" : " have") + " answered with an empty disk, too";
    }

    /** Records that another node's disk is empty, too. */
    void heard(NoState answer) {
        if (answer.start() == start) {
            othersWithoutState.add(answer.from());
        }
    }

    /** Whether all nodes are empty. */
    boolean isNewCluster() {
        return othersWithoutState.containsAll(core.config().peers());
    }

    /** Whether this is a part of the state that the node has asked for. */
    boolean hasAskedFor(SnapshotMessage message) {
        return message instanceof SnapshotPart part && part.start() == start;
    }
}
