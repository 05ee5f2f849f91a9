package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage.DigestRequest;
import dev.checkedraft.host.message.PeerMessage.StateDigest;
import dev.checkedraft.host.message.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how far the followers' state machines lag, for one leadership transfer. A probe is a {@link DigestRequest},
 * which a node of any release answers as soon as it has applied the requested index.
 */
final class ApplyProbes {
    /**
     * The longest round trip that counts as caught up. Such a successor pauses writes for less than an election
     * timeout.
     */
    private static final int MAX_LAG_TICKS = 8;

    private record Probe(long index, long tick) {}

    private final String id;
    private final Transport transport;
    private final Map<Long, Probe> sent = new HashMap<>();
    private final Map<String, Long> applied = new HashMap<>();

    /**
     * The number of the last probe. Probe numbers are negative, so that they differ from {@link DifferentRows}' rounds.
     */
    private long lastRound;

    ApplyProbes(NodeSettings settings, Transport transport) {
        this.transport = transport;
        id = settings.id();
        lastRound = -settings.start();
    }

    void send(List<String> followers, long index, long tick) {
        sent.put(--lastRound, new Probe(index, tick));
        followers.forEach(follower -> transport.send(new DigestRequest(id, follower, lastRound, index)));
    }

    /**
     * Records the answer to a probe, and returns whether its sender is ready to lead: it answered promptly, or has
     * applied the log up to {@code lastCommand}.
     */
    boolean showsReady(StateDigest answer, long lastCommand, long tick) {
        Probe probe = sent.get(answer.round());
        if (probe == null) {
            return false;
        }
        applied.merge(answer.from(), probe.index, Math::max);
        return tick - probe.tick <= MAX_LAG_TICKS || probe.index >= lastCommand;
    }

    /** The highest index that a follower is known to have applied. */
    long applied(String follower) {
        return applied.getOrDefault(follower, 0L);
    }

    void clear() {
        sent.clear();
        applied.clear();
    }
}
