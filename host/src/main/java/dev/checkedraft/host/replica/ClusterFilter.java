package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.ClusterStamp;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.HasState;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.table.ReplicatedState;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides whether a received message comes from this node's cluster, and which {@link ClusterStamp} goes on the
 * messages that the node sends. The rules are those of {@code spec/ClusterId.tla}. A node never stops because it meets
 * another cluster, since it cannot know which of the two is the right one.
 */
final class ClusterFilter {
    private static final int MAX_REPORTED = 100;

    private record Stranger(String node, ClusterStamp stamp) {}

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final Metrics metrics;
    private final Consumer<String> notices;
    private final Set<Stranger> reported = new HashSet<>();

    /** The stamp of the cluster that this node's rows belong to. */
    private ClusterStamp own;

    /**
     * The cluster that a node with an empty log has chosen to join, until a snapshot makes that durable; otherwise
     * null.
     */
    private @Nullable ClusterStamp chosen = null;

    private boolean isRejoining = false;

    ClusterFilter(NodeSettings settings, ReplicatedState state, Metrics metrics, Consumer<String> notices) {
        this.settings = settings;
        this.state = state;
        this.metrics = metrics;
        this.notices = notices;
        own = ClusterStamp.of(settings.owner().members(), state);
    }

    ClusterStamp own() {
        if (own.id() == 0 && state.clusterId() != 0) {
            own = ClusterStamp.of(settings.owner().members(), state);
        }
        return own;
    }

    @Nullable
    ClusterStamp chosen() {
        return chosen;
    }

    boolean isRejoining() {
        return isRejoining;
    }

    /** Drops any choice of another cluster. From now on, the node belongs to the cluster that its rows name. */
    void followRows() {
        own = ClusterStamp.of(settings.owner().members(), state);
        chosen = null;
        isRejoining = false;
    }

    /**
     * Starts a rejoin. Apart from probes, only messages with exactly this stamp are admitted (none if it is null), so
     * that the node's admission and its snapshot come from the same cluster.
     */
    void rejoin(@Nullable ClusterStamp target) {
        chosen = target;
        isRejoining = true;
    }

    /** Lets a member with an empty log vote in the cluster that has this origin. */
    void adopt(ClusterStamp origin) {
        chosen = origin.equals(own) ? null : origin;
    }

    ClusterStamp stamp(PeerMessage message) {
        return chosen == null || (isRejoining && message instanceof NoState) ? own() : chosen;
    }

    /** Whether a sender's stamp is that of the cluster that this node belongs to or is joining. */
    boolean isOwn(ClusterStamp sender) {
        return isRejoining ? Objects.equals(sender, chosen) : sender.isCompatible(chosen == null ? own() : chosen);
    }

    /**
     * Whether a message is a probe for finding a cluster, or an answer to one. These pass between different clusters,
     * and have no effect on a node whose log has entries.
     */
    static boolean isProbe(PeerMessage message) {
        return message instanceof StateRequest || message instanceof HasState || message instanceof NoState;
    }

    /**
     * Whether a message must not be sent, because it could make this node the leader of a cluster whose data it lacks.
     */
    boolean isForbiddenCampaign(PeerMessage message) {
        return chosen != null
                && (message.type().equals("PreVote") || message.type().equals("RequestVote"));
    }

    /** Returns whether the node may act on a message. A message from another cluster is counted and logged. */
    boolean admit(Envelope envelope) {
        ClusterStamp sender = envelope.stamp();
        PeerMessage message = envelope.message();
        if (sender.firstVoters() != own.firstVoters()) {
            report(
                    envelope,
                    "was started with other firstVoters than "
                            + settings.owner().members() + ": give all nodes the same");
            return false;
        } else if (isProbe(message)) {
            return !(message instanceof NoState) || sender.equals(own);
        } else if (isOwn(sender)) {
            return true;
        } else if (!isRejoining) {
            String cause =
                    sender.backup() == own.backup() ? "has another cluster ID" : "does not come from the same restore";
            report(envelope, cause + ": stop the node that has the wrong data, and start it with an empty directory");
        }
        return false;
    }

    private void report(Envelope envelope, String problem) {
        String node = envelope.message().from();
        metrics.refused("cluster");
        if (reported.size() < MAX_REPORTED && reported.add(new Stranger(node, envelope.stamp()))) {
            notices.accept("ignores " + node + ", which belongs to another cluster. It " + problem);
        }
    }
}
