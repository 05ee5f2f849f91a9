package dev.checkedraft.cluster.server;

import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.replica.NodeStatus;
import dev.checkedraft.host.table.Operation;
import dev.checkedraft.host.table.Operation.OpenSession;
import dev.checkedraft.host.table.Operation.Write;
import dev.checkedraft.host.table.Proposal;
import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Status;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The JSON of {@code /status}. */
final class StatusFields {
    private StatusFields() {}

    /** The server's role as the spec names it. A node that is rejoining after disk loss counts as a follower. */
    static String role(Status status) {
        return switch (status.role()) {
            case LEADER -> "Leader";
            case CANDIDATE -> "Candidate";
            case FOLLOWER, REJOINING -> "Follower";
        };
    }

    static Map<String, Object> of(NodeStatus node, List<Member> nodes) {
        Status server = node.server();
        Set<String> next = server.isJoint() ? server.nextVoters() : null;
        List<String> voters = List.copyOf(server.voters());
        Map<String, Long> matchIndex = new TreeMap<>();
        nodes.stream()
                .map(Member::id)
                .filter(peer -> !peer.equals(server.id()))
                .forEach(peer -> matchIndex.put(peer, server.matchIndexes().getOrDefault(peer, 0L)));
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("id", server.id());
        fields.put("role", role(server));
        fields.put("currentTerm", server.term());
        fields.put("votedFor", Objects.requireNonNullElse(node.votedFor(), ""));
        fields.put("leader", Objects.requireNonNullElse(server.leader(), ""));
        fields.put("voters", new Voters(next == null ? List.of(voters) : List.of(voters, List.copyOf(next))).sets());
        fields.put("commitIndex", server.commitIndex());
        fields.put("lastIndex", server.lastIndex());
        fields.put("applied", node.applied());
        fields.put("keys", node.rows());
        fields.put("sessions", node.sessions());
        fields.put("digest", Long.toHexString(node.digest()));
        fields.put("matchIndex", matchIndex);
        fields.put("log", node.lastEntries().stream().map(StatusFields::of).toList());
        return fields;
    }

    private static Map<String, Object> of(LogEntry entry) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("index", entry.index());
        fields.put("term", entry.term());
        Voters voters = entry.voters();
        if (voters != null) {
            fields.put("voters", voters.sets());
        } else {
            fields.put("value", value(new String(entry.bytes(), StandardCharsets.UTF_8)));
        }
        return fields;
    }

    /** The command in an entry. The host's own entries change no key, so they are shown as no-ops. */
    private static String value(String entry) {
        Operation operation = Proposal.parse(entry).operation();
        if (operation instanceof Write write) {
            return write.command();
        }
        return operation instanceof OpenSession ? KvWrite.openSession().encoded() : "";
    }
}
