package org.apache.kafka.raft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.trace.StateFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.server.common.KRaftVersion;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A voter's persistent state: the library's own log in memory, and the quorum state. Each record of the log is an
 * entry, whose index is the offset plus 1. Each record of the simulated disk is a change, to repeat after a restart.
 */
final class KraftDisk extends MockLog implements QuorumStateStore {
    private interface Write {
        void to(KraftDisk disk);
    }

    private final String name;
    private final Deeds did;
    private @Nullable ElectionState election = null;

    final List<Entry> entries = new ArrayList<>();

    KraftDisk(String name, List<?> records, Deeds did) {
        super(new TopicPartition("__cluster_metadata", 0), new Uuid(7, 7), new LogContext());
        this.name = name;
        this.did = did;
        records.forEach(record -> ((Write) record).to(this));
        super.flush(true);
    }

    static String name(int id) {
        return "n" + id;
    }

    /** Converts records to entries of the trace format. */
    static List<Entry> read(Records records) {
        List<Entry> read = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            for (Record record : batch) {
                String value = batch.isControlBatch()
                        ? Entry.NO_OP
                        : StandardCharsets.UTF_8.decode(record.value()).toString();
                read.add(new Entry(batch.partitionLeaderEpoch(), value));
            }
        }
        return read;
    }

    long termAt(long index) {
        return index == 0 ? 0 : entries.get((int) index - 1).term();
    }

    /** Returns the vote. A leader does not store its vote for itself, so it follows from the leader's id. */
    @Nullable
    String vote(int leader, Optional<ReplicaKey> voted) {
        return leader >= 0 && name(leader).equals(name)
                ? name
                : voted.map(key -> name(key.id())).orElse(null);
    }

    // Log -------------------------------------------------------------------------------------------------------------

    @Override
    public LogAppendInfo appendAsLeader(Records records, int epoch) {
        return append(records, epoch, true);
    }

    @Override
    public LogAppendInfo appendAsFollower(Records records, int epoch) {
        return append(records, epoch, false);
    }

    private LogAppendInfo append(Records records, int epoch, boolean isLeader) {
        // Copied, because the library reuses its buffers.
        ByteBuffer bytes = ((MemoryRecords) records).buffer();
        ByteBuffer copy = ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate());
        MemoryRecords copied = MemoryRecords.readableRecords(copy.flip());
        int before = entries.size();
        LogAppendInfo info = store(records, epoch, isLeader);
        did.wrote((Write) disk -> disk.store(copied, epoch, isLeader))
                .log(before + 1L, List.copyOf(entries.subList(before, entries.size())));
        return info;
    }

    private LogAppendInfo store(Records records, int epoch, boolean isLeader) {
        LogAppendInfo info = isLeader ? super.appendAsLeader(records, epoch) : super.appendAsFollower(records, epoch);
        entries.addAll(read(records).subList(0, (int) (info.lastOffset() - info.firstOffset() + 1)));
        return info;
    }

    @Override
    public void truncateTo(long offset) {
        if (offset < entries.size()) {
            cut(offset);
            did.wrote((Write) disk -> disk.cut(offset)).log(offset + 1, List.of());
            did.synced();
        }
    }

    private void cut(long offset) {
        super.truncateTo(offset);
        entries.subList((int) offset, entries.size()).clear();
    }

    @Override
    public void flush(boolean force) {
        super.flush(force);
        did.synced();
    }

    // Quorum state ----------------------------------------------------------------------------------------------------

    @Override
    public Optional<ElectionState> readElectionState() {
        return Optional.ofNullable(election);
    }

    @Override
    public void writeElectionState(ElectionState state, KRaftVersion version) {
        ElectionState stored = ElectionState.fromQuorumStateData(state.toQuorumStateData(version.quorumStateVersion()));
        election = stored;
        did.wrote((Write) disk -> disk.election = stored)
                .term(state.epoch(), vote(state.leaderIdOrSentinel(), state.optionalVotedKey()));
        did.synced();
    }

    /** The state with which a voter restarts. */
    StateFields state() {
        ElectionState stored = election;
        return new StateFields()
                .currentTerm(stored == null ? 0 : stored.epoch())
                .votedFor(stored == null ? null : vote(stored.leaderIdOrSentinel(), stored.optionalVotedKey()))
                .role("Follower")
                .commitIndex(0);
    }

    @Override
    public Path path() {
        return Path.of("quorum-state");
    }

    @Override
    public void clear() {
        election = null;
    }
}
