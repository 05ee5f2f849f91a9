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
 * Replaces a node's rows by those of another node. A snapshot is switched in twice, atomically each time: on disk with the
 * Save that relies on it, and then in memory when an Output restores it.
 */
public final class ReceivedSnapshots {
    /** The rows of a majority after the entry of this index. */
    private record Repair(String from, long index, Map<String, String> rows) {}

    private final ReplicatedState state;
    private final IncomingSnapshot incoming;
    private final RowWriter disk;
    private final Consumer<String> notices;

    /** The snapshots that the server knows by name: those that it has not installed, and those that it has not restored. */
    private final Map<String, IncomingSnapshot.Received> staged = new HashMap<>();

    private final Map<String, NodeRows> installed = new HashMap<>();
    private @Nullable Repair repair = null;

    public ReceivedSnapshots(ReplicatedState state, Transport transport, RowWriter disk, Consumer<String> notices) {
        this.state = state;
        this.disk = disk;
        this.notices = notices;
        incoming = new IncomingSnapshot(transport, disk);
    }

    /** Adds a part, and gives the server the snapshot that it completes. Throws like {@link RaftServer#receive}. */
    public void add(SnapshotPart part, RaftServer server) {
        IncomingSnapshot.Received whole = incoming.add(part);
        Packet packet = part.packet();
        if (whole != null && packet == null) {
            repair = new Repair(part.from(), part.index(), whole.rows().all());
        } else if (whole != null && packet != null) {
            // The server may keep a name from before a restart, so this one has the number of the copy.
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

    /** The switch that must be persisted with this Save; null if it needs none. */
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

    /** Whether the disk is getting rows that are not in memory yet. A checkpoint of the old rows would corrupt them. */
    public boolean isInstalling() {
        return !installed.isEmpty();
    }

    /** Switches to the rows that an Output restores. */
    public void restore(String name, long index) {
        NodeRows rows = installed.remove(name);
        if (rows == null) {
            throw new IllegalStateException("cannot restore snapshot " + name + ": its data is missing");
        }
        state.load(index, rows);
        repair = null;
    }

    /** Frees a snapshot that the server no longer uses, if it is one of these. */
    public void release(String name) {
        installed.remove(name);
        IncomingSnapshot.Received unused = staged.remove(name);
        if (unused != null && unused.isStaged()) {
            disk.write(new Discard(unused.last().table()), () -> {});
        }
    }

    /** Discards all that has arrived, because the node has started a new server for another cluster. */
    public void discardAll() {
        incoming.drop();
        repair = null;
        List.copyOf(staged.keySet()).forEach(this::release);
    }

    /** The index beyond which no entry is to be applied for now, because a repair has the rows of that index. */
    public long applyLimit() {
        Long index = repair == null ? incoming.repairIndex() : Long.valueOf(repair.index);
        return index == null || index < state.applied() ? Long.MAX_VALUE : index;
    }

    /**
     * Replaces the rows by those of a repair, if they are of the same index. One that comes too late is dropped, and the next
     * digest asks for another. Returns whether the rows have changed.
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
