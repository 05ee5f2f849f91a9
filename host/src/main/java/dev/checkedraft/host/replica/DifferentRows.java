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
 * Checks that all nodes have the same rows. They differ if a state machine is not deterministic, or if a disk or another
 * version of it has changed them. So a leader regularly asks all nodes for the digest of their rows after one entry. The rows
 * that a majority of the voters has are right, whoever leads.
 *
 * <p>By default, a node that a majority outvotes stops, and a leader refuses requests while it is in doubt. With repairs, the
 * majority's rows replace the others, and all requests are answered.
 */
final class DifferentRows {
    private static final int PERIOD_TICKS = 20;

    /** For how many rounds a leader waits for a follower that applies slowly. */
    private static final int MAX_ROUNDS = 64;

    /** After so many rounds, the operator is told again of rows that still differ. */
    private static final int REPORT_ROUNDS = 30;

    private static final String CAUSES =
            "the state machine is not deterministic, or a disk or another version has changed them";

    private final NodeSettings settings;
    private final ReplicatedState state;
    private final RecentDigests digests;
    private final OutgoingSnapshots snapshots;
    private final Transport transport;
    private final Consumer<String> notices;

    /** This leader's rounds of its term, the newest first. */
    private final Deque<DigestRound> rounds = new ArrayDeque<>();

    private long term = 0;
    private long lastNumber;
    private int ticksLeft = 0;

    /** The followers that the operator was told of, and that have not agreed since. */
    private final Set<String> reported = new HashSet<>();

    /** The request that this follower answers once it has applied that far; null if there is none. */
    private @Nullable DigestRequest asked = null;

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

    /** The newest round that says something about this leader's rows; null if that confirms them, or there is none. */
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

    /** Whether other nodes may get this leader's rows. A copy of them would count as a vote for them. */
    boolean maySendRows() {
        return settings.repairs() ? betterLeader() == null : doubt(rounds.stream()) == null;
    }

    /** Why this leader refuses all requests; null if it does not. The newest round may still lack the digest that decides. */
    @Nullable
    Result refusal() {
        return settings.repairs()
                        || doubt(rounds.stream()) == null
                        || doubt(rounds.stream().skip(1)) == null
                ? null
                : Result.failed(Reason.DIVERGED, "the nodes have different rows, and no majority agrees: " + CAUSES);
    }

    // At a follower ---------------------------------------------------------------------------------------------------

    /** One that lags keeps an earlier request of the same leader, or it would never answer any. */
    void handle(DigestRequest request) {
        DigestRequest earlier = asked;
        if (earlier == null || !earlier.from().equals(request.from()) || request.index() <= earlier.index()) {
            asked = request;
        }
    }

    /** Call it after entries were applied. */
    void answer() {
        DigestRequest request = asked;
        if (request != null && request.index() <= state.applied()) {
            asked = null;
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
