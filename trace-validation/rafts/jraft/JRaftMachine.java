package jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.checkedraft.existing.Deeds;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The state machine. It keeps what it applies until the end of the step, since its thread races with the others. */
final class JRaftMachine extends StateMachineAdapter {
    private record Applied(long index, String value) {}

    private final Queue<Applied> unreported = new ConcurrentLinkedQueue<>();
    private volatile @Nullable RaftException error = null;

    /** Reports the values that were applied since the last call. */
    void report(Deeds did) {
        for (Applied next = unreported.poll(); next != null; next = unreported.poll()) {
            did.applied(next.index, next.value);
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
            unreported.add(new Applied(entries.getIndex(), JRaftTraceMessages.text(entries.getData())));
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        done.run(Status.OK());
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        return true;
    }

    @Override
    public void onError(RaftException e) {
        error = e;
    }
}
