package dev.checkedraft.drive.check;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks how much of the log each node may have obtained from snapshots. {@link StateMachineCheck} lets a state machine
 * skip entries within these bounds. A snapshot is <i>offered</i> once it is delivered, whether or not it is installed.
 */
public final class SnapshotBounds {
    /**
     * An installed snapshot, with its last index.
     *
     * @param committed the commit index before the installation; entries up to there may still be applied first
     */
    private record Installed(long index, long committed) {}

    /** The last indexes of the snapshots that one node may have, by the kind of evidence for them. */
    static final class Node {
        /** The highest snapshot index in the node's initial log and reported writes. */
        long persisted = 0;
        /** The highest index of a snapshot that an undescribed message to the node could have carried. */
        long undescribed = 0;
        /** The highest index of a snapshot that the node may have received, even if it rejected the snapshot. */
        private long received = 0;
        /** The last index of each described snapshot delivered to the node, unless it was rejected for a stale term. */
        private final List<Long> offered = new ArrayList<>();
        /** Installed snapshots that the state machine may not have loaded yet. */
        private final Deque<Installed> pending = new ArrayDeque<>();

        /** The last index of the longest offered snapshot that ends before {@code index}; 0 if there is none. */
        long offeredBefore(long index) {
            return offered.stream().filter(end -> end < index).reduce(0L, Math::max);
        }
    }

    private final Map<Integer, Node> nodes = new HashMap<>();
    private boolean areEnabled;
    private boolean areUnreported = false;

    SnapshotBounds(boolean areEnabled) {
        this.areEnabled = areEnabled;
    }

    Node of(int node) {
        return nodes.computeIfAbsent(node, first -> new Node());
    }

    /** Called when a node writes a snapshot, which it may do even if the run has not requested any. */
    public void enable() {
        areEnabled = true;
    }

    /** Allows nodes to load snapshots without reporting it, because they report no states. */
    public void enableUnreported() {
        areEnabled = true;
        areUnreported = true;
    }

    public boolean areEnabled() {
        return areEnabled;
    }

    boolean areUnreported() {
        return areUnreported;
    }

    public void onPersist(int node, long index) {
        of(node).persisted = Math.max(of(node).persisted, index);
    }

    public void onOffer(int node, long index) {
        of(node).offered.add(index);
        of(node).received = Math.max(of(node).received, index);
    }

    public void onReject(int node, long index) {
        of(node).offered.remove(Long.valueOf(index));
    }

    /** Records an undescribed message, which may be a snapshot up to {@link StateMachineCheck#maxSnapshotIndex}. */
    public void onUndescribedMessage(int node, long maxIndex) {
        of(node).undescribed = Math.max(of(node).undescribed, maxIndex);
        of(node).received = Math.max(of(node).received, maxIndex);
    }

    /** An upper bound on the last index of any snapshot that a node has received. */
    public long maxReceived(int node) {
        return of(node).received;
    }

    void onInstall(int node, long index, long committedBefore) {
        of(node).pending.add(new Installed(index, committedBefore));
    }

    void onRestart(int node) {
        of(node).pending.clear();
    }

    /**
     * Removes the pending snapshots that a state machine must have loaded before applying {@code nextIndex}, and
     * returns its applied index after loading them. A state machine that is ahead of a snapshot may either keep its
     * state, or roll back and apply the entries again.
     */
    long consumeLoaded(int node, long lastApplied, long nextIndex) {
        long applied = lastApplied;
        Deque<Installed> pending = of(node).pending;
        while (!pending.isEmpty()) {
            Installed snapshot = pending.element();
            boolean rollsBack = nextIndex <= applied;
            if (!rollsBack && nextIndex <= Math.min(snapshot.index, snapshot.committed)) {
                break; // it is still applying entries that were committed before the installation
            }
            applied = rollsBack ? snapshot.index : Math.max(applied, snapshot.index);
            pending.remove();
        }
        return applied;
    }
}
