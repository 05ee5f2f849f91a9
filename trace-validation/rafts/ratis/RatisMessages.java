package ratis;

import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** Converts Ratis's messages to the trace format. Ratis counts log indexes from 0, the trace from 1. */
final class RatisMessages {
    private RatisMessages() {}

    static Entry entry(LogEntryProto entry) {
        String value = switch (entry.getLogEntryBodyCase()) {
            case STATEMACHINELOGENTRY ->
                entry.getStateMachineLogEntry().getLogData().toStringUtf8();
            case METADATAENTRY -> "commit " + entry.getMetadataEntry().getCommitIndex();
            default -> "configuration";
        };
        return new Entry(entry.getTerm(), value);
    }

    static String from(RaftRpcRequestProto request) {
        return request.getRequestorId().toStringUtf8();
    }

    static String to(RaftRpcRequestProto request) {
        return request.getReplyId().toStringUtf8();
    }

    static MessageFields vote(RequestVoteRequestProto request) {
        boolean hasLast = request.hasCandidateLastEntry();
        return MessageFields.requestVote(
                request.getCandidateTerm(),
                from(request.getServerRequest()),
                to(request.getServerRequest()),
                hasLast ? request.getCandidateLastEntry().getIndex() + 1 : 0,
                hasLast ? request.getCandidateLastEntry().getTerm() : 0);
    }

    static MessageFields answer(RequestVoteRequestProto request, RequestVoteReplyProto reply) {
        return MessageFields.requestVoteResponse(
                reply.getTerm(),
                to(request.getServerRequest()),
                from(request.getServerRequest()),
                reply.getServerReply().getSuccess());
    }

    /** The index before the entries. A leader omits it if that entry is only in a snapshot that the follower has. */
    static long previous(AppendEntriesRequestProto request) {
        return request.hasPreviousLog()
                ? request.getPreviousLog().getIndex() + 1
                : request.getEntriesCount() > 0 ? request.getEntries(0).getIndex() : 0;
    }

    static MessageFields append(AppendEntriesRequestProto request, long previousTerm) {
        return MessageFields.appendEntries(
                request.getLeaderTerm(),
                from(request.getServerRequest()),
                to(request.getServerRequest()),
                previous(request),
                previousTerm,
                request.getEntriesList().stream().map(RatisMessages::entry).toList(),
                request.getLeaderCommit() + 1);
    }

    /**
     * Converts a reply. On success, it acknowledges the last index of the request, because Ratis's reply to a
     * heartbeat has no such field. To a request of a newer term, Ratis replies with the old term, which the leader
     * ignores.
     */
    static MessageFields answer(AppendEntriesRequestProto request, AppendEntriesReplyProto reply) {
        boolean success = reply.getResult() == AppendResult.SUCCESS;
        return MessageFields.appendEntriesResponse(
                Math.max(reply.getTerm(), request.getLeaderTerm()),
                to(request.getServerRequest()),
                from(request.getServerRequest()),
                success,
                success ? previous(request) + request.getEntriesCount() : Math.max(0, reply.getNextIndex()));
    }

    static MessageFields snapshot(InstallSnapshotRequestProto request) {
        return MessageFields.snapshot(
                request.getLeaderTerm(),
                from(request.getServerRequest()),
                to(request.getServerRequest()),
                request.getSnapshotChunk().getTermIndex().getIndex() + 1,
                request.getSnapshotChunk().getTermIndex().getTerm());
    }

    /** Converts a reply. Only the one to the last chunk acknowledges the snapshot. */
    static MessageFields answer(InstallSnapshotRequestProto request, InstallSnapshotReplyProto reply) {
        boolean isDone = request.getSnapshotChunk().getDone()
                && (reply.getResult() == InstallSnapshotResult.SUCCESS
                        || reply.getResult() == InstallSnapshotResult.ALREADY_INSTALLED);
        return MessageFields.appendEntriesResponse(
                Math.max(reply.getTerm(), request.getLeaderTerm()),
                to(request.getServerRequest()),
                from(request.getServerRequest()),
                isDone,
                isDone ? request.getSnapshotChunk().getTermIndex().getIndex() + 1 : 0);
    }
}
