package dev.checkedraft.host.replica;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.message.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds out whether a node with an empty disk belongs to a new cluster. Until then, its server rejoins: the disk may have
 * been replaced, so that votes and acknowledgements which the others rely on are lost.
 *
 * <p>The cluster is new if all nodes have been empty at one time. Answers from different times do not show that, since disks
 * may be replaced one after the other. So the node asks twice. Within one start, a node that has had a state never loses
 * it. So if all say that they are empty in the second round, and are in the same starts as in the first, then all were
 * empty when the second round began.
 */
final class BootstrapCheck {
    private final NodeSettings settings;
    private final Transport transport;

    /** The starts that have answered the previous round, and the present one. */
    private Map<String, Long> before = Map.of();

    private Map<String, Long> answered = new HashMap<>();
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

    /** The peers that have not said in this round that they are empty. */
    List<String> awaited() {
        return settings.peers().stream()
                .filter(peer -> !answered.containsKey(peer))
                .toList();
    }

    /** Records that another node's disk is empty, too. Returns whether the cluster is new. */
    boolean showsNewCluster(NoState answer) {
        if (answer.question() != question || !settings.absentFirstVoters().isEmpty()) {
            return false;
        }
        answered.put(answer.from(), answer.start());
        if (!awaited().isEmpty()) {
            return false;
        } else if (answered.equals(before)) {
            return true;
        }
        before = answered;
        answered = new HashMap<>();
        question++;
        ask();
        return false;
    }
}
