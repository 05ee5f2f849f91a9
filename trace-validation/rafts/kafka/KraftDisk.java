package org.apache.kafka.raft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.existing.Deeds;
import dev.checkedraft.trace.StateFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.raft.KraftServer.StringSerde;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.MockRawSnapshotWriter;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.apache.kafka.snapshot.RecordsSnapshotWriter;
import org.apache.kafka.snapshot.SnapshotWriter;
import org.apache.kafka.snapshot.Snapshots;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A server's persistent state: the library's own log in memory, and the quorum state. Each record of the log is an
 * entry, whose index is the offset plus 1. Each record of the simulated disk is a change, to repeat after a restart.
 */
final class KraftDisk extends MockLog implements QuorumStateStore {
    private interface Write {
        void to(KraftDisk disk);
    }

    private final String name;
    private final Deeds did;
    private @Nullable ElectionState election = null;

    /** The whole log, also the entries that a snapshot has replaced. */
    final List<Entry> entries = new ArrayList<>();

    /** The entries that the snapshot in the current message stands for. */
    List<Entry> arriving = List.of();

    /** @param firstVoters those with which the disk was formatted; empty if it has none */
    KraftDisk(String name, List<String> firstVoters, List<?> records, Deeds did) {
        super(new TopicPartition("__cluster_metadata", 0), new Uuid(7, 7), new LogContext());
        this.name = name;
        this.did = did;
        if (!firstVoters.isEmpty()) {
            format(firstVoters);
        }
        records.forEach(record -> ((Write) record).to(this));
        super.flush(true);
    }

    /** Converts records to entries of the trace format. */
    static List<Entry> read(Records records) {
        List<Entry> read = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            for (Record record : batch) {
                read.add(entry(batch, record));
            }
        }
        return read;
    }

    private static Entry entry(RecordBatch batch, Record record) {
        int term = batch.partitionLeaderEpoch();
        if (!batch.isControlBatch()) {
            return new Entry(term, StandardCharsets.UTF_8.decode(record.value()).toString());
        }
        // A change has a batch of its own. The first leader also writes the unchanged voters, with other records.
        return batch.baseOffset() == batch.lastOffset()
                        && ControlRecord.of(record.key(), record.value()).message() instanceof VotersRecord voters
                ? Entry.of(term, KraftVoters.voters(voters))
                : new Entry(term, Entry.NO_OP);
    }

    /** The last voters in the log, or else the first ones. */
    Voters voters(Voters first) {
        return entries.stream().map(Entry::voters).filter(Objects::nonNull).reduce(first, (earlier, later) -> later);
    }

    long termAt(long index) {
        return index == 0 ? 0 : entries.get((int) index - 1).term();
    }

    /** Returns the vote. A leader does not store its vote for itself, so it follows from the leader's id. */
    @Nullable
    String vote(int leader, Optional<ReplicaKey> voted) {
        return leader >= 0 && KraftVoters.name(leader).equals(name)
                ? name
                : voted.map(key -> KraftVoters.name(key.id())).orElse(null);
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

    // Snapshots -------------------------------------------------------------------------------------------------------

    /** Stores the first voters in a snapshot of no entries, as Kafka's tool does that formats a disk. */
    private void format(List<String> voters) {
        try (SnapshotWriter<String> writer = new RecordsSnapshotWriter.Builder()
                .setRawSnapshotWriter(super.createNewSnapshotUnchecked(Snapshots.BOOTSTRAP_SNAPSHOT_ID)
                        .orElseThrow())
                .setKraftVersion(KRaftVersion.KRAFT_VERSION_1)
                .setVoterSet(Optional.of(KraftVoters.voterSet(voters)))
                .build(new StringSerde())) {
            writer.freeze();
        }
    }

    @Override
    public Optional<RawSnapshotWriter> createNewSnapshotUnchecked(OffsetAndEpoch id) {
        return readSnapshot(id).isPresent()
                ? Optional.empty()
                : Optional.of(
                        new MockRawSnapshotWriter(id, bytes -> onComplete(id, MemoryRecords.readableRecords(bytes))));
    }

    /** A snapshot is durable once it is complete. If it is beyond the log, the client or a restart discards the log. */
    private void onComplete(OffsetAndEpoch id, MemoryRecords snapshot) {
        boolean isBeyondLog = id.compareTo(new OffsetAndEpoch(entries.size(), lastFetchedEpoch())) > 0;
        List<Entry> log = List.copyOf(isBeyondLog ? arriving : entries);
        storeSnapshot(id, snapshot, log);
        Deeds.Written written = did.wrote((Write) disk -> {
            disk.storeSnapshot(id, snapshot, log);
            if (isBeyondLog) {
                disk.truncateToLatestSnapshot();
            }
        });
        if (isBeyondLog) {
            written.snapshot(id.offset(), id.epoch()).log(id.offset() + 1, List.of());
        }
        did.synced();
    }

    private void storeSnapshot(OffsetAndEpoch id, MemoryRecords snapshot, List<Entry> log) {
        if (id.offset() > endOffset().offset()) {
            // A log in memory without records must forget its last epoch, or it takes the snapshot for its own.
            super.truncateTo(endOffset().offset());
        }
        try (RawSnapshotWriter writer = super.createNewSnapshotUnchecked(id).orElseThrow()) {
            writer.append(snapshot);
            writer.freeze();
        }
        entries.clear();
        entries.addAll(log);
    }

    @Override
    public boolean deleteBeforeSnapshot(OffsetAndEpoch id) {
        did.wrote((Write) disk -> disk.restoreStart(id));
        did.synced();
        return super.deleteBeforeSnapshot(id);
    }

    /** After a restart, the high watermark is at the start of the log. */
    private void restoreStart(OffsetAndEpoch id) {
        updateHighWatermark(new LogOffsetMetadata(id.offset()));
        super.deleteBeforeSnapshot(id);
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

    /** The state with which a server restarts. */
    StateFields state() {
        ElectionState stored = election;
        return new StateFields()
                .currentTerm(stored == null ? 0 : stored.epoch())
                .votedFor(stored == null ? null : vote(stored.leaderIdOrSentinel(), stored.optionalVotedKey()))
                .role("Follower")
                .commitIndex(highWatermark().offset());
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
