package dev.checkedraft.core;

import dev.checkedraft.core.Message.AppendEntries;
import java.util.List;

/**
 * What a server that runs for long needs of the core, besides {@link RaftNode} and {@link Guard}. Internal: it serves
 * {@code server.RaftServer}. No call takes time in proportion to the log.
 */
public final class ServerCalls {
    private ServerCalls() {}

    /**
     * Returns any slice of the leader's log as a message (the spec's SendAppendEntries), for a caller that knows which
     * entries are in flight. Like any message, send it only once the Readys so far are durable.
     */
    public static AppendEntries appendEntries(RaftNode node, String peer, long prevLogIndex, long lastIndex) {
        node.checkAddress(peer, node.id());
        Log log = node.raft.log();
        if (!node.isLeader()
                || prevLogIndex < log.snapshot().index()
                || lastIndex < prevLogIndex
                || lastIndex > log.lastIndex()) {
            throw new InvalidInputException(
                    node.id() + " cannot send the entries after " + prevLogIndex + ", up to " + lastIndex);
        }
        List<Entry> entries = log.slice(prevLogIndex + 1, lastIndex);
        return new AppendEntries(
                node.currentTerm(),
                node.id(),
                peer,
                prevLogIndex,
                log.termAt(prevLogIndex),
                entries,
                node.commitIndex());
    }

    /**
     * Makes the server a follower in its term. This is the spec's Restart, without reading the disk: the commit index
     * becomes 0. There is nothing to save or send, and no entry is handed out again.
     */
    public static void stepDown(RaftNode node) {
        skipApplied(node, node.handedOut);
        node.restartInPlace();
    }

    /** Hands out no entries up to this index: the state machine has applied them already. */
    public static void skipApplied(RaftNode node, long index) {
        node.applied = Math.max(node.applied, index);
    }

    /**
     * Lets the server talk to one more server. In the spec nothing changes: that one has been down so far.
     *
     * @param larger the node's Config, with one more server at the end of its list
     */
    public static void addServer(RaftNode node, Config larger) {
        node.config = larger;
        node.raft.addPeer(larger);
    }
}
