package hazelcast;

import static com.hazelcast.cp.internal.raft.MembershipChangeMode.REMOVE;

import com.hazelcast.cp.internal.raft.impl.RaftEndpoint;
import com.hazelcast.cp.internal.raft.impl.command.UpdateRaftGroupMembersCmd;
import com.hazelcast.cp.internal.raft.impl.log.LogEntry;
import com.hazelcast.cp.internal.raft.impl.log.SnapshotEntry;
import com.hazelcast.cp.internal.raft.impl.persistence.RaftStateStore;
import com.hazelcast.cp.internal.raft.impl.persistence.RestoredRaftState;
import dev.checkedraft.existing.Deeds;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A member's persistent state. The records are Hazelcast's log entries and snapshots, {@link Vote} and {@link End}. */
final class HazelcastDisk implements RaftStateStore {
    private record Vote(int term, @Nullable RaftEndpoint vote) {}

    /** The log was truncated: it ends before this index. */
    private record End(long from) {}

    private final Deeds did;

    /** Members that were removed. They never return, because Hazelcast gives a returning member another identity. */
    final Set<RaftEndpoint> removed = new HashSet<>();

    HazelcastDisk(Deeds did) {
        this.did = did;
    }

    /** The state with which a member restarts. */
    RestoredRaftState restored(RaftEndpoint self, Collection<RaftEndpoint> members, List<?> records) {
        Vote last = new Vote(0, null);
        SnapshotEntry snapshot = null;
        NavigableMap<Long, LogEntry> log = new TreeMap<>();
        for (Object record : records) {
            if (record instanceof Vote vote) {
                last = vote;
            } else if (record instanceof End end) {
                log.tailMap(end.from, true).clear();
            } else if (record instanceof SnapshotEntry entry) {
                snapshot = entry;
                log.headMap(entry.index(), true).clear();
            } else if (record instanceof LogEntry entry) {
                log.put(entry.index(), entry);
                recordRemoval(entry);
            }
        }
        return new RestoredRaftState(
                self, members, last.term, last.vote, snapshot, log.values().toArray(new LogEntry[0]));
    }

    private void recordRemoval(LogEntry entry) {
        if (entry.operation() instanceof UpdateRaftGroupMembersCmd change && change.getMode() == REMOVE) {
            removed.add(change.getMember());
        }
    }

    @Override
    public void persistTerm(int term, @Nullable RaftEndpoint vote) {
        did.wrote(new Vote(term, vote)).term(term, HazelcastTraceFields.name(vote));
        did.synced();
    }

    @Override
    public void persistEntry(LogEntry entry) {
        recordRemoval(entry);
        did.wrote(entry).log(entry.index(), List.of(HazelcastTraceFields.entry(entry)));
    }

    @Override
    public void persistSnapshot(SnapshotEntry snapshot) {
        did.wrote(snapshot).snapshot(snapshot.index(), snapshot.term());
    }

    @Override
    public void deleteEntriesFrom(long index) {
        did.wrote(new End(index)).log(index, List.of());
    }

    @Override
    public void flushLogs() {
        did.synced();
    }

    @Override
    public void open() {}

    @Override
    public void persistInitialMembers(RaftEndpoint self, Collection<RaftEndpoint> members) {}

    @Override
    public void close() {}
}
