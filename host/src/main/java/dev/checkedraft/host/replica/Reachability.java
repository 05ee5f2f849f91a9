package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.server.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks which peers respond, and tells the operator when a peer or a quorum becomes unreachable or reachable again.
 */
final class Reachability {
    /** How long an outage must last to be reported. An election or a quick restart is shorter. */
    private static final int LONG_TICKS = 40;

    /**
     * The message types that a peer sends even if it receives nothing, for example because the leader has its old
     * address. They do not show a leader that the peer is reachable.
     */
    private static final Set<String> UNPROMPTED = Set.of("PreVote", "RequestVote", "StateRequest");

    private final List<String> peers;
    private final Consumer<String> notices;
    private final Map<String, Long> heardAt = new HashMap<>();
    private final Set<String> unreachable = new HashSet<>();
    private long tick = 0;
    private long leadingTicks = 0;
    private long leaderlessTicks = 0;

    Reachability(List<String> peers, Consumer<String> notices) {
        this.peers = peers;
        this.notices = notices;
    }

    void heard(PeerMessage message) {
        if (leadingTicks > 0 && UNPROMPTED.contains(message.type())) {
            return;
        }
        String peer = message.from();
        heardAt.put(peer, tick);
        if (unreachable.remove(peer)) {
            notices.accept(peer + " is reachable again");
        }
    }

    /** Whether a message from this peer has arrived within the minimum election timeout. */
    boolean responds(String peer) {
        return tick - heardAt.getOrDefault(peer, 0L) <= NodeSettings.MIN_ELECTION_TIMEOUT;
    }

    void tick(Status status) {
        tick++;
        leadingTicks = status.role() == Status.Role.LEADER ? leadingTicks + 1 : 0;
        if (leadingTicks == LONG_TICKS + 1) {
            // Report afresh: while this node was a follower, a peer may have recovered and failed again.
            unreachable.clear();
        }
        if (leadingTicks > LONG_TICKS) { // Only a leader can tell, since followers do not talk to each other.
            silentPeers().stream()
                    .filter(unreachable::add)
                    .forEach(peer -> notices.accept(peer + " is unreachable: check that it runs, and its address"));
        }
        if (status.leader() != null) {
            if (leaderlessTicks >= LONG_TICKS) {
                notices.accept("has a quorum again: " + status.leader() + " leads");
            }
            leaderlessTicks = 0;
        } else if (status.role() != Status.Role.REJOINING && ++leaderlessTicks == LONG_TICKS) {
            List<String> silent = silentPeers();
            notices.accept("has no leader: requests fail until it reaches a quorum of the voters " + status.voters()
                    + (silent.isEmpty() ? "" : "; unreachable: " + String.join(", ", silent)));
        }
    }

    private List<String> silentPeers() {
        return peers.stream()
                .filter(peer -> tick - heardAt.getOrDefault(peer, 0L) >= LONG_TICKS)
                .toList();
    }
}
