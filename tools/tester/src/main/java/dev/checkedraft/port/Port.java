package dev.checkedraft.port;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Message;

/**
 * A Raft server written in Java, to be tested in this JVM. Inputs arrive as method calls, each of which returns
 * everything the server did. The methods correspond to the inputs of WRITE-A-PORT.md, which specifies them.
 *
 * <p>Whatever an answer does not report by {@link Answer#persisting} is lost in a crash: the node is discarded, and
 * another is started from what was persisted. The same inputs and the same seed must give the same answers. Each node
 * is used by one thread at a time, but several nodes may be in use concurrently. An exception counts as a bug in the
 * node; to reject an input, return {@link Answer#refused}.
 */
public interface Port {
    /**
     * Starts the node as a follower with this configuration. Called exactly once, before all other methods.
     *
     * @param durable everything persisted in its previous runs
     * @return {@link Answer#did} of {@code Restart}, with the node's state
     */
    Answer start(Config config, DurableState durable);

    /**
     * Advances the clock by one tick, the unit of the timeouts in {@link Config}. All randomness must come from the
     * configuration's seed.
     */
    Answer tick();

    /** The election timeout elapses now. A leader may reject this input. */
    Answer electionTimeout();

    /**
     * A leader sends every other server the entries it may lack, or an empty AppendEntries. Other servers do nothing.
     */
    Answer heartbeat();

    /** A message arrived. The node must reject a message from an unknown server, or for another server. */
    Answer receive(Message message);

    /** A client proposes a value. A server that is not the leader must reject the proposal. */
    Answer propose(String value);
}
