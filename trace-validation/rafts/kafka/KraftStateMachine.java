package org.apache.kafka.raft;

import dev.checkedraft.existing.Deeds;
import org.apache.kafka.snapshot.SnapshotReader;

/** Reports the values that the client commits. It has no state, so a snapshot has nothing for it. */
final class KraftStateMachine implements RaftClient.Listener<String> {
    private final Deeds did;

    KraftStateMachine(Deeds did) {
        this.did = did;
    }

    @Override
    public void handleCommit(BatchReader<String> reader) {
        try (reader) {
            reader.forEachRemaining(batch -> {
                long index = batch.baseOffset();
                for (String value : batch.records()) {
                    did.applied(++index, value);
                }
            });
        }
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<String> reader) {
        reader.close();
    }

    @Override
    public void handleLoadBootstrap(SnapshotReader<String> reader) {
        reader.close();
    }
}
