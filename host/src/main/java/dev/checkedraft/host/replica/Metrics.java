package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** A node's counters. Thread-safe. */
public final class Metrics {
    public final LongAdder turns = new LongAdder();
    public final LongAdder transactions = new LongAdder();
    public final LongAdder received = new LongAdder();
    public final LongAdder dropped = new LongAdder();
    public final Histogram turnTimes = new Histogram();

    /** Messages sent, by peer and by type. */
    private final Map<String, Map<String, LongAdder>> sent = new ConcurrentHashMap<>();

    private final Map<String, LongAdder> refused = new ConcurrentHashMap<>();

    void sent(PeerMessage message) {
        sent.computeIfAbsent(message.to(), peer -> new ConcurrentHashMap<>())
                .computeIfAbsent(message.type(), type -> new LongAdder())
                .increment();
    }

    /** The number of messages sent, by peer and type. */
    public Map<String, Map<String, LongAdder>> sent() {
        return sent;
    }

    /**
     * Counts a rejected connection, message or request.
     *
     * @param reason a one-word label
     */
    public void refused(String reason) {
        refused.computeIfAbsent(reason, name -> new LongAdder()).increment();
    }

    /** The number of refusals, by reason. */
    public Map<String, LongAdder> refusals() {
        return refused;
    }

    /** The number of refusals for a reason. */
    public long refusals(String reason) {
        LongAdder count = refused.get(reason);
        return count == null ? 0 : count.sum();
    }
}
