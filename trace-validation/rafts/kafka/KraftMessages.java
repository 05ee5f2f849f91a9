package org.apache.kafka.raft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import java.util.List;
import org.apache.kafka.common.message.BeginQuorumEpochRequestData;
import org.apache.kafka.common.message.BeginQuorumEpochResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchSnapshotResponseData;
import org.apache.kafka.common.message.FetchSnapshotResponseData.PartitionSnapshot;
import org.apache.kafka.common.message.VoteRequestData;
import org.apache.kafka.common.message.VoteResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.Records;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Converts KRaft's messages to the trace format; to null if the spec does not have them, such as a PreVote. */
final class KraftMessages {
    private KraftMessages() {}

    static @Nullable MessageFields request(ApiMessage request, String from, String to) {
        return switch (request) {
            case VoteRequestData data -> {
                VoteRequestData.PartitionData vote =
                        data.topics().get(0).partitions().get(0);
                yield vote.preVote()
                        ? null
                        : MessageFields.requestVote(
                                vote.replicaEpoch(), from, to, vote.lastOffset(), vote.lastOffsetEpoch());
            }
            case BeginQuorumEpochRequestData data -> {
                long term = data.topics().get(0).partitions().get(0).leaderEpoch();
                yield MessageFields.heartbeat(term, from, to, 0);
            }
            case FetchRequestData data -> {
                // If the log ends with an entry of the leader's term, it matches the leader's up to there, and the
                // fetch acknowledges it. Any other fetch acknowledges nothing.
                FetchRequestData.FetchPartition fetch =
                        data.topics().get(0).partitions().get(0);
                long term = fetch.currentLeaderEpoch();
                yield fetch.fetchOffset() == 0 || fetch.lastFetchedEpoch() != term
                        ? null
                        : MessageFields.appendEntriesResponse(term, from, to, true, fetch.fetchOffset());
            }
            default -> null;
        };
    }

    /** @param log the log of the server that responds */
    static @Nullable MessageFields response(
            ApiMessage request, ApiMessage response, KraftDisk log, String from, String to) {
        if (response instanceof VoteResponseData data && !data.topics().isEmpty()) {
            VoteResponseData.PartitionData vote =
                    data.topics().get(0).partitions().get(0);
            return request(request, to, from) == null
                    ? null
                    : MessageFields.requestVoteResponse(vote.leaderEpoch(), from, to, vote.voteGranted());
        } else if (response instanceof BeginQuorumEpochResponseData data
                && !data.topics().isEmpty()) {
            long term = data.topics().get(0).partitions().get(0).leaderEpoch();
            return MessageFields.appendEntriesResponse(term, from, to, false, 0);
        } else if (response instanceof FetchResponseData data
                && !data.responses().isEmpty()) {
            FetchResponseData.PartitionData fetched =
                    data.responses().get(0).partitions().get(0);
            boolean onlyNamesSnapshot = fetched.snapshotId().endOffset() >= 0;
            return fetched.errorCode() != 0 || onlyNamesSnapshot ? null : fetched(request, fetched, log, from, to);
        }
        PartitionSnapshot snapshot = snapshot(response);
        return snapshot == null
                ? null
                : MessageFields.snapshot(
                        snapshot.currentLeader().leaderEpoch(),
                        from,
                        to,
                        snapshot.snapshotId().endOffset(),
                        snapshot.snapshotId().epoch());
    }

    /** The entries that the snapshot in a response stands for; empty if it has none. */
    static List<Entry> snapshotEntries(ApiMessage response, KraftDisk log) {
        PartitionSnapshot snapshot = snapshot(response);
        return List.copyOf(log.entries.subList(
                0, snapshot == null ? 0 : (int) snapshot.snapshotId().endOffset()));
    }

    /** The snapshot in a response, which is small enough for one chunk; null if it has none. */
    private static @Nullable PartitionSnapshot snapshot(ApiMessage response) {
        if (response instanceof FetchSnapshotResponseData data && !data.topics().isEmpty()) {
            PartitionSnapshot snapshot = data.topics().get(0).partitions().get(0);
            return snapshot.errorCode() == 0 ? snapshot : null;
        }
        return null;
    }

    private static MessageFields fetched(
            ApiMessage request, FetchResponseData.PartitionData fetched, KraftDisk log, String from, String to) {
        long term = fetched.currentLeader().leaderEpoch();
        if (fetched.divergingEpoch().epoch() >= 0) {
            // The response contains the index up to which the logs may agree. The next entry is the first conflict.
            int end =
                    (int) Math.min(log.entries.size(), fetched.divergingEpoch().endOffset() + 1);
            return MessageFields.appendEntries(term, from, to, 0, 0, List.copyOf(log.entries.subList(0, end)), 0);
        }
        long offset =
                ((FetchRequestData) request).topics().get(0).partitions().get(0).fetchOffset();
        return MessageFields.appendEntries(
                term,
                from,
                to,
                offset,
                log.termAt(offset),
                KraftDisk.read((Records) fetched.records()),
                Math.max(0, fetched.highWatermark()));
    }
}
