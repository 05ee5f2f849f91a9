package jraft;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Converts sofa-jraft's messages to the trace format; to null if the spec does not have them, such as a PreVote. */
final class JRaftTraceMessages {
    private JRaftTraceMessages() {}

    static @Nullable MessageFields request(Message message) {
        if (message instanceof RequestVoteRequest m && !m.getPreVote()) {
            return MessageFields.requestVote(
                    m.getTerm(), name(m.getServerId()), name(m.getPeerId()), m.getLastLogIndex(), m.getLastLogTerm());
        } else if (message instanceof AppendEntriesRequest m) {
            return MessageFields.appendEntries(
                    m.getTerm(),
                    name(m.getServerId()),
                    name(m.getPeerId()),
                    m.getPrevLogIndex(),
                    m.getPrevLogTerm(),
                    entries(m),
                    m.getCommittedIndex());
        }
        return null;
    }

    /** Converts a response. It does not contain the acknowledged index, so the request is needed, too. */
    static @Nullable MessageFields response(Message request, Message response, String from, String to) {
        if (response instanceof RequestVoteResponse m && request instanceof RequestVoteRequest r && !r.getPreVote()) {
            return MessageFields.requestVoteResponse(m.getTerm(), from, to, m.getGranted());
        } else if (response instanceof AppendEntriesResponse m && request instanceof AppendEntriesRequest r) {
            long index = m.getSuccess() ? r.getPrevLogIndex() + r.getEntriesCount() : m.getLastLogIndex();
            return MessageFields.appendEntriesResponse(m.getTerm(), from, to, m.getSuccess(), index);
        }
        return null;
    }

    private static List<Entry> entries(AppendEntriesRequest request) {
        List<Entry> entries = new ArrayList<>();
        ByteString data = request.getData();
        int from = 0;
        for (EntryMeta meta : request.getEntriesList()) {
            int to = from + (int) meta.getDataLen();
            boolean isValue = meta.getType() == EntryType.ENTRY_TYPE_DATA;
            entries.add(
                    new Entry(meta.getTerm(), isValue ? data.substring(from, to).toStringUtf8() : Entry.NO_OP));
            from = to;
        }
        return entries;
    }

    private static String name(String peer) {
        return JRaftServer.name(PeerId.parsePeer(peer));
    }
}
