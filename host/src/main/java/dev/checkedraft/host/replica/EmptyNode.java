package dev.checkedraft.host.replica;

import dev.checkedraft.core.SplitMix64;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.message.Transport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Finds out whether a node with an empty disk belongs to a new cluster. Until then, its server rejoins: the disk may have
 * been replaced, so that votes and acknowledgements which the others rely on are lost.
 *
 * <p>The cluster is new if all nodes have been empty at one time. Answers from different times do not show that, since disks
 * may be replaced one after the other. So the node asks twice. Within one start, a node that has had a state never loses
 * it. So if all say that they are empty in the second round, and are in the same starts as in the first, then all were
 * empty when the second round began.
 */
final class EmptyNode {
    /** After so many ticks, the operator is told what the node waits for. */
    private static final int LONG_TICKS = 60;

    private final NodeSettings settings;
    private final Transport transport;
    private final Consumer<String> notices;

    /** The starts that have answered the previous round, and the present one. */
    private Map<String, Long> before = Map.of();

    private Map<String, Long> answered = new HashMap<>();
    private long question;
    private long tick = 0;
    private boolean hasAskedToRejoin = false;

    EmptyNode(NodeSettings settings, Transport transport, Consumer<String> notices) {
        this.settings = settings;
        this.transport = transport;
        this.notices = notices;
        question = SplitMix64.mix(settings.start());
    }

    void tick() {
        if (tick % NodeSettings.HEARTBEAT == 0) {
            ask();
        }
        if (++tick == LONG_TICKS) {
            List<String> others = settings.peers().stream()
                    .filter(peer -> !answered.containsKey(peer))
                    .toList();
            notices.accept("its disk is empty: it takes part once a leader has sent it the cluster's state, or once "
                    + others + (others.size() == 1 ? " has" : " have") + " answered with an empty disk, too");
        }
    }

    private void ask() {
        settings.peers().forEach(peer -> transport.send(new StateRequest(settings.id(), peer, question)));
    }

    /** A leader has been told that this node has lost its disk. It rejoins from then on, even if the cluster is new. */
    void askedToRejoin() {
        hasAskedToRejoin = true;
    }

    /** Records that another node's disk is empty, too. Returns whether the cluster is new. */
    boolean showsNewCluster(NoState answer) {
        if (hasAskedToRejoin || answer.question() != question) {
            return false;
        }
        answered.put(answer.from(), answer.start());
        if (!answered.keySet().containsAll(settings.peers())) {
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
