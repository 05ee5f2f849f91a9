package dev.checkedraft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Servers s1, s2, and so on, driven by hand, with the messages in flight between them. The safety properties of figure
 * 3 are checked after each step.
 */
final class TestCluster {
    private final Map<String, TestNode> nodes = new TreeMap<>();
    private final List<Message> inFlight = new ArrayList<>();
    private final Set<String> reachable = new HashSet<>();

    /**
     * For the checks: the leader of each term, and all committed entries with the term in which they were committed.
     */
    private final Map<Long, String> leaders = new HashMap<>();

    private final List<Committed> committed = new ArrayList<>();

    private record Committed(Entry entry, long term) {}

    private TestCluster(List<TestNode> servers) {
        for (TestNode node : servers) {
            nodes.put(node.id(), node);
        }
        reachable.addAll(nodes.keySet());
    }

    /** Servers that have never run. */
    static TestCluster of(int size) {
        return of(size, UnaryOperator.identity());
    }

    static TestCluster of(int size, UnaryOperator<Config> configured) {
        List<String> servers = TestNode.servers(size);
        return new TestCluster(servers.stream()
                .map(id -> TestNode.fresh(configured.apply(Config.of(id, servers, 1))))
                .toList());
    }

    /** Servers of the same term with these logs, without votes or known commits. */
    static TestCluster withLogs(long term, List<List<Entry>> logs) {
        List<String> servers = TestNode.servers(logs.size());
        List<TestNode> nodes = new ArrayList<>();
        for (int k = 0; k < logs.size(); k++) {
            nodes.add(TestNode.restarted(Config.of(servers.get(k), servers, 1), term, null, logs.get(k)));
        }
        return new TestCluster(nodes);
    }

    TestNode node(String id) {
        TestNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException(id);
        }
        return node;
    }

    // Steps.

    TestCluster timesOut(String id) {
        return stepped(node(id).timesOut());
    }

    TestCluster proposes(String id, String... values) {
        for (String value : values) {
            stepped(node(id).proposes(value));
        }
        return this;
    }

    TestCluster changesVoters(String id, String... target) {
        return stepped(node(id).changesVoters(target));
    }

    TestCluster sendsHeartbeats(String id) {
        return stepped(node(id).sendsHeartbeats());
    }

    /** Crashes and restarts a server. Its messages stay in flight. */
    TestCluster restarts(String id) {
        node(id).restarts();
        check();
        return this;
    }

    /** Every clock ticks once, and all messages arrive. */
    TestCluster tick() {
        for (TestNode node : nodes.values()) {
            stepped(node.ticks(1));
        }
        return settle();
    }

    /** From now on, only these servers can communicate. */
    TestCluster onlyReachable(String... ids) {
        reachable.clear();
        reachable.addAll(List.of(ids));
        return this;
    }

    TestCluster allReachable() {
        reachable.addAll(nodes.keySet());
        return this;
    }

    /** The messages in flight from one server to another arrive, in the order in which they were sent. */
    TestCluster deliver(String from, String to) {
        return deliver(message -> message.from().equals(from) && message.to().equals(to));
    }

    /** Delivers all messages in flight, but not those that are sent in response. */
    TestCluster deliverAll() {
        return deliver(message -> true);
    }

    /** Delivers all messages and responses until none is left. Messages from or to unreachable servers are lost. */
    TestCluster settle() {
        for (int round = 0; !inFlight.isEmpty(); round++) {
            assertTrue(round < 1_000 && inFlight.size() < 10_000, "messages without end");
            deliverAll();
        }
        return this;
    }

    private TestCluster deliver(Predicate<Message> which) {
        List<Message> chosen = inFlight.stream().filter(which).toList();
        inFlight.removeIf(which);
        for (Message message : chosen) {
            if (reachable.contains(message.from()) && reachable.contains(message.to())) {
                stepped(node(message.to()).receives(message));
            }
        }
        return this;
    }

    /** Loses all messages in flight. */
    TestCluster loseAll() {
        inFlight.clear();
        return this;
    }

    List<Message> inFlight() {
        return List.copyOf(inFlight);
    }

    private TestCluster stepped(TestNode node) {
        inFlight.addAll(node.sent());
        check();
        return this;
    }

    /** The leaders of any term. */
    List<String> leaders() {
        return nodes.values().stream()
                .filter(TestNode::isLeader)
                .map(TestNode::id)
                .toList();
    }

    /** The terms of the entries in each server's log, starting with s1. */
    List<List<Long>> terms() {
        return nodes.values().stream().map(node -> Logs.terms(node.log())).toList();
    }

    List<Long> commitIndexes() {
        return nodes.values().stream().map(TestNode::commitIndex).toList();
    }

    // The safety properties of figure 3, written down naively.

    private void check() {
        for (TestNode node : nodes.values()) {
            if (node.isLeader()) {
                String leader = leaders.putIfAbsent(node.term(), node.id());
                assertTrue(leader == null || leader.equals(node.id()), () -> "Election Safety: term " + node.term());
            }
            List<Entry> applied = node.applied();
            for (int k = 0; k < applied.size(); k++) {
                if (k == committed.size()) {
                    committed.add(new Committed(applied.get(k), node.term()));
                }
                int index = k + 1;
                assertEquals(committed.get(k).entry(), applied.get(k), () -> "State Machine Safety: index " + index);
            }
        }
        for (TestNode node : nodes.values()) {
            if (node.isLeader()) {
                checkLeaderCompleteness(node);
            }
            nodes.values().forEach(other -> checkLogMatching(node.log(), other.log()));
        }
    }

    private void checkLeaderCompleteness(TestNode leader) {
        List<Entry> log = leader.log();
        for (int k = 0; k < committed.size(); k++) {
            Entry entry = committed.get(k).entry();
            int index = k + 1;
            assertTrue(
                    committed.get(k).term() >= leader.term()
                            || (k < log.size() && log.get(k).equals(entry)),
                    () -> "Leader Completeness: " + leader.id() + " lacks index " + index);
        }
    }

    private static void checkLogMatching(List<Entry> a, List<Entry> b) {
        boolean same = true;
        for (int k = 0; k < Math.min(a.size(), b.size()); k++) {
            same &= a.get(k).equals(b.get(k));
            assertTrue(same || a.get(k).term() != b.get(k).term(), () -> "Log Matching: " + a + " and " + b);
        }
    }
}
