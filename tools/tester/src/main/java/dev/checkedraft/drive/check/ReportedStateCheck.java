package dev.checkedraft.drive.check;

import dev.checkedraft.core.Entry;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.safety.rules.RuleViolation;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.ReportedState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Checks the nodes' self-reported roles and commit indexes for conflicts: two leaders in one term, or different entries
 * committed at one index. It checks no quorums, because no other node relies on these reports.
 */
public final class ReportedStateCheck {
    private final Consumer<RuleViolation> violations;
    private final Map<String, Server> servers = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();

    /** For each index, the entry that was first reported as committed there. */
    private final Map<Integer, Commit> commits = new HashMap<>();

    private record Commit(String node, Position position) {}

    private static final class Server {
        // From the server's last reported state.
        boolean leads = false;
        boolean reportsRole = false;
        long commitIndex = 0;

        /** The server's committed entries up to this index have been compared with those of the other servers. */
        int checkedUpTo = 0;

        boolean isLogReliable = true;

        /** The term of the server's last campaign; reset to unknown once it hears from a leader of that term. */
        long campaignTerm = ReportedMessage.UNKNOWN;

        /** Received AppendEntries whose entries may be in memory but not yet in a reported write. */
        final Set<ReportedMessage> unwrittenRequests = new HashSet<>();

        // Since the server's last reported state: whether it may have sent a request, and whether it has answered a
        // leader.
        boolean hasRequested = false;
        boolean hasAnswered = false;
    }

    public ReportedStateCheck(Consumer<RuleViolation> violations) {
        this.violations = violations;
    }

    public Set<Long> termsWithLeaders() {
        return Set.copyOf(leaders.keySet());
    }

    private Server server(NodeView node) {
        return servers.computeIfAbsent(node.name(), first -> new Server());
    }

    public void onReceive(NodeView node, ReportedMessage message) {
        Server server = server(node);
        if (message.isFromLeader()) {
            if (message.hasEntries() && message.term() >= node.reportedTerm()) {
                server.unwrittenRequests.add(message);
            }
            server.campaignTerm = message.term() == server.campaignTerm ? ReportedMessage.UNKNOWN : server.campaignTerm;
        }
    }

    public void onSend(NodeView node, @Nullable ReportedMessage message, @Nullable ReportedMessage handled) {
        Server server = server(node);
        server.hasRequested |= message == null || (!message.isResponse() && message.term() >= node.reportedTerm());
        if (message == null) {
            return;
        } else if (message.isOfElection() && !message.isResponse()) {
            server.campaignTerm = message.term();
        } else if (message.isFromLeader()) {
            // If roles are not reported, an empty heartbeat may be the only evidence of leadership.
            if (message.term() == server.campaignTerm && !server.reportsRole) {
                checkLeader(node, message.term());
            }
        } else if (handled != null && handled.isFromLeader() && message.isResponseTo(handled)) {
            // A snapshot may be acknowledged before it is loaded.
            if (message.refuses() || (message.matchIndex() >= handled.lastIndex() && !handled.isSnapshot())) {
                server.unwrittenRequests.remove(handled);
                server.hasAnswered = true;
            }
        }
    }

    public void onState(NodeView node, ReportedState state) {
        Server server = server(node);
        server.reportsRole = !state.role().isEmpty() && state.currentTerm() != ReportedMessage.UNKNOWN;
        // A deposed leader may briefly report its old role with the new term, so ignore it until it sends a request.
        if (server.reportsRole && state.leads() && (!server.leads || server.hasRequested)) {
            checkLeader(node, state.currentTerm());
        }
        List<Entry> log = node.log();
        int lastCommitted = Math.clamp(state.commitIndex(), 0, log.size());
        // Compare the last committed entry again, in case the log has changed.
        server.checkedUpTo = Math.min(server.checkedUpTo, Math.max(0, lastCommitted - 1));
        server.unwrittenRequests.removeIf(request -> request.lastIndex() <= node.snapshotEnd()
                || RunRules.holds(log, new Position(request.lastTerm(), request.lastIndex())));
        // The commit index may refer to an in-memory log that is ahead of the reported writes. Compare entries only in
        // the two cases below, where the reported log must be current.
        boolean commitsAfterAllWrites =
                server.hasAnswered && server.unwrittenRequests.isEmpty() && state.commitIndex() > server.commitIndex;
        boolean commitsCurrentTerm = Position.in(log, lastCommitted).term() == state.currentTerm()
                && server.unwrittenRequests.stream().noneMatch(ReportedMessage::isSnapshot);
        if (server.isLogReliable && (commitsAfterAllWrites || commitsCurrentTerm)) {
            for (int index = Math.max(server.checkedUpTo, node.snapshotEnd()) + 1; index <= lastCommitted; index++) {
                checkCommit(node, index);
            }
            server.checkedUpTo = lastCommitted;
        }
        server.leads = state.leads();
        server.commitIndex = state.commitIndex();
        server.hasRequested = false;
        server.hasAnswered = false;
    }

    /** Stops using a node's log, because its reported writes are inconsistent. */
    public void forgetLog(NodeView node) {
        server(node).isLogReliable = false;
    }

    public void onCrash(NodeView node) {
        boolean isLogReliable = server(node).isLogReliable;
        servers.remove(node.name());
        server(node).isLogReliable = isLogReliable;
    }

    private void checkLeader(NodeView node, long term) {
        String first = leaders.computeIfAbsent(term, none -> node.name());
        if (!first.equals(node.name())) {
            violated(Rule.LEADER, node, "acts as leader of term " + term + ", as " + first + " did");
        }
    }

    private void checkCommit(NodeView node, int index) {
        Position own = Position.in(node.log(), index);
        Commit first = commits.computeIfAbsent(index, none -> new Commit(node.name(), own));
        if (!first.position.equals(own)) {
            violated(
                    Rule.COMMIT,
                    node,
                    "treats " + own + " as committed, but " + first.node + " has committed " + first.position);
        }
    }

    private void violated(Rule rule, NodeView node, String what) {
        violations.accept(new RuleViolation(rule, node.name(), node.name() + " " + what, List.of()));
    }
}
