package dev.checkedraft.testkit;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.core.Voters;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** An immutable copy of a node's state, for {@link SimulatedCore#states}. Assertions can compare and print it. */
record NodeState(
        String role,
        long currentTerm,
        @Nullable String votedFor,
        @Nullable String leader,
        long commitIndex,
        @Nullable Voters voters,
        List<String> votesGranted,
        List<String> votesRefused,
        Map<String, Long> matchIndexes,
        List<Entry> log)
        implements RaftState {
    static NodeState of(RaftState node, List<String> peers) {
        Map<String, Long> matchIndexes = new TreeMap<>();
        peers.forEach(peer -> matchIndexes.put(peer, node.matchIndex(peer)));
        return new NodeState(
                node.role(),
                node.currentTerm(),
                node.votedFor(),
                node.leader(),
                node.commitIndex(),
                node.voters(),
                node.votesGranted(),
                node.votesRefused(),
                matchIndexes,
                List.copyOf(node.log()));
    }

    @Override
    public long matchIndex(String peer) {
        Long index = matchIndexes.get(peer);
        if (index == null) {
            throw new IllegalArgumentException("expected one of the peers " + matchIndexes.keySet() + ", not " + peer);
        }
        return index;
    }
}
