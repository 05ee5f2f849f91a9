package dev.checkedraft.host.replica;

import dev.checkedraft.host.message.PeerMessage.Outvoted;
import dev.checkedraft.host.message.PeerMessage.StateDigest;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.snapshot.DigestCheck;
import dev.checkedraft.host.snapshot.RowSnapshots;
import dev.checkedraft.host.table.Result;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Status;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Decides what happens if nodes have different rows. By default, a node that a majority outvotes stops, and a leader refuses
 * requests while it is in doubt. With repairs, the majority's rows replace the others, and all requests are answered.
 */
final class DifferentRows {
    private static final String CAUSES =
            "the state machine is not deterministic, or a disk or another version has changed them";

    private final NodeSettings settings;
    private final DigestCheck digests;
    private final RowSnapshots snapshots;
    private final Transport transport;
    private final Consumer<String> notices;

    DifferentRows(NodeSettings settings, DigestCheck digests, RowSnapshots snapshots, Transport transport, Consumer<String> notices) {
        this.settings = settings;
        this.digests = digests;
        this.snapshots = snapshots;
        this.transport = transport;
        this.notices = notices;
    }

    void tick(RaftServer server, Status status) {
        StateDigest digest = digests.tick(status);
        if (digest != null) {
            transport.send(digest);
        }
        String better = digests.betterLeader();
        if (better != null && !settings.repairs()) {
            throw outvoted();
        } else if (better != null
                && status.successor() == null
                && status.followers().get(better) == Status.FollowerState.KEEPS_UP) {
            notices.accept("hands leadership to " + better + ", because a majority of the voters has other rows");
            server.transferLeadership(better);
        }
    }

    void handle(StateDigest digest) {
        String peer = digest.from();
        if (digests.isNewlyDifferent(digest)) {
            notices.accept(peer + " has other rows than this leader: " + CAUSES
                    + (settings.repairs() ? "; what a majority of the voters has will replace the others" : ""));
        }
        if (!digests.isOutvoted(digest)) {
            return;
        } else if (!settings.repairs()) {
            transport.send(new Outvoted(settings.id(), peer, digest.index(), digest.digest()));
        } else if (snapshots.sendRepair(peer)) {
            notices.accept("sends its rows to " + peer + ", which has others than a majority of the voters");
        }
    }

    void handle(Outvoted message) {
        if (digests.had(message.index(), message.digest())) {
            throw outvoted();
        }
    }

    private static NodeFailure outvoted() {
        return new NodeFailure(
                "a majority of the voters has other rows: " + CAUSES
                        + "; the node stops: mend the cause, and start it with an empty directory",
                null);
    }

    /** Whether other nodes should not get this leader's rows, since a majority has others. */
    boolean isOutvoted() {
        return digests.betterLeader() != null;
    }

    /** Why this leader refuses all requests; null if it does not. */
    @Nullable
    Result refusal() {
        return settings.repairs() || !digests.isInDoubt()
                ? null
                : Result.failed(Reason.DIVERGED, "the nodes have different rows, and no majority agrees: " + CAUSES);
    }
}
