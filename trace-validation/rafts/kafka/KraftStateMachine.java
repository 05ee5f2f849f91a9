package org.apache.kafka.raft;

import dev.checkedraft.existing.Deeds;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.apache.kafka.snapshot.SnapshotReader;
import org.apache.kafka.snapshot.SnapshotWriter;

/**
 * The state machine: a hash of the values that the client commits. A snapshot has that hash as its only record.
 *
 * <p>KRaft gives a writer only the offset that its record is expected to get. The write is acknowledged once this
 * listener is told that the offset is committed, unless it is told of a later epoch first. The committed values play no
 * part in that, so a wrong offset or a late {@code handleLeaderChange} would show as a lost write.
 */
final class KraftStateMachine implements RaftClient.Listener<String> {
    private record PendingWrite(String proposal, int epoch, long offset) {}

    private final Deeds did;
    private long digest = 1;

    /** The hash after each batch, by its end offset. A snapshot may end before the last applied batch. */
    private final Map<Long, Long> digests = new HashMap<>();

    /** The writes that wait for a reply, in the order of their offsets. */
    private final Queue<PendingWrite> pending = new ArrayDeque<>();

    KraftStateMachine(Deeds did) {
        this.did = did;
    }

    /** Acknowledges a proposal once the offset that {@code prepareAppend} returned in this epoch is committed. */
    void awaitCommit(String proposal, int epoch, long offset) {
        pending.add(new PendingWrite(proposal, epoch, offset));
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
                while (!pending.isEmpty() && pending.element().offset <= batch.lastOffset()) {
                    did.committed(pending.remove().proposal);
                }
            });
        }
    }

    /** The outcome of the writes of earlier epochs is unknown, so they get no reply. */
    @Override
    public void handleLeaderChange(LeaderAndEpoch leader) {
        pending.removeIf(write -> write.epoch < leader.epoch());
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
