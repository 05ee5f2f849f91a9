package microraft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.existing.Deeds;
import io.microraft.RaftEndpoint;
import io.microraft.model.impl.DefaultRaftModelFactory;
import io.microraft.model.log.LogEntry;
import io.microraft.model.log.RaftGroupMembersView;
import io.microraft.model.log.SnapshotChunk;
import io.microraft.model.log.SnapshotEntry;
import io.microraft.model.persistence.RaftEndpointPersistentState;
import io.microraft.model.persistence.RaftTermPersistentState;
import io.microraft.persistence.RaftStore;
import io.microraft.persistence.RestoredRaftState;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A MicroRaft server's persistent state. Each record is a change, to repeat after a restart. */
final class MicroRaftDisk implements RaftStore {
    private interface Write {
        void to(MicroRaftDisk disk);
    }

    private final Deeds did;

    /** Called when a new server has stored its initial state. */
    private final Runnable onInitialized;

    private @Nullable RaftEndpointPersistentState endpoint = null;
    private @Nullable RaftGroupMembersView members = null;
    private @Nullable RaftTermPersistentState term = null;
    private final NavigableMap<Long, LogEntry> log = new TreeMap<>();

    /** The chunks of snapshots, by the index of the snapshot and of the chunk. */
    private final NavigableMap<Long, NavigableMap<Integer, SnapshotChunk>> snapshots = new TreeMap<>();

    MicroRaftDisk(List<?> records, Deeds did, Runnable onInitialized) {
        this.did = did;
        this.onInitialized = onInitialized;
        records.forEach(record -> ((Write) record).to(this));
    }

    /** The state with which a server restarts; null if it never stored a term. */
    @Nullable
    RestoredRaftState restored() {
        return endpoint == null || members == null || term == null
                ? null
                : new RestoredRaftState(endpoint, members, term, snapshot(), new ArrayList<>(log.values()));
    }

    /** The last configuration in the log. */
    Voters voters() {
        Voters last = MicroRaftTraceFields.voters(members.getVotingMembers());
        for (Entry entry : MicroRaftTraceFields.entries(new ArrayList<>(log.values()))) {
            last = entry.voters() == null ? last : entry.voters();
        }
        return last;
    }

    /** The latest complete snapshot; null if there is none. */
    private @Nullable SnapshotEntry snapshot() {
        for (NavigableMap<Integer, SnapshotChunk> chunks :
                snapshots.descendingMap().values()) {
            if (isComplete(chunks)) {
                SnapshotChunk last = chunks.lastEntry().getValue();
                return new DefaultRaftModelFactory()
                        .createSnapshotEntryBuilder()
                        .setIndex(last.getIndex())
                        .setTerm(last.getTerm())
                        .setSnapshotChunks(new ArrayList<>(chunks.values()))
                        .setGroupMembersView(last.getGroupMembersView())
                        .build();
            }
        }
        return null;
    }

    private static boolean isComplete(NavigableMap<Integer, SnapshotChunk> chunks) {
        return !chunks.isEmpty()
                && chunks.size() == chunks.lastEntry().getValue().getSnapshotChunkCount();
    }

    private Deeds.Written wrote(Write write) {
        write.to(this);
        return did.wrote(write);
    }

    @Override
    public void persistAndFlushLocalEndpoint(RaftEndpointPersistentState state) {
        wrote(disk -> disk.endpoint = state);
        did.synced();
    }

    @Override
    public void persistAndFlushInitialGroupMembers(RaftGroupMembersView initial) {
        wrote(disk -> disk.members = initial);
        did.synced();
        onInitialized.run();
    }

    @Override
    public void persistAndFlushTerm(RaftTermPersistentState state) {
        RaftEndpoint vote = state.getVotedFor();
        wrote(disk -> disk.term = state).term(state.getTerm(), vote == null ? null : MicroRaftTraceFields.name(vote));
        did.synced();
    }

    @Override
    public void persistLogEntries(List<LogEntry> entries) {
        List<LogEntry> copy = List.copyOf(entries);
        wrote(disk -> copy.forEach(entry -> disk.log.put(entry.getIndex(), entry)))
                .log(copy.get(0).getIndex(), MicroRaftTraceFields.entries(copy));
    }

    @Override
    public void truncateLogEntriesFrom(long index) {
        // A follower stores a snapshot first, and then removes entries, also some that the snapshot has replaced.
        SnapshotEntry snapshot = snapshot();
        long from = snapshot == null ? index : Math.max(index, snapshot.getIndex() + 1);
        wrote(disk -> disk.log.tailMap(index, true).clear()).log(from, List.of());
    }

    @Override
    public void persistSnapshotChunk(SnapshotChunk chunk) {
        Deeds.Written written = wrote(disk -> disk.snapshots
                .computeIfAbsent(chunk.getIndex(), index -> new TreeMap<>())
                .put(chunk.getSnapshotChunkIndex(), chunk));
        if (isComplete(snapshots.get(chunk.getIndex()))) {
            written.snapshot(chunk.getIndex(), chunk.getTerm());
        }
    }

    @Override
    public void deleteSnapshotChunks(long index, int count) {
        wrote(disk -> disk.snapshots.remove(index));
    }

    @Override
    public void truncateLogEntriesUntil(long index) {
        wrote(disk -> {
            disk.log.headMap(index, true).clear();
            disk.snapshots.headMap(index, false).clear();
        });
    }

    @Override
    public void flush() {
        did.synced();
    }
}
