package jgroups;

import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.Deeds.Written;
import java.util.HashMap;
import java.util.List;
import java.util.UUID;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.jgroups.Address;
import org.jgroups.protocols.raft.InMemoryLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.LogEntries;
import org.jgroups.protocols.raft.LogEntry;

/**
 * The library's log in memory. Each change is also written to the simulated disk, as a call to repeat after a
 * restart.
 */
final class JGroupsDisk extends InMemoryLog {
    private interface Write {
        void on(JGroupsDisk disk);
    }

    private final Deeds did;

    /** Whether changes are new; false while the log is restored from the disk. */
    private boolean isRecording = false;

    /**
     * Whether the next vote counts as granted in Raft. In jgroups-raft, every server votes and reports where its log
     * ends. A server with a more up-to-date log than the candidate's has in effect refused, since the candidate then
     * cannot win.
     */
    boolean isVoteGranted = true;

    JGroupsDisk(List<?> records, Deeds did) throws Exception {
        this.did = did;
        String unique = UUID.randomUUID().toString();
        init(unique, new HashMap<>());
        logs.remove(unique);
        records.forEach(record -> ((Write) record).on(this));
        isRecording = true;
        persist(disk -> {});
    }

    /** The term of the last entry. */
    long lastTerm() {
        LogEntry last = get(lastAppended());
        return last == null ? 0 : last.term();
    }

    private Written persist(Write write) {
        Written written = did.wrote(write);
        did.synced();
        return written;
    }

    @Override
    public Log currentTerm(long term) {
        if (isRecording) {
            persist(disk -> disk.currentTerm(term)).term(term, null);
        }
        return super.currentTerm(term);
    }

    @Override
    public Log votedFor(@Nullable Address server) {
        if (isRecording) {
            String name = server == null || !isVoteGranted ? null : JGroupsTraceFields.name(server);
            persist(disk -> disk.votedFor(server)).term(currentTerm(), name);
        }
        return super.votedFor(server);
    }

    @Override
    public Log commitIndex(long index) {
        if (isRecording && index != commitIndex()) {
            persist(disk -> disk.commitIndex(index));
        }
        return super.commitIndex(index);
    }

    @Override
    public long append(long index, LogEntries entries) {
        if (isRecording) {
            persist(disk -> disk.append(index, entries)).log(index, JGroupsTraceFields.entries(entries));
        }
        return super.append(index, entries);
    }

    @Override
    public void deleteAllEntriesStartingFrom(long index) {
        if (isRecording) {
            persist(disk -> disk.deleteAllEntriesStartingFrom(index)).log(index, List.of());
        }
        super.deleteAllEntriesStartingFrom(index);
    }
}
