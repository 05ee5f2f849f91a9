package microraft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.LogEntry;
import io.microraft.model.message.AppendEntriesFailureResponse;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.AppendEntriesSuccessResponse;
import io.microraft.model.message.InstallSnapshotRequest;
import io.microraft.model.message.InstallSnapshotResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.microraft.model.message.VoteResponse;
import java.util.Collection;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Converts MicroRaft's entries and messages to the trace format. */
final class MicroRaftTraceFields {
    private MicroRaftTraceFields() {}

    record Endpoint(String id) implements RaftEndpoint {
        @Override
        public Object getId() {
            return id;
        }
    }

    static String name(RaftEndpoint endpoint) {
        return String.valueOf(endpoint.getId());
    }

    static Voters voters(Collection<RaftEndpoint> endpoints) {
        return Voters.of(endpoints.stream().map(MicroRaftTraceFields::name).toList());
    }

    static List<Entry> entries(List<LogEntry> entries) {
        return entries.stream().map(MicroRaftTraceFields::entry).toList();
    }

    private static Entry entry(LogEntry entry) {
        if (entry.getOperation() instanceof UpdateRaftGroupMembersOp change) {
            return change.getMode() == MembershipChangeMode.ADD_LEARNER
                    ? new Entry(entry.getTerm(), Entry.NO_OP)
                    : Entry.of(entry.getTerm(), voters(change.getVotingMembers()));
        }
        return new Entry(entry.getTerm(), String.valueOf(entry.getOperation()));
    }

    /** Converts a message; returns null for one that the spec does not have, such as a PreVote. */
    static @Nullable MessageFields message(RaftMessage message, RaftEndpoint receiver) {
        String from = name(message.getSender());
        String to = name(receiver);
        long term = message.getTerm();
        if (message instanceof VoteRequest m) {
            return MessageFields.requestVote(term, from, to, m.getLastLogIndex(), m.getLastLogTerm());
        } else if (message instanceof VoteResponse m) {
            return MessageFields.requestVoteResponse(term, from, to, m.isGranted());
        } else if (message instanceof AppendEntriesRequest m) {
            long prev = m.getPreviousLogIndex();
            return MessageFields.appendEntries(
                    term, from, to, prev, m.getPreviousLogTerm(), entries(m.getLogEntries()), m.getCommitIndex());
        } else if (message instanceof AppendEntriesSuccessResponse m) {
            return MessageFields.appendEntriesResponse(term, from, to, true, m.getLastLogIndex());
        } else if (message instanceof AppendEntriesFailureResponse m) {
            // After a refused snapshot, the expected index is 0.
            long before = Math.max(0, m.getExpectedNextIndex() - 1);
            return MessageFields.appendEntriesResponse(term, from, to, false, before);
        } else if (message instanceof InstallSnapshotRequest m) {
            return MessageFields.snapshot(term, from, to, m.getSnapshotIndex(), m.getSnapshotTerm());
        } else if (message instanceof InstallSnapshotResponse) {
            // It requests the next part of the snapshot, and acknowledges nothing.
            return MessageFields.appendEntriesResponse(term, from, to, false, 0);
        }
        return null;
    }
}
