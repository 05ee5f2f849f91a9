package jraft;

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
 * The store of snapshots. A snapshot has no files, only its index, term and members. These are encoded in its URI, so
 * a follower copies it without further messages.
 */
final class JRaftSnapshots implements SnapshotStorage {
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
        SnapshotMeta meta = disk.snapshot();
        return meta == null ? null : new Reader(meta);
    }

    @Override
    public SnapshotReader copyFrom(String uri, SnapshotCopierOptions options) {
        try {
            SnapshotMeta meta = SnapshotMeta.parseFrom(Base64.getDecoder().decode(uri));
            disk.install(meta);
            return new Reader(meta);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public SnapshotCopier startToCopyFrom(String uri, SnapshotCopierOptions options) {
        return new Copied(copyFrom(uri, options));
    }

    private final class Writer extends SnapshotWriter {
        @Override
        public boolean saveMeta(SnapshotMeta meta) {
            disk.save(meta);
            return true;
        }

        @Override
        public boolean addFile(String name, Message meta) {
            throw new UnsupportedOperationException("a snapshot has no files");
        }

        @Override
        public boolean removeFile(String name) {
            throw new UnsupportedOperationException("a snapshot has no files");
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
        private final SnapshotMeta meta;

        Reader(SnapshotMeta meta) {
            this.meta = meta;
        }

        @Override
        public SnapshotMeta load() {
            return meta;
        }

        @Override
        public String generateURIForCopy() {
            return Base64.getEncoder().encodeToString(meta.toByteArray());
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
