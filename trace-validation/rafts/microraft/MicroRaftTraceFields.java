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
        return switch (message) {
            case VoteRequest m -> MessageFields.requestVote(term, from, to, m.getLastLogIndex(), m.getLastLogTerm());
            case VoteResponse m -> MessageFields.requestVoteResponse(term, from, to, m.isGranted());
            case AppendEntriesRequest m -> {
                long prev = m.getPreviousLogIndex();
                yield MessageFields.appendEntries(
                        term, from, to, prev, m.getPreviousLogTerm(), entries(m.getLogEntries()), m.getCommitIndex());
            }
            case AppendEntriesSuccessResponse m ->
                MessageFields.appendEntriesResponse(term, from, to, true, m.getLastLogIndex());
            case AppendEntriesFailureResponse m -> {
                // After a refused snapshot, the expected index is 0.
                long before = Math.max(0, m.getExpectedNextIndex() - 1);
                yield MessageFields.appendEntriesResponse(term, from, to, false, before);
            }
            case InstallSnapshotRequest m ->
                MessageFields.snapshot(term, from, to, m.getSnapshotIndex(), m.getSnapshotTerm());
            // This response requests the next part of the snapshot, and acknowledges nothing.
            case InstallSnapshotResponse _ -> MessageFields.appendEntriesResponse(term, from, to, false, 0);
            default -> null;
        };
    }
}
