package jgroups;

import dev.checkedraft.core.Entry;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.existing.Deeds.Written;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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

    private final List<String> firstMembers;
    private final Deeds did;

    /** Whether changes are new; false while the log is restored from the disk. */
    private boolean isRecording = false;

    /**
     * Whether the next vote counts as granted in Raft. In jgroups-raft, every server votes and reports where its log
     * ends. A server with a more up-to-date log than the candidate's has in effect refused, since the candidate then
     * cannot win.
     */
    boolean isVoteGranted = true;

    JGroupsDisk(List<String> firstMembers, List<?> records, Deeds did) {
        this.did = did;
        this.firstMembers = firstMembers;
        clear();
        records.forEach(record -> ((Write) record).on(this));
        isRecording = true;
        persist(disk -> {});
    }

    private void clear() {
        String unique = UUID.randomUUID().toString();
        try {
            init(unique, new HashMap<>());
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
        logs.remove(unique);
    }

    /** Converts entries that follow this index. A change of members names one server, so the others are in the log. */
    List<Entry> entries(long previous, LogEntries entries) {
        Set<String> members = new TreeSet<>(snapshot == null ? firstMembers : JGroupsTraceFields.members(snapshot));
        for (long index = firstAppended() + 1; index <= Math.min(previous, lastAppended()); index++) {
            JGroupsTraceFields.entry(get(index), members);
        }
        List<Entry> converted = new ArrayList<>();
        entries.forEach(entry -> converted.add(JGroupsTraceFields.entry(entry, members)));
        return converted;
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
            persist(disk -> disk.append(index, entries)).log(index, entries(index - 1, entries));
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

    /** Null after the last entry, as in the library's default log. The log in memory throws once it has been truncated. */
    @Override
    public @Nullable LogEntry get(long index) {
        return index > lastAppended() ? null : super.get(index);
    }

    @Override
    public void setSnapshot(ByteBuffer bytes) {
        if (isRecording) {
            persist(disk -> disk.setSnapshot(bytes));
        }
        super.setSnapshot(bytes);
    }

    @Override
    public void truncate(long index) {
        if (isRecording) {
            persist(disk -> disk.truncate(index));
        }
        super.truncate(index);
    }

    /**
     * Leaves one entry and its term, as the library's default log does. The log in memory drops that entry, and puts later
     * ones at wrong indexes.
     */
    @Override
    public void reinitializeTo(long index, LogEntry entry) {
        if (isRecording) {
            persist(disk -> disk.reinitializeTo(index, entry))
                    .snapshot(index, entry.term())
                    .log(index + 1, List.of());
        }
        Address vote = votedFor();
        clear();
        super.votedFor(vote);
        for (long k = 1; k <= index; k++) {
            super.append(k, new LogEntries().add(entry));
        }
        super.commitIndex(index);
        super.truncate(index);
    }
}
