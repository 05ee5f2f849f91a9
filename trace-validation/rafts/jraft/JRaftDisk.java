package jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.existing.Deeds;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import jraft.JRaftSnapshots.Snapshot;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A server's persistent state, for all of sofa-jraft's stores. Each record is a change, to repeat after a restart. */
final class JRaftDisk {
    private static final LogEntryV2CodecFactory CODEC = LogEntryV2CodecFactory.getInstance();

    private interface Write {
        void to(JRaftDisk disk);
    }

    private final Deeds did;

    /** Guards the fields below and all calls of {@code did}. */
    private final Object lock;

    private final NavigableMap<Long, byte[]> entries = new TreeMap<>();

    /** The voters from each of these indexes on, also where the log is compacted. */
    private final NavigableMap<Long, Voters> voters = new TreeMap<>();

    private long firstIndex = 1;
    private @Nullable Snapshot snapshot = null;
    private long term = 0;
    private PeerId votedFor = PeerId.emptyPeer();
    private int writes = 0;

    JRaftDisk(List<?> records, Voters firstVoters, Deeds did, Object lock) {
        this.did = did;
        this.lock = lock;
        voters.put(0L, firstVoters);
        records.forEach(record -> ((Write) record).to(this));
    }

    /** The number of writes since the start. */
    int writes() {
        synchronized (lock) {
            return writes;
        }
    }

    Voters votersAt(long index) {
        synchronized (lock) {
            return voters.floorEntry(index).getValue();
        }
    }

    @Nullable
    Snapshot snapshot() {
        synchronized (lock) {
            return snapshot;
        }
    }

    long term() {
        synchronized (lock) {
            return term;
        }
    }

    PeerId votedFor() {
        synchronized (lock) {
            return votedFor;
        }
    }

    private Deeds.Written wrote(Write write) {
        writes++;
        write.to(this);
        return did.wrote(write);
    }

    private boolean persist(long newTerm, PeerId vote) {
        PeerId copy = vote.copy();
        synchronized (lock) {
            wrote(disk -> {
                        disk.term = newTerm;
                        disk.votedFor = copy;
                    })
                    .term(newTerm, JRaftServer.nameOrNull(copy));
            did.synced();
        }
        return true;
    }

    /** Like the library's own store, this replaces entries at the same indexes, and keeps later ones. */
    private void append(List<LogEntry> more) {
        long from = more.get(0).getId().getIndex();
        List<byte[]> encoded = more.stream().map(CODEC.encoder()::encode).toList();
        synchronized (lock) {
            List<LogEntry> toEnd = new ArrayList<>(more);
            entries.tailMap(from + more.size()).keySet().forEach(index -> toEnd.add(entry(index)));
            List<Entry> described = JRaftTraceMessages.entries(toEnd, votersAt(from - 1));
            wrote(disk -> {
                        for (int k = 0; k < encoded.size(); k++) {
                            disk.entries.put(from + k, encoded.get(k));
                            Voters next = described.get(k).voters();
                            if (next != null) {
                                disk.voters.put(from + k, next);
                            }
                        }
                    })
                    .log(from, described);
            did.synced();
        }
    }

    private boolean keep(long lastIndex) {
        synchronized (lock) {
            wrote(disk -> {
                        disk.entries.tailMap(lastIndex, false).clear();
                        disk.voters.tailMap(lastIndex, false).clear();
                    })
                    .log(lastIndex + 1, List.of());
            did.synced();
        }
        return true;
    }

    /** Drops the entries before one index, and lets the log begin at another. A snapshot has replaced them already. */
    private boolean drop(long before, long newFirstIndex) {
        synchronized (lock) {
            wrote(disk -> {
                disk.entries.headMap(before).clear();
                disk.firstIndex = newFirstIndex;
            });
            did.synced();
        }
        return true;
    }

    /** Stores a snapshot that the server has taken itself. */
    void save(Snapshot own) {
        synchronized (lock) {
            wrote(disk -> disk.snapshot = own);
            did.synced();
        }
    }

    /**
     * Stores a leader's snapshot. If the log lacks its last entry, all entries are void from now on: the node drops
     * them next, or after a restart.
     */
    void install(Snapshot received) {
        SnapshotMeta meta = received.meta();
        long index = meta.getLastIncludedIndex();
        Voters itsVoters = JRaftMembers.voters(
                JRaftMembers.peers(meta.getPeersList()), JRaftMembers.peers(meta.getOldPeersList()));
        synchronized (lock) {
            boolean keepsLog = termAt(index) == meta.getLastIncludedTerm();
            Deeds.Written written = wrote(disk -> {
                disk.snapshot = received;
                if (!keepsLog) {
                    disk.voters.tailMap(index).clear();
                    disk.voters.put(index, itsVoters);
                }
            });
            written.snapshot(index, meta.getLastIncludedTerm()).commitIndex(index);
            if (!keepsLog) {
                written.log(index + 1, List.of());
            }
            did.synced();
        }
    }

    private @Nullable LogEntry entry(long index) {
        synchronized (lock) {
            byte[] encoded = entries.get(index);
            return encoded == null ? null : CODEC.decoder().decode(encoded);
        }
    }

    private long termAt(long index) {
        LogEntry entry = entry(index);
        return entry == null ? 0 : entry.getId().getTerm();
    }

    RaftMetaStorage meta() {
        return new Meta();
    }

    LogStorage log() {
        return new Log();
    }

    private final class Meta implements RaftMetaStorage {
        @Override
        public boolean init(RaftMetaStorageOptions options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public boolean setTerm(long newTerm) {
            return persist(newTerm, votedFor());
        }

        @Override
        public long getTerm() {
            return term();
        }

        @Override
        public boolean setVotedFor(PeerId vote) {
            return persist(term(), vote);
        }

        @Override
        public PeerId getVotedFor() {
            return votedFor();
        }

        @Override
        public boolean setTermAndVotedFor(long newTerm, PeerId vote) {
            return persist(newTerm, vote);
        }
    }

    private final class Log implements LogStorage {
        @Override
        public boolean init(LogStorageOptions options) {
            ConfigurationManager configurations = options.getConfigurationManager();
            for (long index = getFirstLogIndex(); index <= getLastLogIndex(); index++) {
                LogEntry entry = entry(index);
                if (entry != null && entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                    Configuration old = entry.getOldPeers() == null
                            ? new Configuration()
                            : new Configuration(entry.getOldPeers(), entry.getOldLearners());
                    configurations.add(new ConfigurationEntry(
                            entry.getId(), new Configuration(entry.getPeers(), entry.getLearners()), old));
                }
            }
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public long getFirstLogIndex() {
            synchronized (lock) {
                return firstIndex;
            }
        }

        @Override
        public long getLastLogIndex() {
            synchronized (lock) {
                return entries.isEmpty() ? 0 : entries.lastKey();
            }
        }

        @Override
        public @Nullable LogEntry getEntry(long index) {
            return entry(index);
        }

        @Override
        @Deprecated
        public long getTerm(long index) {
            return termAt(index);
        }

        @Override
        public boolean appendEntry(LogEntry entry) {
            append(List.of(entry));
            return true;
        }

        @Override
        public int appendEntries(List<LogEntry> more) {
            append(more);
            return more.size();
        }

        @Override
        public boolean truncatePrefix(long firstIndexKept) {
            return drop(firstIndexKept, firstIndexKept);
        }

        @Override
        public boolean truncateSuffix(long lastIndexKept) {
            return keep(lastIndexKept);
        }

        @Override
        public boolean reset(long nextLogIndex) {
            return drop(Long.MAX_VALUE, nextLogIndex);
        }
    }
}
