package dev.checkedraft.drive;

import static dev.checkedraft.drive.ReportedFields.number;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Messages;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.Position;
import dev.checkedraft.safety.rules.RuleMonitor;
import dev.checkedraft.safety.rules.RuleViolation;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.Quorums;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Judges a run by what its nodes send and apply, without dividing that into steps: finds broken rules and losses of data.
 *
 * <p>A field that the receiver ignores promises nothing, and some Rafts fill such fields carelessly. So the {@link
 * RuleMonitor} only gets a promise if the message, the request that it answers and the sender's log agree on it.
 */
public final class RunMonitor {
    /** The name of a finding in which the answer to a read misses an applied value. */
    public static final String STALE_READ = "StaleRead";

    private final SpecChecker checker;
    private List<DrivenNode> nodes = List.of();
    public final StateMachineCheck machines;
    /** Null before all nodes have started, and after a violation. */
    private @Nullable RuleMonitor rules = null;

    private record Follower(int node, long term) {}

    /** The highest index that any AppendEntries of a term has brought to a node. */
    private final Map<Follower, Long> received = new HashMap<>();

    /** The terms of the messages that have arrived, by sender and receiver. Only for nodes that report no state. */
    private final Map<List<Object>, Set<Long>> termsHeard = new HashMap<>();

    RunMonitor(int nodes, boolean hasSnapshots, SpecChecker checker) {
        this.checker = checker;
        this.machines = new StateMachineCheck(nodes, hasSnapshots);
    }

    /** @param quorums null if the voters change */
    void start(List<DrivenNode> all, @Nullable Quorums quorums) {
        nodes = all;
        rules = new RuleMonitor(quorums);
        check(monitor -> nodes.forEach(node -> monitor.startWith(node.log())));
    }

    private void check(Consumer<RuleMonitor> promise) {
        RuleMonitor monitor = rules;
        try {
            if (monitor != null) {
                promise.accept(monitor);
            }
        } catch (RuleViolation e) {
            rules = null;
            found(
                    Failure.Kind.UNSAFE,
                    Grade.UNSAFE,
                    e.rule().label(),
                    String.valueOf(e.getMessage()),
                    "rule: " + e.rule().statement());
        }
    }

    private void found(Failure.Kind kind, Grade grade, String name, String text, String... details) {
        checker.findings().add(new Failure(kind, grade, checker.step(), null, name, text, List.of(details)));
    }

    /** A node has described a write that does not fit its log. */
    public void forgetLogs() {
        check(RuleMonitor::forgetLogs);
    }

    // Messages --------------------------------------------------------------------------------------------------------

    /** A message arrives at a node. */
    void receives(int node, Map<String, Object> fields) {
        Map<String, Object> message = asAppendEntries(fields);
        if (!checker.hasStates() && !message.isEmpty()) {
            termsHeard
                    .computeIfAbsent(
                            List.of(String.valueOf(message.get("from")), NodeIds.name(node)), first -> new HashSet<>())
                    .add(number(message, "term"));
        }
        if (isAppendEntries(message)) {
            received.merge(new Follower(node, number(message, "term")), ReportedFields.lastIndex(message), Math::max);
        }
    }

    /** An InstallSnapshot of a port as the AppendEntries that describes a snapshot; any other message as it is. */
    private static Map<String, Object> asAppendEntries(Map<String, Object> message) {
        Snapshot snapshot = Messages.snapshot(message);
        return snapshot == null
                ? message
                : MessageFields.snapshot(
                                number(message, "term"),
                                String.valueOf(message.get("from")),
                                String.valueOf(message.get("to")),
                                snapshot.index(),
                                snapshot.term())
                        .map();
    }

    private static boolean isAppendEntries(Map<String, Object> message) {
        return "AppendEntries".equals(message.get("type"));
    }

    /**
     * A node sends a message.
     *
     * @param fields its fields; empty if the spec has no such message
     * @param handled the fields of the message that the node is handling; empty if there is none
     */
    public void sends(DrivenNode node, String to, Map<String, Object> fields, Map<String, Object> handled) {
        Map<String, Object> message = asAppendEntries(fields);
        Map<String, Object> request = to.equals(handled.get("from")) ? asAppendEntries(handled) : Map.of();
        check(monitor -> {
            switch (String.valueOf(message.get("type"))) {
                case "RequestVote" -> asks(monitor, node, message);
                case "RequestVoteResponse" -> answersCandidate(monitor, node, to, message, request);
                case "AppendEntries", "Heartbeat" -> replicates(monitor, node, message);
                case "AppendEntriesResponse" -> answersLeader(monitor, node, to, message, request);
                default -> {
                    // A message of the Raft's own may say anything that is true.
                    long term = node.currentTerm();
                    if (!checker.hasStates()) {
                        // Without a state, nothing tells which request this answers.
                        for (long heard : termsHeard.getOrDefault(List.of(to, node.name), Set.of())) {
                            monitor.mayVote(node.name, heard, to);
                            monitor.mayAcknowledge(node.name, heard, Long.MAX_VALUE);
                        }
                    }
                    if (reportsLead(node, term) && monitor.isElected(node.name, term)) {
                        lead(monitor, node, term);
                    }
                    monitor.mayAcknowledge(node.name, term, lastIndexOfTerm(node, term));
                    if (node.mayHaveVotedFor(to)) {
                        monitor.mayVote(node.name, term, to);
                    }
                }
            }
        });
    }

    private static void asks(RuleMonitor monitor, DrivenNode node, Map<String, Object> request) {
        Position last = new Position(number(request, "lastLogTerm"), number(request, "lastLogIndex"));
        if (!last.equals(Position.in(node.log(), node.log().size()))) {
            monitor.forgetLogs();
        }
        monitor.learn(node.log());
        monitor.ask(node.name, number(request, "term"), last);
    }

    private static void answersCandidate(
            RuleMonitor monitor,
            DrivenNode node,
            String to,
            Map<String, Object> response,
            Map<String, Object> request) {
        if (!Boolean.TRUE.equals(response.get("voteGranted"))) {
            return;
        }
        long term = number(response, "term");
        long requestTerm = "RequestVote".equals(request.get("type")) ? number(request, "term") : term;
        if (term == requestTerm && term > 0) {
            monitor.vote(node.name, term, to);
        } else {
            // The candidate may go by the term of the response, or by that of its request.
            monitor.mayVote(node.name, term, to);
            monitor.mayVote(node.name, requestTerm, to);
        }
    }

    private void replicates(RuleMonitor monitor, DrivenNode node, Map<String, Object> request) {
        long term = number(request, "term");
        long last = ReportedFields.lastIndex(request);
        boolean hasEntries = last > number(request, "prevLogIndex");
        if (!hasEntries && !reportsLead(node, term) && !monitor.isElected(node.name, term)) {
            return;
        }
        lead(monitor, node, term);
        // The receiver may ignore a commit index beyond the entries that the message covers.
        long commit = Math.min(number(request, "leaderCommit"), last);
        if (commit > node.log().size() && !checker.hasStates()) {
            monitor.forgetLogs(); // its writes have no descriptions
        } else if (commit > 0) {
            Position position = monitor.positionAt(term, commit);
            monitor.commit(node.name, position, !isOldAndOnAll(position, term));
            monitor.announce(term, position);
        }
    }

    private boolean reportsLead(DrivenNode node, long term) {
        return checker.hasStates() && node.leads() && node.currentTerm() == term;
    }

    private static void lead(RuleMonitor monitor, DrivenNode node, long term) {
        if (!monitor.leads(node.name, term) && !monitor.hasAsked(node.name, term)) {
            monitor.learn(node.log());
        }
        monitor.lead(node.name, term);
    }

    private void answersLeader(
            RuleMonitor monitor,
            DrivenNode node,
            String to,
            Map<String, Object> response,
            Map<String, Object> request) {
        long term = number(response, "term");
        boolean isKnownRequest = isAppendEntries(request) || "Heartbeat".equals(request.get("type"));
        long requestTerm = isKnownRequest ? number(request, "term") : term;
        long match = Boolean.TRUE.equals(response.get("success")) ? number(response, "matchIndex") : 0;
        for (long meant : new long[] {term, requestTerm}) {
            // The leader may also conclude from its request, or from a refusal, what the node holds.
            long claimed = Math.min(match, received.getOrDefault(new Follower(node.number, meant), 0L));
            monitor.mayAcknowledge(node.name, meant, Math.max(claimed, lastIndexOfTerm(node, meant)));
        }
        if (match > 0 && term == requestTerm && monitor.leads(to, term)) {
            long covered = isKnownRequest ? ReportedFields.lastIndex(request) : lastIndexOfTerm(node, term);
            accepts(monitor, node, request, Math.min(match, covered));
            monitor.acknowledge(node.name, term, Math.min(match, covered));
        }
    }

    /** Checks the entries of a request that a follower has accepted, up to an index. */
    private static void accepts(RuleMonitor monitor, DrivenNode node, Map<String, Object> request, long upTo) {
        long term = number(request, "term");
        long index = number(request, "prevLogIndex");
        if (request.get("entries") instanceof LogSize snapshot) {
            monitor.send(term, new Position(snapshot.lastTerm(), snapshot.length()), Entry.NO_OP);
        } else if (request.get("entries") instanceof List<?> entries) {
            for (Object element : entries) {
                if (element instanceof Entry entry && index < upTo) {
                    monitor.send(term, new Position(entry.term(), ++index), entry.value());
                    if (lacks(node.log(), index, entry)) {
                        monitor.forgetLogs(); // either the follower is wrong, or the description of its log is
                    }
                }
            }
        }
    }

    /** Whether a log certainly lacks an entry. One that is only known from a snapshot looks like a no-op. */
    private static boolean lacks(List<Entry> log, long index, Entry entry) {
        return index > log.size()
                || (!log.get((int) index - 1).isNoOp()
                        && log.get((int) index - 1).term() != entry.term());
    }

    /** The index of the last entry of a term in a node's log; 0 if it has none. */
    private static long lastIndexOfTerm(DrivenNode node, long term) {
        List<Entry> log = node.log();
        int index = log.size();
        while (index > 0 && log.get(index - 1).term() != term) {
            index--;
        }
        return index;
    }

    private static boolean holds(List<Entry> log, Position position) {
        return position.index() <= log.size()
                && Position.in(log, (int) position.index()).equals(position);
    }

    private boolean isOldAndOnAll(Position position, long currentTerm) {
        return position.term() < currentTerm && nodes.stream().allMatch(node -> holds(node.log(), position));
    }

    /**
     * A node has crashed.
     *
     * @param before its log before the crash
     * @param snapshotEnd up to this index, its log is only known from a snapshot now
     */
    public void crashed(DrivenNode node, List<Entry> before, long snapshotEnd) {
        check(monitor -> monitor.crash(
                node.name,
                position -> position.index() > snapshotEnd && holds(before, position) && !holds(node.log(), position)));
    }

    // What clients see ------------------------------------------------------------------------------------------------

    /**
     * A node applies a value.
     *
     * @return what is wrong with that, if it is less than a loss of data; otherwise null
     */
    public @Nullable String applies(DrivenNode node, long index, String value) {

        List<Entry> log = node.log();
        // A node may apply an entry before it writes it, so its log only shows the term if it has the value. No-ops
        // look alike.
        Entry own = index <= log.size() ? log.get((int) index - 1) : null;
        if (own != null && own.value().equals(value) && (!own.isNoOp() || reportsLead(node, own.term()))) {
            check(monitor -> commits(monitor, node, Position.in(log, (int) index)));
        }
        StateMachineCheck.Fault fault = machines.applies(node.number, index, value, node.commitIndex());
        String loss = fault == null ? null : fault.loss();
        if (fault == null || loss == null) {
            return fault == null ? null : fault.text();
        }
        found(Failure.Kind.APPLIED, Grade.LOSES_DATA, loss, node.name + " " + fault.text());
        return null;
    }

    private void commits(RuleMonitor monitor, DrivenNode node, Position position) {
        if (nodes.size() == 1) {
            lead(monitor, node, position.term()); // it sends no message that would show this
        }
        monitor.commit(
                node.name,
                position,
                !isOldAndOnAll(position, checker.hasStates() ? node.currentTerm() : Long.MAX_VALUE));
    }

    /** A node answers a read from a state that has at most the entries that it has applied, or those up to an index. */
    public void answers(DrivenNode node, String read, long index) {
        String missed = machines.missedBy(read, node.number, index);
        if (missed != null) {
            found(Failure.Kind.APPLIED, Grade.LOSES_DATA, STALE_READ, node.name + " answered a read without " + missed);
        }
    }
}
