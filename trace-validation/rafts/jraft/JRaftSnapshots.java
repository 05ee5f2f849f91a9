package jraft;

import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import com.alipay.sofa.jraft.option.SnapshotCopierOptions;
import com.alipay.sofa.jraft.storage.SnapshotStorage;
import com.alipay.sofa.jraft.storage.SnapshotThrottle;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotCopier;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import java.util.Base64;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The store of snapshots. A snapshot has its index, term and members, and the checksum of one file, which is the state
 * machine's hash. All of these are encoded in its URI, so a follower copies it without further messages.
 */
final class JRaftSnapshots implements SnapshotStorage {
    static final String FILE = "digest";

    record Snapshot(SnapshotMeta meta, String checksum) {}

    private final JRaftDisk disk;

    JRaftSnapshots(JRaftDisk disk) {
        this.disk = disk;
    }

    @Override
    public boolean init(Void options) {
        return true;
    }

    @Override
    public void shutdown() {}

    @Override
    public boolean setFilterBeforeCopyRemote() {
        return true;
    }

    @Override
    public void setSnapshotThrottle(SnapshotThrottle throttle) {}

    @Override
    public SnapshotWriter create() {
        return new Writer();
    }

    @Override
    public @Nullable SnapshotReader open() {
        Snapshot snapshot = disk.snapshot();
        return snapshot == null ? null : new Reader(snapshot);
    }

    @Override
    public SnapshotReader copyFrom(String uri, SnapshotCopierOptions options) {
        try {
            String[] parts = uri.split("#", 2);
            Snapshot snapshot =
                    new Snapshot(SnapshotMeta.parseFrom(Base64.getDecoder().decode(parts[0])), parts[1]);
            disk.install(snapshot);
            return new Reader(snapshot);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        return new Copied(copyFrom(uri, options));
    }

    private final class Writer extends SnapshotWriter {
        private String checksum = "";

        @Override
        public boolean saveMeta(SnapshotMeta meta) {
            disk.save(new Snapshot(meta, checksum));
            return true;
        }

        @Override
        public boolean addFile(String name, Message meta) {
            checksum = ((LocalFileMeta) meta).getChecksum();
            return true;
        }

        @Override
        public boolean removeFile(String name) {
            throw new UnsupportedOperationException("a snapshot keeps its only file");
        }

        @Override
        public String getPath() {
            return "";
        }

        @Override
        public Set<String> listFiles() {
            return Set.of();
        }

        @Override
        public @Nullable Message getFileMeta(String name) {
            return null;
        }

        @Override
        public boolean init(Void options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public void close() {}

        @Override
        public void close(boolean keepDataOnError) {}
    }

    private static final class Reader extends SnapshotReader {
        private final Snapshot snapshot;

        Reader(Snapshot snapshot) {
            this.snapshot = snapshot;
        }

        @Override
        public SnapshotMeta load() {
            return snapshot.meta;
        }

        @Override
        public String generateURIForCopy() {
            return Base64.getEncoder().encodeToString(snapshot.meta.toByteArray()) + "#" + snapshot.checksum;
        }

        @Override
        public String getPath() {
            return "";
        }

        @Override
        public Set<String> listFiles() {
            return Set.of(FILE);
        }

        @Override
        public Message getFileMeta(String name) {
            return LocalFileMeta.newBuilder().setChecksum(snapshot.checksum).build();
        }

        @Override
        public boolean init(Void options) {
            return true;
        }

        @Override
        public void shutdown() {}

        @Override
        public void close() {}
    }

    /** A copy that is already complete. */
    private static final class Copied extends SnapshotCopier {
        private final SnapshotReader reader;

        Copied(SnapshotReader reader) {
            this.reader = reader;
        }

        @Override
        public SnapshotReader getReader() {
            return reader;
        }

        @Override
        public void start() {}

        @Override
        public void join() {}

        @Override
        public void cancel() {}

        @Override
        public void close() {}
    }
}
