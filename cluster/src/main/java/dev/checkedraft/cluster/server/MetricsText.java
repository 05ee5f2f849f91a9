package dev.checkedraft.cluster.server;

import dev.checkedraft.host.HostStatus;
import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.replica.Histogram;
import dev.checkedraft.host.replica.Metrics;
import dev.checkedraft.server.Status;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A node's metrics in Prometheus's text format: those of its host, and those of its HTTP API. */
final class MetricsText {
    /** The time from the arrival of a client's request to its answer. */
    final Histogram requests = new Histogram();

    private final Map<String, LongAdder> answered = new ConcurrentHashMap<>();

    void answered(int status) {
        answered.computeIfAbsent(String.valueOf(status), name -> new LongAdder())
                .increment();
    }

    /** The current metrics as text. {@code diskBytes} is the total size of the node's files. */
    String of(RaftHost host, long diskBytes) {
        HostStatus status = host.status();
        Status server = status.server();
        StringBuilder text = new StringBuilder();
        gauge(text, "raft_term", "the current term", server.term());
        gauge(text, "raft_is_leader", "1 if the node leads", status.isLeader() ? 1 : 0);
        gauge(text, "raft_commit_index", "entries known to be committed", server.commitIndex());
        gauge(text, "raft_last_index", "entries in the log", server.lastIndex());
        gauge(text, "raft_keys", "keys in the state machine", status.details().rows());
        gauge(text, "raft_sessions", "sessions of clients", status.details().sessions());
        gauge(text, "raft_keys_bytes", "memory that keys and sessions take", status.bytes());
        gauge(text, "raft_keys_max_bytes", "from here on, a leader refuses values", status.maxBytes());
        long silent = status.sinceLastTurn().toSeconds();
        gauge(text, "raft_seconds_since_turn", "above 1: the node waits for its disk", silent);
        gauge(text, "raft_disk_bytes", "the node's files: its database and its trace", diskBytes);
        Runtime memory = Runtime.getRuntime();
        gauge(text, "raft_memory_bytes", "memory in use, garbage included", memory.totalMemory() - memory.freeMemory());
        gauge(text, "raft_memory_max_bytes", "maximum heap size", memory.maxMemory());
        Metrics metrics = host.metrics();
        histogram(
                text,
                "raft_turn_seconds",
                "turns of the loop, which wait for the disk if the node traces",
                metrics.turnTimes);
        histogram(text, "raft_http_seconds", "clients' requests, until they are answered", requests);
        Map<String, Long> counters = host.counters();
        counter(text, "raft_turns_total", "turns of the loop", counters.get("turns"));
        counter(text, "raft_transactions_total", "transactions of the store", counters.get("transactions"));
        Map<String, LongAdder> byType = new TreeMap<>();
        metrics.sent()
                .values()
                .forEach(types -> types.forEach((type, count) ->
                        byType.computeIfAbsent(type, name -> new LongAdder()).add(count.sum())));
        labelled(text, "raft_messages_sent_total", "messages sent to peers, by type", "type", byType);
        counter(text, "raft_messages_received_total", "messages from peers", counters.get("received"));
        String dropped = "messages to peers dropped because too many were waiting";
        counter(text, "raft_messages_dropped_total", dropped, counters.get("dropped"));
        String refused = "refused connections, messages and requests, by reason";
        labelled(text, "raft_refused_total", refused, "reason", metrics.refusals());
        labelled(text, "raft_http_answers_total", "answers to clients, by status", "status", answered);
        return text.toString();
    }

    private static void gauge(StringBuilder text, String name, String help, long value) {
        describe(text, name, help, "gauge");
        text.append(name + " " + value + "\n");
    }

    private static void histogram(StringBuilder text, String name, String help, Histogram timing) {
        describe(text, name, help, "histogram");
        long total = 0;
        for (Map.Entry<Double, Long> bucket : timing.cumulativeCounts().entrySet()) {
            total = bucket.getValue();
            String bound =
                    bucket.getKey().isInfinite() ? "+Inf" : bucket.getKey().toString();
            text.append(name + "_bucket{le=\"" + bound + "\"} " + total + "\n");
        }
        text.append(name + "_sum " + timing.totalSeconds() + "\n" + name + "_count " + total + "\n");
    }

    private static void counter(StringBuilder text, String name, String help, @Nullable Long value) {
        describe(text, name, help, "counter");
        text.append(name + " " + value + "\n");
    }

    private static void labelled(
            StringBuilder text, String name, String help, String label, Map<String, LongAdder> values) {
        describe(text, name, help, "counter");
        new TreeMap<>(values)
                .forEach((key, value) -> text.append(name + "{" + label + "=\"" + key + "\"} " + value.sum() + "\n"));
    }

    private static void describe(StringBuilder text, String name, String help, String type) {
        text.append("# HELP " + name + " " + help + "\n# TYPE " + name + " " + type + "\n");
    }
}
