package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage.DigestRequest;
import dev.checkedraft.host.message.PeerMessage.Outvoted;
import dev.checkedraft.host.message.PeerMessage.StateDigest;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.snapshot.OutgoingSnapshots;
import dev.checkedraft.host.snapshot.RecentDigests;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Status;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Detects nodes whose rows have diverged, because the state machine is not deterministic, or a disk or another version
 * has changed them. The leader regularly starts a <i>round</i>, in which it asks every node for the digest of its rows
 * at one log index. The rows that a majority of the voters has count as correct, even if the leader's differ.
 *
 * <p>A leader refuses requests while no majority confirms its rows. By default, an outvoted node stops. With
 * {@link NodeSettings#repairs}, the majority's rows replace the diverged ones.
 */
final class DifferentRows {
    private static final int PERIOD_TICKS = 20;

    /** The number of recent rounds to keep, so that a follower that applies slowly can still answer. */
    private static final int MAX_ROUNDS = 64;

    /** The number of rounds after which the operator is reminded of rows that still differ. */
    private static final int REPORT_ROUNDS = 30;

    private static final String CAUSES =
            "the state machine is not deterministic, or a disk or another version has changed them";

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final RecentDigests digests;
    private final OutgoingSnapshots snapshots;
    private final Transport transport;
    private final Consumer<String> notices;

    /** The rounds that this node has started as leader of the current term, newest first. */
    private final Deque<DigestRound> rounds = new ArrayDeque<>();

    private long term = 0;
    private long lastNumber;
    private int ticksLeft = 0;

    /** The followers that were reported to the operator as diverged, and have not matched the leader since. */
    private final Set<String> reported = new HashSet<>();

    /** The request that this follower will answer once it has applied the requested index; null if there is none. */
    private @Nullable DigestRequest pendingRequest = null;

    DifferentRows(
            NodeSettings settings,
            ReplicatedState state,
            RecentDigests digests,
            OutgoingSnapshots snapshots,
            Transport transport,
            Consumer<String> notices) {
        this.settings = settings;
        this.state = state;
        this.digests = digests;
        this.snapshots = snapshots;
        this.transport = transport;
        this.notices = notices;
        lastNumber = settings.start();
    }

    // At the leader ---------------------------------------------------------------------------------------------------

    void tick(RaftServer server, Status status) {
        if (status.role() != Status.Role.LEADER || status.term() != term) {
            term = status.term();
            rounds.clear();
            ticksLeft = NodeSettings.HEARTBEAT;
        } else if (--ticksLeft == 0) {
            ticksLeft = PERIOD_TICKS;
            beginRound(status.voters());
        }
        String better = betterLeader();
        if (better != null && !settings.repairs()) {
            throw outvoted();
        } else if (better != null
                && status.successor() == null
                && status.followers().get(better) == Status.FollowerState.KEEPS_UP) {
            notices.accept("hands leadership to " + better + ", because a majority of the voters has other rows");
            server.transferLeadership(better);
        }
    }

    private void beginRound(Set<String> voters) {
        DigestRound round = new DigestRound(
                ++lastNumber, state.applied(), settings.id(), state.rows().digest(), voters);
        rounds.addFirst(round);
        if ((lastNumber - settings.start()) % REPORT_ROUNDS == 0) {
            reported.clear();
        }
        if (rounds.size() > MAX_ROUNDS) {
            rounds.removeLast();
        }
        settings.peers()
                .forEach(peer -> transport.send(new DigestRequest(settings.id(), peer, round.number, round.index)));
    }

    void handle(StateDigest digest) {
        for (DigestRound round : rounds) {
            if (round.number == digest.round()) {
                round.add(digest.from(), digest.digest());
                report(digest.from(), round.differs(digest.digest()));
                round.takeOutvoted().forEach((peer, other) -> outvote(peer, round.index, other));
            }
        }
    }

    private void report(String peer, boolean differs) {
        if (!differs) {
            reported.remove(peer);
        } else if (reported.add(peer)) {
            notices.accept(peer + " has other rows than this leader: " + CAUSES
                    + (settings.repairs() ? "; the majority's rows will replace the diverged ones" : ""));
        }
    }

    private void outvote(String peer, long index, long digest) {
        if (!settings.repairs()) {
            transport.send(new Outvoted(settings.id(), peer, index, digest));
        } else if (betterLeader() == null && snapshots.sendRepair(peer)) {
            notices.accept("sends its rows to " + peer + ", which has diverged from a majority of the voters");
        }
    }

    /**
     * The newest conclusive round, if a voter in it differs and no majority confirms the leader; otherwise null. A
     * round is inconclusive while it has neither a confirming majority nor a differing voter.
     */
    private static @Nullable DigestRound doubt(Stream<DigestRound> newestFirst) {
        return newestFirst
                .filter(round -> round.confirmsLeader() || round.hasDifferentVoter())
                .findFirst()
                .filter(round -> !round.confirmsLeader())
                .orElse(null);
    }

    private @Nullable String betterLeader() {
        for (DigestRound round : rounds) {
            String better = round.betterLeader();
            if (better != null || round.confirmsLeader()) {
                return better;
            }
        }
        return null;
    }

    /**
     * Whether this leader may send its rows to other nodes. Doubtful rows must not spread, since each copy would count
     * as a vote for them.
     */
    boolean maySendRows() {
        return doubt(rounds.stream()) == null;
    }

    /**
     * The error with which this leader refuses all requests; null if it serves them. Doubt in the newest round alone is
     * not enough, since the deciding digest may still be on its way, unless a majority has already outvoted this leader.
     */
    @Nullable
    Result refusal() {
        boolean isInDoubt =
                doubt(rounds.stream()) != null && doubt(rounds.stream().skip(1)) != null;
        return isInDoubt || betterLeader() != null
                ? Result.failed(
                        Reason.DIVERGED,
                        "the nodes have different rows, and no majority agrees with the leader: " + CAUSES)
                : null;
    }

    // At a follower ---------------------------------------------------------------------------------------------------

    /**
     * Queues a leader's digest request. A lagging follower keeps the same leader's earlier request instead, or it would
     * never catch up with any request.
     */
    void handle(DigestRequest request) {
        DigestRequest earlier = pendingRequest;
        if (earlier == null || !earlier.from().equals(request.from()) || request.index() <= earlier.index()) {
            pendingRequest = request;
        }
    }

    /** Answers the queued digest request if its index has been applied. Call it after applying entries. */
    void answer() {
        DigestRequest request = pendingRequest;
        if (request != null && request.index() <= state.applied()) {
            pendingRequest = null;
            Long digest = digests.after(request.index());
            if (digest != null) {
                transport.send(new StateDigest(settings.id(), request.from(), request.round(), digest));
            }
        }
    }

    void handle(Outvoted message) {
        if (Objects.equals(digests.after(message.index()), message.digest())) {
            throw outvoted();
        }
    }

    private static NodeFailure outvoted() {
        return new NodeFailure(
                "a majority of the voters has other rows: " + CAUSES
                        + "; the node stops: fix the cause, and start it with an empty directory. Keep this one: after"
                        + " an upgrade, it may be the only one with the results that clients got",
                null);
    }
}
