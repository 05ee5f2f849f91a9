package dev.checkedraft.host.replica;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.message.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether a node with an empty disk may bootstrap a new cluster. Until that is certain, the node's server
 * stays in rejoin mode: the disk may be a replacement, and the old disk may have held votes and acknowledgements.
 *
 * <p>The cluster is new if all nodes were empty at the same moment. One round of answers does not prove that:
 *
 * <ol>
 *   <li>n2 answers "empty", and then receives the cluster's data from n3.
 *   <li>n3's disk is replaced, and n3 answers "empty" too.
 *   <li>Both answers were true, but n2 still has the data.
 * </ol>
 *
 * <p>So the node asks twice. A running process never loses its state. If the same incarnation of each peer
 * ({@link NodeSettings#start}) answers "empty" in both rounds, then all were empty when the second round began.
 */
final class BootstrapCheck {
    private final NodeSettings settings;
    private final Transport transport;

    /** The incarnation ID of each peer that answered the previous round. */
    private Map<String, Long> previousRound = Map.of();

    /** The incarnation ID of each peer that has answered the current round. */
    private Map<String, Long> currentRound = new HashMap<>();
    /** The ID of the current round, which answers must echo. */
    private long question;

    BootstrapCheck(NodeSettings settings, Transport transport) {
        this.settings = settings;
        this.transport = transport;
        question = SplitMix64.mix(settings.start());
    }

    void ask() {
        settings.peers().forEach(peer -> transport.send(new StateRequest(settings.id(), peer, question)));
    }

    long question() {
        return question;
    }

    /** The peers that have not yet answered "empty" in the current round. */
    List<String> awaited() {
        return settings.peers().stream()
                .filter(peer -> !currentRound.containsKey(peer))
                .toList();
    }

    /**
     * Records that a peer's disk is empty too, and starts the next round if needed. Returns whether the cluster is new.
     */
    boolean showsNewCluster(NoState answer) {
        if (answer.question() != question || !settings.absentFirstVoters().isEmpty()) {
            return false;
        }
        currentRound.put(answer.from(), answer.start());
        if (!awaited().isEmpty()) {
            return false;
        } else if (currentRound.equals(previousRound)) {
            return true;
        }
        previousRound = currentRound;
        currentRound = new HashMap<>();
        question++;
        ask();
        return false;
    }
}
