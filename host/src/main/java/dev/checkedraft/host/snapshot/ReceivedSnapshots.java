package dev.checkedraft.host.snapshot;

import dev.checkedraft.host.disk.RowChange.Discard;
import dev.checkedraft.host.disk.RowChange.Install;
import dev.checkedraft.host.message.PeerMessage.SnapshotPart;
import dev.checkedraft.host.message.PeerMessage.SnapshotProbe;
import dev.checkedraft.host.message.Transport;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.host.table.ReplicatedState;
import dev.checkedraft.server.Packet;
import dev.checkedraft.server.RaftServer;
import dev.checkedraft.server.Save;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Replaces a node's rows with a received snapshot or repair. A snapshot takes effect in two atomic steps: first it is
 * <i>installed</i> on disk, in the same transaction as the server's Save, and then it is <i>restored</i> in memory,
 * when an Output says so.
 */
public final class ReceivedSnapshots {
    /** The rows that a majority had after the entry at {@code index}, received from the node {@code from}. */
    private record Repair(String from, long index, Map<String, String> rows) {}

    private final ReplicatedState state;
    private final IncomingSnapshot incoming;
    private final RowWriter disk;
    private final Consumer<String> notices;

    /** The complete snapshots that were given to the server and are not yet installed, by name. */
    private final Map<String, IncomingSnapshot.Received> staged = new HashMap<>();

    /** The snapshots that are installed on disk, or about to be, but not yet restored in memory, by name. */
    private final Map<String, NodeRows> installed = new HashMap<>();

    private @Nullable Repair repair = null;

    public ReceivedSnapshots(ReplicatedState state, Transport transport, RowWriter disk, Consumer<String> notices) {
        this.state = state;
        this.disk = disk;
        this.notices = notices;
        incoming = new IncomingSnapshot(transport, disk);
    }

    /**
     * Adds a chunk. If it completes a snapshot, passes that to the server, which may throw as
     * {@link RaftServer#receive} does.
     */
    public void add(SnapshotPart part, RaftServer server) {
        IncomingSnapshot.Received whole = incoming.add(part);
        Packet packet = part.packet();
        if (whole != null && part.isRepair()) {
            repair = new Repair(part.from(), part.index(), whole.rows().all());
        } else if (whole != null && packet != null) {
            // The name includes the transfer's ID, since the server may remember a name from before a restart.
            String name = "received " + part.copy() + " " + whole.last().table();
            server.receiveSnapshot(packet, name);
            staged.put(name, whole);
        }
    }

    public void answer(SnapshotProbe probe) {
        incoming.answer(probe);
    }

    public void tick() {
        incoming.tick(state.applied());
    }

    /** The installation of a snapshot that must be persisted together with this Save; null if the Save needs none. */
    public @Nullable Install installedBy(Save save) {
        String name = save.snapshot();
        IncomingSnapshot.Received whole = name == null ? null : staged.remove(name);
        if (name == null || whole == null) {
            return null;
        }
        installed.put(name, whole.rows());
        return new Install(
                whole.last(),
                save.snapshotIndex(),
                whole.rows().size(),
                whole.rows().digest());
    }

    /**
     * Whether a snapshot is being installed on disk but is not yet in memory. A checkpoint of the old rows would
     * corrupt it.
     */
    public boolean isInstalling() {
        return !installed.isEmpty();
    }

    /** Replaces the rows in memory with the installed snapshot that an Output names. */
    public void restore(String name, long index) {
        NodeRows rows = installed.remove(name);
        if (rows == null) {
            throw new IllegalStateException("cannot restore snapshot " + name + ": its data is missing");
        }
        state.load(index, rows);
        repair = null;
    }

    /** Frees a snapshot that the server no longer uses. Names that belong to no received snapshot are ignored. */
    public void release(String name) {
        installed.remove(name);
        IncomingSnapshot.Received unused = staged.remove(name);
        if (unused != null && unused.isStaged()) {
            disk.write(new Discard(unused.last().table()), () -> {});
        }
    }

    /**
     * Discards all received data that is not yet installed, because the node has started a new server for another
     * cluster.
     */
    public void discardAll() {
        incoming.drop();
        repair = null;
        List.copyOf(staged.keySet()).forEach(this::release);
    }

    /**
     * The last index that may be applied for now; {@code Long.MAX_VALUE} if there is no limit. A repair is valid only
     * at its own index, so the node must wait for it there.
     */
    public long applyLimit() {
        Long index = repair == null ? incoming.repairIndex() : Long.valueOf(repair.index);
        return index == null || index < state.applied() ? Long.MAX_VALUE : index;
    }

    /**
     * Replaces the rows with a received repair, once the node has applied exactly the repair's index. A repair that
     * arrives too late is dropped, and the next digest comparison triggers another. Returns whether any rows changed.
     */
    public boolean repairIfDue() {
        Repair due = repair;
        if (due == null || due.index > state.applied()) {
            return false;
        }
        repair = null;
        int replaced = due.index == state.applied() ? state.repair(due.rows) : 0;
        if (replaced > 0) {
            notices.accept("replaced " + replaced + " rows that differed from those of " + due.from
                    + " and a majority of the voters");
        }
        return replaced > 0;
    }
}
