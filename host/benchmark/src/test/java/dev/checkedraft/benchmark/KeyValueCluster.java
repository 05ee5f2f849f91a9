package dev.checkedraft.benchmark;

import java.util.concurrent.CompletableFuture;

/** A key-value store on three nodes in this JVM, which run until it exits. Requests go to the first leader. */
interface KeyValueCluster {
    /** Applies a command {@code KEY=VALUE}. */
    CompletableFuture<String> write(String command);

    /** A linearizable read, without leases. */
    CompletableFuture<String> read(String key);
}
