package dev.checkedraft.bench;

import org.checkerframework.checker.nullness.qual.Nullable;

/** A client that keeps a fixed number of commands, its window, in flight. */
final class Client {
    private final BenchmarkCluster cluster;
    private final long total;
    private long sent = 0;
    private long completed = 0;
    private @Nullable Throwable failure;

    private Client(BenchmarkCluster cluster, long total) {
        this.cluster = cluster;
        this.total = total;
    }

    /** Sends the commands, and returns once every node has applied all of them. */
    static void run(Loop loop, BenchmarkCluster cluster, int window, long commands) {
        Client client = new Client(cluster, commands);
        for (int k = 0; k < window; k++) {
            client.sendNext();
        }
        loop.runUntil(client::isDone);
        if (client.failure != null) {
            throw new IllegalStateException("a command failed", client.failure);
        }
    }

    private void sendNext() {
        if (sent < total) {
            var _ = cluster.replicate(sent++).whenComplete((result, problem) -> completed(problem));
        }
    }

    private void completed(@Nullable Throwable problem) {
        if (problem != null) {
            failure = problem;
        }
        completed++;
        sendNext();
    }

    private boolean isDone() {
        if (failure != null) {
            return true;
        }
        return completed == total
                && cluster.appliedCommands().stream().allMatch(commands -> commands.applied() == total);
    }
}
