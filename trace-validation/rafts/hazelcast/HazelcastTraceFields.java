package hazelcast;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.hazelcast.cp.internal.raft.impl.RaftEndpoint;
import com.hazelcast.cp.internal.raft.impl.command.UpdateRaftGroupMembersCmd;
import com.hazelcast.cp.internal.raft.impl.dto.AppendFailureResponse;
import com.hazelcast.cp.internal.raft.impl.dto.AppendRequest;
import com.hazelcast.cp.internal.raft.impl.dto.AppendSuccessResponse;
import com.hazelcast.cp.internal.raft.impl.dto.InstallSnapshot;
import com.hazelcast.cp.internal.raft.impl.dto.VoteRequest;
import com.hazelcast.cp.internal.raft.impl.dto.VoteResponse;
import com.hazelcast.cp.internal.raft.impl.log.LogEntry;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;
import dev.checkedraft.emit.MessageFields;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Converts Hazelcast's entries and messages to the trace format. */
final class HazelcastTraceFields {
    /** A member of the group. */
    record Member(String name) implements RaftEndpoint {
        @Override
        public UUID getUuid() {
            return UUID.nameUUIDFromBytes(name.getBytes(UTF_8));
        }
    }

    private HazelcastTraceFields() {}

    static @Nullable String name(@Nullable RaftEndpoint member) {
        return member == null ? null : ((Member) member).name;
    }

    static Voters voters(Collection<RaftEndpoint> members) {
        return Voters.of(members.stream().map(HazelcastTraceFields::name).toList());
    }

    static Entry entry(LogEntry entry) {
        if (entry.operation() instanceof UpdateRaftGroupMembersCmd change) {
            return Entry.of(entry.term(), voters(change.getMembers()));
        }
        return new Entry(entry.term(), String.valueOf(entry.operation()));
    }

    /** Converts a message; returns null for one that the spec does not have, such as a PreVote. */
    static @Nullable MessageFields fields(Object message, RaftEndpoint receiver) {
        String to = name(receiver);
        return switch (message) {
            case VoteRequest m ->
                MessageFields.requestVote(m.term(), name(m.candidate()), to, m.lastLogIndex(), m.lastLogTerm());
            case VoteResponse m -> MessageFields.requestVoteResponse(m.term(), name(m.voter()), to, m.granted());
            case AppendRequest m -> {
                List<Entry> entries = Arrays.stream(m.entries())
                        .map(HazelcastTraceFields::entry)
                        .toList();
                yield MessageFields.appendEntries(
                        m.term(),
                        name(m.leader()),
                        to,
                        m.prevLogIndex(),
                        m.prevLogTerm(),
                        entries,
                        m.leaderCommitIndex());
            }
            case InstallSnapshot m ->
                MessageFields.snapshot(
                        m.term(),
                        name(m.leader()),
                        to,
                        m.snapshot().index(),
                        m.snapshot().term());
            case AppendSuccessResponse m ->
                MessageFields.appendEntriesResponse(m.term(), name(m.follower()), to, true, m.lastLogIndex());
            case AppendFailureResponse m ->
                MessageFields.appendEntriesResponse(m.term(), name(m.follower()), to, false, m.expectedNextIndex() - 1);
            default -> null;
        };
    }
}
