package dev.checkedraft.bench;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A cluster of three nodes of some Raft implementation, which run on one {@link Loop}. */
interface BenchmarkCluster {
    /** The nodes' names. */
    List<String> NODES = List.of("n1", "n2", "n3");

    /** Whether one node leads and all follow it. */
    boolean hasLeader();

    /** Sends one of the {@link Commands} to the leader. The future completes when the leader has applied it. */
    CompletableFuture<?> replicate(long number);

    /** How many messages the nodes have sent. */
    long messages();

    /** The state machine of each node. */
    List<AppliedCommands> appliedCommands();
}
