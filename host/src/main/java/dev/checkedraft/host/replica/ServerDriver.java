package dev.checkedraft.host.replica;

import dev.checkedraft.host.disk.NodeTrace;
import dev.checkedraft.host.disk.RowChange;
import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.disk.RowChange.Install;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.host.message.PeerMessage.RaftPacket;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.snapshot.OutgoingSnapshots;
import dev.checkedraft.host.snapshot.ReceivedSnapshots;
import dev.checkedraft.server.Output;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import dev.checkedraft.server.ServerBuilder;
import dev.checkedraft.server.Status;
import dev.checkedraft.server.StepObserver;
import dev.checkedraft.trace.TurnTracer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Starts a node's {@link RaftServer}, and persists and sends what it asks for.
 *
 * <p>Without a trace, packets leave when the server hands them out, while the disk thread writes. With one, the turn waits
 * for the disk, and packets wait until their lines are written, since a trace reports nothing that a crash can undo.
 */
final class ServerDriver {
    /** A change to staged rows, which waits for the end of the turn. */
    record RowTransaction(RowChange change, Runnable whenDurable) {}

    private final NodeSettings settings;
    private final Seams seams;
    private final DiskQueue disk;
    private final @Nullable NodeTrace trace;
    private final Transport transport;
    private final OutgoingSnapshots outgoing;
    private final ReceivedSnapshots received;
    private final RecentLog log = new RecentLog();

    private @Nullable RaftServer server = null;
    private @Nullable TurnTracer tracer = null;
    private long rejoins = 0;
    private boolean hasSent = false;

    ServerDriver(
            NodeSettings settings,
            Seams seams,
            DiskQueue disk,
            @Nullable NodeTrace trace,
            Transport transport,
            OutgoingSnapshots outgoing,
            ReceivedSnapshots received) {
        this.settings = settings;
        this.seams = seams;
        this.disk = disk;
        this.trace = trace;
        this.transport = transport;
        this.outgoing = outgoing;
        this.received = received;
    }

    RaftServer server() {
        if (server == null) {
            throw new IllegalStateException("the replica has not started");
        }
        return server;
    }

    RecentLog log() {
        return log;
    }

    /** Whether any server of this start has sent a packet. */
    boolean hasSent() {
        return hasSent;
    }

    /** Starts a member of a new cluster. It sends nothing before its own first Save, which follows this one, is durable. */
    void create() throws StoreException {
        dropUntracedSteps();
        Save first = settings.owner().server().create();
        disk.submit(first, null, () -> {});
        open(first, 0);
    }

    /** A state with an empty log may still be in the ordered {@link DiskQueue}, as {@link ServerBuilder#open} allows. */
    void open(Save saved, long applied) {
        log.saved(saved);
        server = builder().open(saved, applied);
        server().setLearners(settings.nodes());
        // The saved rows may be ahead of the server's snapshot, or be one that it still knows by name.
        server().compact(applied);
    }

    /** Starts a server without a state. Each has a new nonce, so it forgets any admission of an earlier one. */
    void rejoin() {
        server = builder().rejoin(new UUID(rejoins++, settings.start()));
        server().setLearners(settings.nodes());
    }

    private ServerBuilder builder() {
        dropUntracedSteps();
        ServerBuilder builder = settings.server(seams::nanoTime);
        tracer = trace == null ? null : trace.attach(builder);
        seams.adjust(builder);
        return builder.observer(seams.observer(tracer == null ? StepObserver.NONE : tracer));
    }

    /** The last steps of a server that is replaced have had no effect. */
    private void dropUntracedSteps() {
        if (trace != null) {
            trace.dropTurn();
        }
    }

    /** The server's timers pause while an election waits for this node's disk, or that hangs: no peer is to blame. */
    void tick() {
        if (!disk.isHung() && !(disk.isSlow() && isElecting(server().status()))) {
            server().tick();
        }
        disk.tick();
    }

    private boolean isElecting(Status status) {
        return status.leader() == null
                || (status.role() == Status.Role.LEADER && log.termUpTo(status.commitIndex()) < status.term());
    }

    /**
     * Takes the server's Outputs, submits their Saves and sends their packets. Returns them for the rest of the work.
     *
     * @param due the checkpoint of this turn; null if there is none
     */
    List<Output> flush(@Nullable Checkpoint due, List<RowTransaction> staging) throws StoreException {
        List<Packet> packets = new ArrayList<>();
        List<Output> outputs = new ArrayList<>();
        Checkpoint checkpoint = due;
        do {
            Output output = server().takeOutput();
            outputs.add(output);
            packets.addAll(tracer == null ? output.packets() : tracer.packets(output));
            if (trace == null) {
                send(packets);
            }
            persist(output.save(), checkpoint);
            checkpoint = null;
        } while (server().hasOutput());
        // After the Saves, since each transaction vouches for all trace lines so far.
        for (RowTransaction transaction : staging) {
            disk.submit(null, transaction.change, transaction.whenDurable);
        }
        if (trace != null) {
            writeTrace(trace, !packets.isEmpty() || !staging.isEmpty());
            send(packets);
        }
        return outputs;
    }

    private void persist(@Nullable Save save, @Nullable Checkpoint checkpoint) throws StoreException {
        if (save != null) {
            Install install = received.installedBy(save);
            if (install != null) {
                log.installed();
            }
            log.saved(save);
            RaftServer author = server();
            disk.submit(save, install == null ? checkpoint : install, () -> author.saved(save));
        } else if (checkpoint != null) {
            disk.submit(null, checkpoint, () -> {});
        }
    }

    /** The trace says that a disk was lost only once a leader is told so. Until then, the cluster may be new. */
    private void writeTrace(NodeTrace file, boolean hasEffects) throws StoreException {
        boolean isRejoining = rejoins > 0 && server().status().role() == Status.Role.REJOINING;
        if (isRejoining && !hasEffects) {
            return;
        } else if (file.isSaveDue() || (isRejoining && file.hasTurn())) {
            disk.submit(null, null, () -> {});
        }
        file.write();
    }

    /** A leader whose disk hangs stops its heartbeats, so that another node takes over. */
    private void send(List<Packet> packets) {
        boolean isHungLeader = disk.isHung() && server().status().role() == Status.Role.LEADER;
        for (Packet packet : packets) {
            hasSent = true;
            String snapshot = packet.snapshot();
            if (snapshot != null) {
                outgoing.send(packet, snapshot);
            } else if (!isHungLeader || !keepsLeaderInOffice(packet)) {
                transport.send(new RaftPacket(packet));
            }
        }
        packets.clear();
    }

    /** With leases, confirming a read also renews the followers' promises not to vote. */
    private boolean keepsLeaderInOffice(Packet packet) {
        return settings.hasLeases() || packet.type().equals("AppendEntries");
    }
}
