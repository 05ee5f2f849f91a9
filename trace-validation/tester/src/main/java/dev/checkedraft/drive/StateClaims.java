package dev.checkedraft.drive;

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
 * Compares what the nodes claim of themselves: to lead a term, and to have committed an entry. A claim promises nothing to
 * other nodes, so it needs no quorum. But two that conflict break a rule.
 */
final class StateClaims {
    private final Consumer<RuleViolation> violations;
    private final Map<String, Server> servers = new HashMap<>();
    private final Map<Long, String> leaders = new HashMap<>();

    /** For each index, the entry that was first reported as committed there. */
    private final Map<Integer, Commit> commits = new HashMap<>();

    private record Commit(String node, Position position) {}

    private static final class Server {
        /** As it last reported. */
        boolean leads = false;

        boolean reportsRole = false;

        long commitIndex = 0;

        /** Its committed entries were compared up to here. */
        int compared = 0;

        boolean hasLog = true;

        /** The last term in which it has asked for votes, until it hears from a leader of that term. */
        long candidacy = ReportedMessage.UNKNOWN;

        /** The requests whose entries may be in its memory, although no described write has them. */
        final Set<ReportedMessage> pending = new HashSet<>();

        // Since its last report.
        boolean hasRequested = false;
        boolean hasAnswered = false;
    }

    StateClaims(Consumer<RuleViolation> violations) {
        this.violations = violations;
    }

    Set<Long> termsWithLeaders() {
        return Set.copyOf(leaders.keySet());
    }

    private Server server(DrivenNode node) {
        return servers.computeIfAbsent(node.name, first -> new Server());
    }

    void receives(DrivenNode node, ReportedMessage message) {
        Server server = server(node);
        if (message.isFromLeader()) {
            if (message.hasEntries() && message.term() >= node.reportedTerm()) {
                server.pending.add(message);
            }
            server.candidacy = message.term() == server.candidacy ? ReportedMessage.UNKNOWN : server.candidacy;
        }
    }

    void sends(DrivenNode node, @Nullable ReportedMessage message, @Nullable ReportedMessage handled) {
        Server server = server(node);
        server.hasRequested |= message == null || (!message.isResponse() && message.term() >= node.reportedTerm());
        if (message == null) {
            return;
        } else if (message.isOfElection() && !message.isResponse()) {
            server.candidacy = message.term();
        } else if (message.isFromLeader()) {
            // Where no state shows the role, a message without entries is all that a leader may have to show.
            if (message.term() == server.candidacy && !server.reportsRole) {
                leads(node, message.term());
            }
        } else if (handled != null && handled.isFromLeader() && message.isResponseTo(handled)) {
            // A snapshot may be acknowledged before it is loaded.
            if (message.refuses() || (message.matchIndex() >= handled.lastIndex() && !handled.isSnapshot())) {
                server.pending.remove(handled);
                server.hasAnswered = true;
            }
        }
    }

    void reports(DrivenNode node, ReportedState state) {
        Server server = server(node);
        server.reportsRole = !state.role().isEmpty() && state.currentTerm() != ReportedMessage.UNKNOWN;
        // A leader that has entered a newer term may respond, and step down before it does anything else.
        if (server.reportsRole && state.leads() && (!server.leads || server.hasRequested)) {
            leads(node, state.currentTerm());
        }
        List<Entry> log = node.log();
        int last = (int) Math.max(0, Math.min(state.commitIndex(), log.size()));
        server.compared = Math.min(server.compared, Math.max(0, last - 1));
        server.pending.removeIf(request -> request.lastIndex() <= node.snapshotEnd()
                || RunRules.holds(log, new Position(request.lastTerm(), request.lastIndex())));
        // The log in memory may be ahead of the described writes, unless one of these shows that it is not.
        boolean isLogCurrent =
                (server.hasAnswered && server.pending.isEmpty() && state.commitIndex() > server.commitIndex)
                        || (Position.in(log, last).term() == state.currentTerm()
                                && server.pending.stream().noneMatch(ReportedMessage::isSnapshot));
        if (server.hasLog && isLogCurrent) {
            for (int index = Math.max(server.compared, node.snapshotEnd()) + 1; index <= last; index++) {
                commits(node, index);
            }
            server.compared = last;
        }
        server.leads = state.leads();
        server.commitIndex = state.commitIndex();
        server.hasRequested = false;
        server.hasAnswered = false;
    }

    /** The described writes of a node do not show its log. */
    void forgetLog(DrivenNode node) {
        server(node).hasLog = false;
    }

    void crashed(DrivenNode node) {
        boolean hasLog = server(node).hasLog;
        servers.remove(node.name);
        server(node).hasLog = hasLog;
    }

    private void leads(DrivenNode node, long term) {
        String first = leaders.computeIfAbsent(term, none -> node.name);
        if (!first.equals(node.name)) {
            broken(Rule.LEADER, node.name + " acts as leader of term " + term + ", as " + first + " did");
        }
    }

    private void commits(DrivenNode node, int index) {
        Position own = Position.in(node.log(), index);
        Commit first = commits.computeIfAbsent(index, none -> new Commit(node.name, own));
        if (!first.position.equals(own)) {
            broken(
                    Rule.COMMIT,
                    node.name + " treats " + own + " as committed, but " + first.node + " has committed "
                            + first.position);
        }
    }

    private void broken(Rule rule, String text) {
        violations.accept(new RuleViolation(rule, text, List.of()));
    }
}
