package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.ClusterStamp;
import dev.checkedraft.host.message.Envelope;
import dev.checkedraft.host.message.PeerMessage;
import dev.checkedraft.host.message.PeerMessage.HasState;
import dev.checkedraft.host.message.PeerMessage.NoState;
import dev.checkedraft.host.message.PeerMessage.StateRequest;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.snapshot.ReceivedSnapshots;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.server.Answer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.Status;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides which cluster a node belongs to, by the rules of {@code spec/ClusterId.tla}. While its log is empty, a node probes
 * its configured peers, and then bootstraps a new cluster or joins an existing one. A leader proposes the cluster ID.
 */
final class Joining {
    /** How long the chosen cluster may stay silent before the node may choose another. */
    private static final int SILENCE_TICKS = 40;

    /** How long an empty node waits before it tells the operator what it is waiting for. */
    private static final int LONG_TICKS = 60;

    private final NodeSettings settings;
    private final ServerDriver driver;
    private final ClusterFilter filter;
    private final ReceivedSnapshots snapshots;
    private final Transport transport;
    private final Consumer<String> notices;
    private final BootstrapCheck bootstrap;
    private long tick = 0;

    /** The tick at which a probe's answer or a snapshot chunk last confirmed the choice of cluster. */
    private long confirmedAt = 0;

    /** The tick at which the chosen cluster's leader last answered a probe. */
    private long leaderConfirmedAt = -SILENCE_TICKS - 1;

    private long idProposedIn = 0;

    /** The server's status at the start of the last rejoin; null if there was none. */
    private @Nullable Status rejoining = null;

    Joining(
            NodeSettings settings,
            ServerDriver driver,
            ClusterFilter filter,
            ReceivedSnapshots snapshots,
            Transport transport,
            Consumer<String> notices) {
        this.settings = settings;
        this.driver = driver;
        this.filter = filter;
        this.snapshots = snapshots;
        this.transport = transport;
        this.notices = notices;
        bootstrap = new BootstrapCheck(settings, transport);
    }

    /**
     * Starts the server of a node with an empty disk: it bootstraps if it need not ask any peer, and otherwise rejoins.
     */
    void startEmpty() throws StoreException {
        if (settings.absentFirstVoters().isEmpty()
                && (settings.isNewCluster() || settings.peers().isEmpty())) {
            driver.create();
        } else {
            rejoin(null);
        }
    }

    private void rejoin(@Nullable ClusterStamp target) {
        snapshots.discardAll();
        filter.rejoin(target);
        driver.rejoin();
        rejoining = driver.server().status();
    }

    /**
     * The status to show to operators. It stays "rejoining" until the snapshot is durable, because an operator may
     * replace the next node's disk as soon as a rejoin has ended.
     */
    Status status() {
        Status waiting = rejoining;
        return waiting != null && filter.isRejoining()
                ? waiting
                : driver.server().status();
    }

    void tick(Status status) {
        if (status.lastIndex() > 0) {
            return;
        }
        if (tick++ % NodeSettings.HEARTBEAT == 0) {
            bootstrap.ask();
        }
        if (tick == LONG_TICKS && filter.isRejoining()) {
            notices.accept(
                    "its disk is empty: it takes part once a leader has sent it the cluster's state" + alternative());
        }
        if (tick - confirmedAt > SILENCE_TICKS && (filter.isRejoining() || filter.chosen() != null)) {
            returnToOwnState();
        }
    }

    private String alternative() {
        if (!settings.absentFirstVoters().isEmpty()) {
            return ". It cannot bootstrap a new cluster, because the first voters " + settings.absentFirstVoters()
                    + " are not among the members " + settings.nodes();
        }
        List<String> others = bootstrap.awaited();
        return ", or once " + others + (others.size() == 1 ? " has" : " have") + " answered with an empty disk, too";
    }

    /**
     * Returns a bootstrapped member to its own cluster after the cluster that it chose has gone silent. Its own cluster
     * may need its vote.
     */
    private void returnToOwnState() {
        Save own = driver.log().stateWithoutEntries();
        if (own != null) {
            reopen(own);
        }
    }

    /**
     * Replaces the server with one opened from the node's own state. As after a restart, the new server keeps no
     * packet, vote or snapshot from the cluster that the old server talked to.
     */
    private void reopen(Save own) {
        snapshots.discardAll();
        filter.followRows();
        driver.open(own, 0);
    }

    void handleProbe(Envelope envelope) throws StoreException {
        Status status = driver.server().status();
        PeerMessage message = envelope.message();
        if (message instanceof StateRequest request) {
            answer(request, status);
        } else if (status.lastIndex() > 0) {
            return;
        } else if (message instanceof HasState answer && answer.question() == bootstrap.question()) {
            handleHasState(envelope.stamp(), answer.isLeader());
        } else if (message instanceof NoState answer && mayBootstrap() && bootstrap.showsNewCluster(answer)) {
            filter.followRows();
            driver.create();
        }
    }

    /**
     * Whether the node may still bootstrap. Once it has told a leader that it lost its disk, it must rejoin, even if
     * the cluster is new.
     */
    private boolean mayBootstrap() {
        return filter.isRejoining() && !driver.hasSent() && driver.log().stateWithoutEntries() == null;
    }

    private void answer(StateRequest request, Status status) {
        Save onDisk = driver.log().stateWithoutEntries();
        boolean isLeader = status.role() == Status.Role.LEADER && filter.own().id() != 0;
        if (status.term() == 0 && (onDisk == null || onDisk.term() == 0)) {
            transport.send(new NoState(settings.id(), request.from(), request.question(), settings.start()));
        } else if (isLeader || filter.own().backup() != 0) {
            transport.send(new HasState(settings.id(), request.from(), request.question(), isLeader));
        }
    }

    private void handleHasState(ClusterStamp peer, boolean isLeader) {
        boolean isForeign = !peer.isCompatible(filter.own());
        boolean mayReplace = isLeader && tick - leaderConfirmedAt > SILENCE_TICKS;
        if (!filter.isOwn(peer) && (filter.chosen() == null || mayReplace)) {
            switchTo(peer, isLeader);
        }
        if (filter.isRejoining() ? isForeign : filter.isOwn(peer)) {
            confirmedAt = tick;
        }
        if (isLeader && filter.isOwn(peer)) {
            leaderConfirmedAt = tick;
        }
    }

    /**
     * Switches to a peer's cluster. Only if the operator has declared that no node has ever run may this node vote
     * there at once. Otherwise it must rejoin, and be admitted by that cluster's leader.
     */
    private void switchTo(ClusterStamp cluster, boolean isLeader) {
        Save own = driver.log().stateWithoutEntries();
        if (own != null && settings.isNewCluster()) {
            reopen(own);
            filter.adopt(cluster.origin());
        } else if (isLeader) {
            rejoin(cluster);
        } else if (!filter.isRejoining()) {
            rejoin(null);
        }
    }

    /**
     * Counts a snapshot chunk as a sign of life from the chosen cluster. On a slow link, answers to probes queue behind
     * the snapshot.
     */
    void snapshotProgressed() {
        confirmedAt = tick;
    }

    void snapshotRestored() {
        if (filter.isRejoining()) {
            notices.accept("has received the cluster's state from "
                    + driver.server().status().leader() + ", and takes part");
        }
        filter.followRows();
    }

    /** Proposes a cluster ID if this node is leader and knows none. The first ID to be applied wins. */
    void proposeId(Answers answers) {
        Status status = filter.own().id() == 0 ? driver.server().status() : null;
        if (status != null && status.role() == Status.Role.LEADER && status.term() != idProposedIn) {
            idProposedIn = status.term();
            byte[] entry = Proposal.clusterIdEntry(settings.start() | 1).getBytes(StandardCharsets.UTF_8);
            answers.await(driver.server().propose(entry), answer -> {
                if (answer.outcome() == Answer.Outcome.REFUSED) {
                    idProposedIn = 0;
                }
            });
        }
    }
}
