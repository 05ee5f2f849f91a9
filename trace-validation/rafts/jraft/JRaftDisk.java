package jraft;

import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.conf.ConfigurationEntry;
import com.alipay.sofa.jraft.conf.ConfigurationManager;
import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.codec.v2.LogEntryV2CodecFactory;
import com.alipay.sofa.jraft.option.LogStorageOptions;
import com.alipay.sofa.jraft.option.RaftMetaStorageOptions;
import com.alipay.sofa.jraft.storage.LogStorage;
import com.alipay.sofa.jraft.storage.RaftMetaStorage;
import dev.checkedraft.core.Entry;
import dev.checkedraft.existing.Deeds;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A server's persistent state, for both of sofa-jraft's stores. Each record is a change, to repeat after a restart. */
final class JRaftDisk {
    private static final LogEntryV2CodecFactory CODEC = LogEntryV2CodecFactory.getInstance();

    private interface Write {
        void to(JRaftDisk disk);
    }

    private final Deeds did;

    /** Guards the fields below and all calls of {@code did}. */
    private final Object lock;

    private final List<byte[]> entries = new ArrayList<>();
    private long term = 0;
    private PeerId votedFor = PeerId.emptyPeer();

    JRaftDisk(List<?> records, Deeds did, Object lock) {
        this.did = did;
        this.lock = lock;
        records.forEach(record -> ((Write) record).to(this));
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

    private void append(List<LogEntry> more) {
        List<byte[]> encoded = more.stream().map(CODEC.encoder()::encode).toList();
        synchronized (lock) {
            long from = entries.size() + 1L;
            wrote(disk -> disk.entries.addAll(encoded))
                    .log(from, more.stream().map(JRaftDisk::toEntry).toList());
            did.synced();
        }
    }

    private boolean keep(int length) {
        synchronized (lock) {
            wrote(disk -> disk.entries.subList(length, disk.entries.size()).clear())
                    .log(length + 1L, List.of());
            did.synced();
        }
        return true;
    }

    private @Nullable LogEntry entry(long index) {
        synchronized (lock) {
            return index < 1 || index > entries.size() ? null : CODEC.decoder().decode(entries.get((int) index - 1));
        }
    }

    private int length() {
        synchronized (lock) {
            return entries.size();
        }
    }

    /** Converts an entry to the trace format. A new leader's no-op is a configuration entry. */
    private static Entry toEntry(LogEntry entry) {
        return new Entry(
                entry.getId().getTerm(),
                entry.getType() == EntryType.ENTRY_TYPE_DATA
                        ? StandardCharsets.UTF_8.decode(entry.getData().slice()).toString()
                        : Entry.NO_OP);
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
            for (int index = 1; index <= length(); index++) {
                LogEntry entry = entry(index);
                if (entry != null && entry.getType() == EntryType.ENTRY_TYPE_CONFIGURATION) {
                    configurations.add(new ConfigurationEntry(
                            entry.getId(), new Configuration(entry.getPeers()), new Configuration()));
                }
            }
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public long getFirstLogIndex() {
            return 1;
        }

        @Override
        public long getLastLogIndex() {
            return length();
        }

        @Override
        public @Nullable LogEntry getEntry(long index) {
            return entry(index);
        }

        @Override
        @Deprecated
        public long getTerm(long index) {
            LogEntry entry = entry(index);
            return entry == null ? 0 : entry.getId().getTerm();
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
            throw new UnsupportedOperationException("snapshots are not supported");
        }

        @Override
        public boolean truncateSuffix(long lastIndexKept) {
            return keep((int) lastIndexKept);
        }

        @Override
        public boolean reset(long nextLogIndex) {
            throw new UnsupportedOperationException("snapshots are not supported");
        }
    }
}
