package dev.checkedraft.cluster.replica;

import dev.checkedraft.cluster.snapshot.MemoryLimits;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** A node's metrics in Prometheus format. */
public final class Metrics {
    public final LongAdder turns = new LongAdder();
    public final LongAdder transactions = new LongAdder();
    public final LongAdder received = new LongAdder();
    public final LongAdder dropped = new LongAdder();

    /** The time from the arrival of a client's request to its answer. */
    public final Histogram requests = new Histogram();

    private final Histogram turnTimes = new Histogram();

    /** The end of the node's last turn, as {@link System#nanoTime}. */
    private volatile long lastTurnEnd = System.nanoTime();

    /** Messages sent, by peer and by type. */
    private final Map<String, Map<String, LongAdder>> sent = new ConcurrentHashMap<>();

    private final Map<String, LongAdder> refused = new ConcurrentHashMap<>();
    private final Map<String, LongAdder> answered = new ConcurrentHashMap<>();

    void sent(Input.PeerMessage message) {
        sent.computeIfAbsent(message.to(), peer -> new ConcurrentHashMap<>())
                .computeIfAbsent(message.type(), type -> new LongAdder())
                .increment();
    }

    /** Records a turn of the node's loop that started at this time of {@link System#nanoTime} and ends now. */
    public void turned(long start) {
        turnTimes.since(start);
        lastTurnEnd = System.nanoTime();
    }

    /** The number of messages sent, by peer and type. */
    public Map<String, Map<String, LongAdder>> sent() {
        return sent;
    }

    /**
     * Counts a refused connection, message or request.
     *
     * @param reason one word
     */
    public void refused(String reason) {
        refused.computeIfAbsent(reason, name -> new LongAdder()).increment();
    }

    public void answered(int status) {
        answered.computeIfAbsent(String.valueOf(status), name -> new LongAdder())
                .increment();
    }

    /** The number of refusals for a reason. */
    public long refusals(String reason) {
        LongAdder count = refused.get(reason);
        return count == null ? 0 : count.sum();
    }

    /**
     * The metrics in Prometheus's text format.
     *
     * @param diskBytes the size of the node's files, in bytes
     */
    public String text(Status status, long diskBytes) {
        StringBuilder text = new StringBuilder();
        gauge(text, "raft_term", "the current term", status.term());
        gauge(text, "raft_is_leader", "1 if the node leads", status.role().equals("Leader") ? 1 : 0);
        gauge(text, "raft_commit_index", "entries known to be committed", status.commitIndex());
        gauge(text, "raft_last_index", "entries in the log", status.lastIndex());
        gauge(text, "raft_keys", "keys in the state machine", status.keys());
        gauge(text, "raft_sessions", "sessions of clients", status.sessions());
        gauge(text, "raft_keys_bytes", "memory that keys and sessions take", status.bytes());
        long maxBytes = MemoryLimits.ofHeap().rowBytes();
        gauge(text, "raft_keys_max_bytes", "from here on, a leader refuses values", maxBytes);
        long silent = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - lastTurnEnd);
        gauge(text, "raft_seconds_since_turn", "above 1: the node waits for its disk", silent);
        gauge(text, "raft_disk_bytes", "the node's files: its database and its trace", diskBytes);
        Runtime memory = Runtime.getRuntime();
        gauge(text, "raft_memory_bytes", "memory in use, garbage included", memory.totalMemory() - memory.freeMemory());
        gauge(text, "raft_memory_max_bytes", "maximum heap size", memory.maxMemory());
        histogram(text, "raft_turn_seconds", "turns of the loop, with their wait for the disk", turnTimes);
        histogram(text, "raft_http_seconds", "clients' requests, until they are answered", requests);
        counter(text, "raft_turns_total", "turns of the loop", turns);
        counter(text, "raft_transactions_total", "transactions of the store", transactions);
        Map<String, LongAdder> byType = new TreeMap<>();
        sent.values()
                .forEach(types -> types.forEach((type, count) ->
                        byType.computeIfAbsent(type, name -> new LongAdder()).add(count.sum())));
        labelled(text, "raft_messages_sent_total", "messages sent to peers, by type", "type", byType);
        counter(text, "raft_messages_received_total", "messages from peers", received);
        counter(
                text,
                "raft_messages_dropped_total",
                "messages to peers dropped because too many were waiting",
                dropped);
        labelled(
                text, "raft_refused_total", "refused connections, messages and requests, by reason", "reason", refused);
        labelled(text, "raft_http_answers_total", "answers to clients, by status", "status", answered);
        return text.toString();
    }

    private static void gauge(StringBuilder text, String name, String help, long value) {
        describe(text, name, help, "gauge");
        text.append(name + " " + value + "\n");
    }

    private static void histogram(StringBuilder text, String name, String help, Histogram timing) {
        describe(text, name, help, "histogram");
        text.append(timing.text(name));
    }

    private static void counter(StringBuilder text, String name, String help, LongAdder value) {
        describe(text, name, help, "counter");
        text.append(name + " " + value.sum() + "\n");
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
