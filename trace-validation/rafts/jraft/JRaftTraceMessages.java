package jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.Message;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Converts sofa-jraft's entries and messages to the trace format; to null if the spec does not have them, such as a
 * PreVote.
 */
final class JRaftTraceMessages {
    private JRaftTraceMessages() {}

    /** @param disk the sender's, which has the voters before the entries of the message */
    static @Nullable MessageFields request(Message message, JRaftDisk disk) {
        return switch (message) {
            case RequestVoteRequest m
            when !m.getPreVote() ->
                MessageFields.requestVote(
                        m.getTerm(),
                        name(m.getServerId()),
                        name(m.getPeerId()),
                        m.getLastLogIndex(),
                        m.getLastLogTerm());
            case AppendEntriesRequest m ->
                MessageFields.appendEntries(
                        m.getTerm(),
                        name(m.getServerId()),
                        name(m.getPeerId()),
                        m.getPrevLogIndex(),
                        m.getPrevLogTerm(),
                        entries(logEntries(m), disk.votersAt(m.getPrevLogIndex())),
                        m.getCommittedIndex());
            case InstallSnapshotRequest m ->
                MessageFields.snapshot(
                        m.getTerm(),
                        name(m.getServerId()),
                        name(m.getPeerId()),
                        m.getMeta().getLastIncludedIndex(),
                        m.getMeta().getLastIncludedTerm());
            default -> null;
        };
    }

    /** Converts a response. It does not contain the acknowledged index, so the request is needed, too. */
    static @Nullable MessageFields response(Message request, Message response, String from, String to) {
        if (response instanceof RequestVoteResponse m && request instanceof RequestVoteRequest r && !r.getPreVote()) {
            return MessageFields.requestVoteResponse(m.getTerm(), from, to, m.getGranted());
        } else if (response instanceof AppendEntriesResponse m && request instanceof AppendEntriesRequest r) {
            long index = m.getSuccess() ? r.getPrevLogIndex() + r.getEntriesCount() : m.getLastLogIndex();
            return MessageFields.appendEntriesResponse(m.getTerm(), from, to, m.getSuccess(), index);
        } else if (response instanceof InstallSnapshotResponse m && request instanceof InstallSnapshotRequest r) {
            long index = m.getSuccess() ? r.getMeta().getLastIncludedIndex() : 0;
            return MessageFields.appendEntriesResponse(m.getTerm(), from, to, m.getSuccess(), index);
        }
        return null;
    }

    /**
     * Converts entries. A configuration that keeps the voters counts as a no-op: a new leader appends one, and so does
     * a change of learners.
     */
    static List<Entry> entries(List<LogEntry> entries, Voters before) {
        List<Entry> converted = new ArrayList<>();
        Voters current = before;
        for (LogEntry entry : entries) {
            long term = entry.getId().getTerm();
            if (entry.getType() == EntryType.ENTRY_TYPE_DATA) {
                converted.add(new Entry(term, text(entry.getData())));
            } else {
                Voters next = JRaftMembers.voters(
                        entry.getPeers(), Objects.requireNonNullElse(entry.getOldPeers(), List.of()));
                converted.add(next.equals(current) ? Entry.noOp(term) : Entry.of(term, next));
                current = next;
            }
        }
        return converted;
    }

    static String text(ByteBuffer value) {
        return StandardCharsets.UTF_8.decode(value.slice()).toString();
    }

    private static List<LogEntry> logEntries(AppendEntriesRequest request) {
        List<LogEntry> entries = new ArrayList<>();
        int from = 0;
        for (EntryMeta meta : request.getEntriesList()) {
            int to = from + (int) meta.getDataLen();
            LogEntry entry = new LogEntry(meta.getType());
            entry.getId().setTerm(meta.getTerm());
            entry.setData(request.getData().substring(from, to).asReadOnlyByteBuffer());
            entry.setPeers(JRaftMembers.peers(meta.getPeersList()));
            entry.setOldPeers(JRaftMembers.peers(meta.getOldPeersList()));
            entries.add(entry);
            from = to;
        }
        return entries;
    }

    private static String name(String peer) {
        return JRaftServer.name(PeerId.parsePeer(peer));
    }
}
