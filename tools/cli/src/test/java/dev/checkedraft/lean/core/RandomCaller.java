package dev.checkedraft.lean.core;

import static dev.checkedraft.lean.core.RandomArguments.SNAPSHOTS;
import static dev.checkedraft.lean.core.RandomArguments.VOTERS;

import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Journal;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.kernel.Body;
import dev.checkedraft.kernel.Controls;
import dev.checkedraft.kernel.DiskWrite;
import dev.checkedraft.kernel.Effects;
import dev.checkedraft.kernel.Node;
import dev.checkedraft.kernel.StoredSnapshot;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Plays the API layer, the policy and the disk of one kernel. It mixes calls that make progress with arbitrary ones. */
final class RandomCaller {
    private static final long LEASE = 30;
    private static final Journal.Change EMPTY =
            new Journal.Change(HardState.INITIAL, new Snapshot(0, 0, Voters.of(VOTERS)), new LogChange(1, List.of()));

    private final RecordedKernel server;
    private final RandomArguments any;
    private final Consumer<String> count;
    private final List<String> peers;

    /** The sum of all writes taken, so a crash loses only the changes since then. */
    private DiskWrite disk = emptyDisk(false);

    RandomCaller(RecordedKernel server, RandomArguments any, Consumer<String> count) {
        this.server = server;
        this.any = any;
        this.count = count;
        peers = VOTERS.stream().filter(name -> !name.equals(server.id)).toList();
    }

    private static DiskWrite emptyDisk(boolean isLost) {
        return new DiskWrite(0, EMPTY, isLost ? LEASE : 0, new StoredSnapshot(0, null), isLost);
    }

    private Controls controls() {
        return server.kernel.controls();
    }

    boolean isLeader() {
        return server.kernel != null && controls().node().isLeader();
    }

    void step(boolean needsLeader) {
        server.now += any.oneIn(1000) ? -50 : any.below(4);
        if (server.kernel == null || any.oneIn(isLeader() ? 200 : 40)) {
            restart();
        } else if (needsLeader && any.oneIn(3)) {
            server.call("Votes_campaign", null, peers);
        } else if (isLeader() && !any.oneIn(4)) {
            lead(controls().node(), any.of(peers));
        } else if (any.oneIn(8)) {
            compact();
        } else {
            callAnything();
        }
    }

    private void restart() {
        // Only one server loses its disk, so that a quorum remains.
        if (server.id.equals(VOTERS.get(0)) && any.oneIn(3)) {
            disk = emptyDisk(true);
        }
        server.start(
                RandomArguments.config(server.id, VOTERS),
                disk,
                any.orExtreme(any.oneIn(2) ? 0 : disk.snapshot().index(), 20),
                disk.hasRejoined() && disk.number() == 0 ? any.of(List.of("x", "y")) : null,
                any.oneIn(6) ? 0 : any.orExtreme(LEASE, 50),
                any.orExtreme(2, 10));
    }

    private void callAnything() {
        String name = any.of(List.copyOf(RecordedKernel.METHODS.keySet()));
        List<Object> arguments = Stream.of(RecordedKernel.METHODS.get(name).getParameterTypes())
                .map(type -> any.ofType(type, controls().node()))
                .toList();
        if (!arguments.contains(null) && server.call(name, arguments.toArray()) instanceof DiskWrite write) {
            persist(write);
        }
    }

    private void lead(Node node, String peer) {
        switch (any.below(14)) {
            case 0, 1 -> server.call("Writes_append", server.call("Kernel_invokeWrite", "v"), node.lastIndex());
            case 2, 3 -> read(node);
            case 4, 5 -> server.call("Reads_sendConfirm", peer);
            case 6 -> sendSnapshot(node, peer);
            case 7 -> administer(node, peer);
            case 8 -> compact();
            default -> {
                long match = node.matchIndex(peer);
                long previous = any.oneIn(6) ? node.lastIndex() : Math.max(match, node.baseIndex());
                server.call("Leading_sendEntries", peer, previous, node.lastIndex(), any.below(3), match);
            }
        }
    }

    private void read(Node node) {
        Object id = server.call("Kernel_invokeRead");
        if (!Boolean.TRUE.equals(server.call("Reads_tryLease", id))) {
            server.call("Reads_enqueue", id);
        }
        server.call(any.oneIn(2) ? "Reads_peekLease" : "Reads_hasQueued");
        if (any.oneIn(2)) {
            server.call("Reads_beginRound", node.lastIndex());
        }
    }

    private void administer(Node node, String peer) {
        Object id = any.oneIn(5) ? server.call("Kernel_invokeRead") : server.call("Kernel_invokeAdmin");
        switch (any.below(5)) {
            case 0 -> server.call("Leading_sendTimeoutNow", peer);
            case 1, 2 -> server.call("Leading_changeVoters", any.voters());
            default -> server.call("Outbox_sendHint", any.hint(node.term(), server.id, peer));
        }
        switch (any.below(3)) {
            case 0 -> server.call("Requests_completeAdmin", id, peer);
            case 1 -> server.call("Requests_refuse", id, any.reason(), null);
            default -> server.call("Requests_abandon", id, any.reason(), peer);
        }
    }

    /** Tries to delete a snapshot, and returns its name for reuse. */
    private String freeName() {
        String name = any.of(SNAPSHOTS);
        server.call("Kernel_deleteSnapshot", name);
        return name;
    }

    private String takeSnapshot() {
        String name = freeName();
        server.call("Kernel_addSnapshot", controls().outbox().appliedIndex(), name);
        return name;
    }

    private void compact() {
        long index = controls().outbox().appliedIndex();
        server.call("Kernel_compact", index, any.oneIn(4) ? null : takeSnapshot());
        server.call("Disk_trim", index - any.below(3));
        server.call("SnapshotStore_trimMemory");
    }

    private void sendSnapshot(Node node, String peer) {
        if (any.oneIn(4)) {
            server.call("SnapshotStore_sendUse", peer, node.durableCommitIndex());
        } else {
            List<String> target = node.voters().sets().get(0);
            server.call("SnapshotStore_send", peer, node.durableCommitIndex(), takeSnapshot(), target);
        }
    }

    void receive(Body packet) {
        if (server.kernel == null) {
            return;
        }
        if (packet instanceof Body.Append && controls().node().isRejoining()) {
            server.call("Admissions_ask", packet.term(), packet.from());
        } else if (packet instanceof Body.Append) {
            server.call("Following_append", packet);
        } else if (packet instanceof Body.AppendResponse) {
            server.call("Leading_count", packet);
            server.call("Writes_completeCommitted");
        } else if (packet instanceof Body.Vote) {
            server.call("Votes_vote", packet);
        } else if (packet instanceof Body.VoteResponse) {
            server.call("Votes_count", packet);
        } else if (packet instanceof Body.TimeoutNow) {
            server.call("Votes_campaign", packet, peers);
        } else if (packet instanceof Body.Confirm) {
            server.call("Following_confirm", packet);
        } else if (packet instanceof Body.ConfirmResponse response) {
            server.call("Reads_count", any.distort(response));
            server.call("Reads_completeOldest");
        } else if (packet instanceof Body.Install) {
            String name = freeName();
            server.call("Kernel_addCopy", packet, name);
            server.call("Following_install", packet, name);
        } else if (packet instanceof Body.UseSnapshot) {
            server.call("Following_useSnapshot", packet, takeSnapshot());
        } else if (packet instanceof Body.Rejoin) {
            if (any.oneIn(5)) {
                server.call("Admissions_begin", packet);
            }
            server.call("Admissions_tryAdmit", packet.from());
        } else if (packet instanceof Body.Admit) {
            server.call("Admissions_accept", packet);
            server.call("Node_isRejoining");
        }
    }

    /** Does some of the work that is due, and returns the packets to send. */
    List<Body> flushSome() {
        if (server.kernel == null || any.oneIn(6)) {
            return List.of();
        }
        if (any.oneIn(10)) {
            server.call(any.of(List.of("Disk_hasOutput", "Disk_hasWriteInFlight", "Following_hasResponses")));
        } else if (any.oneIn(20)) {
            server.call("Outbox_hasOutput", any.oneIn(2));
        }
        Controls kernel = controls();
        if (kernel.disk().hasOutput() && server.call("Kernel_takeWrite", any.oneIn(8)) instanceof DiskWrite write) {
            persist(write);
        }
        if (kernel.disk().hasWriteInFlight() && !any.oneIn(4)) {
            server.call(any.oneIn(30) ? "Disk_stall" : "Kernel_saved");
        }
        if (kernel.following().pendingAckIndex() >= 0) {
            server.call("Following_acknowledge");
        }
        if (kernel.following().hasResponses()) {
            server.call("Following_sendResponses");
        }
        if (!kernel.outbox().hasOutput(true)) {
            return List.of();
        }
        Effects effects = (Effects) server.call("Kernel_takeEffects");
        effects.packets().forEach(packet -> count.accept(packet.getClass().getSimpleName()));
        effects.entries().forEach(entry -> count.accept("applied entry"));
        effects.replies().forEach(reply -> count.accept(reply.outcome().name()));
        if (effects.restore() != null) {
            count.accept("restore");
        }
        return effects.packets();
    }

    private void persist(DiskWrite write) {
        Journal.Change sum = new Journal.Sum(disk.change()).add(write.change()).whole();
        disk = new DiskWrite(write.number(), sum, write.promise(), write.snapshot(), write.hasRejoined());
    }
}
