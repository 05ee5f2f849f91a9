package jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.LocalFileMetaOutter.LocalFileMeta;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.checkedraft.existing.Deeds;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The state machine: a hash of the applied values. It keeps what it applies until the end of the step, since its thread
 * races with the others.
 */
final class JRaftMachine extends StateMachineAdapter {
    private record Applied(long index, String value, String contents) {}

    private final Queue<Applied> unreported = new ConcurrentLinkedQueue<>();
    private volatile @Nullable RaftException error = null;

    /** Written only by the state machine's own thread. */
    private volatile long digest = 1;

    /** The current hash, which is what a read returns. */
    String contents() {
        return Long.toHexString(digest);
    }

    /** Reports the values that were applied since the last call. */
    void report(Deeds did) {
        for (Applied next = unreported.poll(); next != null; next = unreported.poll()) {
            did.applied(next.index, next.value, next.contents);
        }
    }

    /** The error that stopped the node; null if none did. */
    @Nullable
    RaftException error() {
        return error;
    }

    @Override
    public void onApply(Iterator entries) {
        for (; entries.hasNext(); entries.next()) {
            String value = JRaftTraceMessages.text(entries.getData());
            long next = 31 * digest + value.hashCode();
            digest = next;
            unreported.add(new Applied(entries.getIndex(), value, contents()));
            Closure client = entries.done();
            if (client != null) {
                client.run(Status.OK());
            }
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        writer.addFile(
                JRaftSnapshots.FILE,
                LocalFileMeta.newBuilder().setChecksum(contents()).build());
        done.run(Status.OK());
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        digest = Long.parseUnsignedLong(((LocalFileMeta) reader.getFileMeta(JRaftSnapshots.FILE)).getChecksum(), 16);
        return true;
    }

    @Override
    public void onError(RaftException e) {
        error = e;
    }
}
