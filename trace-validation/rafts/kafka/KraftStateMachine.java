package org.apache.kafka.raft;

import dev.checkedraft.existing.Deeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.snapshot.SnapshotReader;
import org.apache.kafka.snapshot.SnapshotWriter;

/** The state machine: a hash of the values that the client commits. A snapshot has that hash as its only record. */
final class KraftStateMachine implements RaftClient.Listener<String> {
    private final Deeds did;
    private long digest = 1;

    /** The hash after each batch, by its end offset. A snapshot may end before the last applied batch. */
    private final Map<Long, Long> digests = new HashMap<>();

    KraftStateMachine(Deeds did) {
        this.did = did;
    }

    /** Writes the hash as of the snapshot's end offset. */
    void writeTo(SnapshotWriter<String> writer) {
        Long then = Objects.requireNonNull(digests.get(writer.snapshotId().offset()), "the batch was not applied");
        writer.append(List.of(then.toString()));
    }

    @Override
    public void handleCommit(BatchReader<String> reader) {
        try (reader) {
            reader.forEachRemaining(batch -> {
                long index = batch.baseOffset();
                for (String value : batch.records()) {
                    digest = 31 * digest + value.hashCode();
                    did.applied(++index, value, Long.toHexString(digest));
                }
                digests.put(batch.lastOffset() + 1, digest);
            });
        }
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<String> reader) {
        try (reader) {
            reader.forEachRemaining(batch -> batch.forEach(record -> digest = Long.parseLong(record)));
        }
    }

    @Override
    public void handleLoadBootstrap(SnapshotReader<String> reader) {
        reader.close();
    }
}
