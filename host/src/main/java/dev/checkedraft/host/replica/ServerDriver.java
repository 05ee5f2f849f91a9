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
 * Creates a node's {@link RaftServer}, and performs its I/O: it persists the server's Saves and sends its packets.
 *
 * <p>Without a trace, packets are sent as soon as the server releases them, while the disk thread writes. With a trace,
 * the turn waits for the disk, and packets wait until their trace lines are written, since a trace must report nothing
 * that a crash can undo.
 */
final class ServerDriver {
    /** A change to a received snapshot's staging table, which is submitted to the disk at the end of the turn. */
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

    /** Whether any server has sent a packet since this replica started. */
    boolean hasSent() {
        return hasSent;
    }

    /**
     * Bootstraps the server of a new cluster's member. The initial Save is not awaited: the server sends nothing until
     * its own first Save, which is queued after it, is durable.
     */
    void create() throws StoreException {
        dropUntracedSteps();
        Save first = settings.owner().server().create();
        disk.submit(first, null, () -> {});
        open(first, 0);
    }

    /**
     * Opens a server from a saved state. If its log is empty, that state may still be in the {@link DiskQueue}, which
     * {@link ServerBuilder#open} allows because writes are ordered.
     */
    void open(Save saved, long applied) {
        log.saved(saved);
        server = builder().open(saved, applied);
        server().setLearners(settings.nodes());
        // Tell the server that the rows are persisted: they may be ahead of its snapshot, or be a snapshot that it
        // still tracks by name.
        server().compact(applied);
    }

    /**
     * Starts a server in rejoin mode. Each such server gets a new nonce, so an admission for an earlier one does not
     * apply.
     */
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

    /** Discards the unwritten trace lines of a server that is being replaced. Those steps have had no effect. */
    private void dropUntracedSteps() {
        if (trace != null) {
            trace.dropTurn();
        }
    }

    /**
     * Advances the server's timers, unless this node's own disk is the reason for a delay: it is hung, or it is slow
     * during an election. A timeout would then wrongly blame a peer.
     */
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
     * Takes the server's Outputs, submits their Saves and sends their packets. Returns the Outputs, for the caller to
     * apply their commands and answers.
     *
     * @param due this turn's checkpoint; null if there is none
     * @param staging this turn's changes to staged snapshot rows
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
        // Submit these after the Saves, since each transaction commits all trace lines so far.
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

    /**
     * Writes this turn's trace lines. A rejoining server's LoseDisk is held back until the server sends a packet or
     * stages rows, since the cluster may yet turn out to be new.
     */
    private void writeTrace(NodeTrace file, boolean hasEffects) throws StoreException {
        boolean isRejoining = rejoins > 0 && server().status().role() == Status.Role.REJOINING;
        if (isRejoining && !hasEffects) {
            return;
        } else if (file.isSaveDue() || (isRejoining && file.hasTurn())) {
            disk.submit(null, null, () -> {});
        }
        file.write();
    }

    /**
     * Sends the packets, and clears the list. A leader whose disk is hung withholds its heartbeats, so that another
     * node takes over.
     */
    private void send(List<Packet> packets) {
        boolean isHungLeader = disk.isHung() && server().status().role() == Status.Role.LEADER;
        for (Packet packet : packets) {
            hasSent = true;
            String snapshot = packet.snapshot();
            if (snapshot != null) {
                outgoing.send(packet, snapshot);
            } else if (!isHungLeader || !preventsElection(packet)) {
                transport.send(new RaftPacket(packet));
            }
        }
        packets.clear();
    }

    /**
     * Whether a leader's packet keeps followers from electing another leader. With leases, any packet may, since
     * confirming a read also renews the lease.
     */
    private boolean preventsElection(Packet packet) {
        return settings.hasLeases() || packet.type().equals("AppendEntries");
    }
}
