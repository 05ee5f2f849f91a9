package dev.checkedraft.drive;

import dev.checkedraft.core.MessageKind;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.Decision.Tick;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Observes a cluster's recovery after all faults have ended, to explain a stall. */
final class StallDiagnosis implements Consumer<Decision> {
    private final ClusterRun cluster;
    private final Consumer<Decision> steps;

    /** The nodes that started an election, for each round of ticks with an election. */
    private final Map<Integer, Set<Integer>> elections = new HashMap<>();

    private int round = 0;

    /** @param steps executes a decision */
    StallDiagnosis(ClusterRun cluster, Consumer<Decision> steps) {
        this.cluster = cluster;
        this.steps = steps;
    }

    @Override
    public void accept(Decision decision) {
        if (!(decision instanceof Tick tick)) {
            steps.accept(decision);
            return;
        }
        round += tick.node() == 1 ? 1 : 0;
        long term = cluster.currentTerm(tick.node());
        steps.accept(decision);
        if (cluster.currentTerm(tick.node()) > term) {
            elections.computeIfAbsent(round, first -> new TreeSet<>()).add(tick.node());
        }
    }

    /**
     * Explains in one line why the cluster makes no progress; empty if the reason is unclear.
     *
     * @param leader the only leader; 0 if there is none
     */
    List<String> explain(int leader) {
        String why = leader == 0 ? noLeader() : lagging(leader);
        return why.isEmpty() ? List.of() : List.of("likely: " + why);
    }

    private String noLeader() {
        if (elections.isEmpty()) {
            return "no node started an election: a tick must start one when the timeout has elapsed";
        }
        Set<Integer> candidates = new TreeSet<>();
        elections.values().forEach(candidates::addAll);
        int count = elections.size();
        if (candidates.size() > 1 && elections.values().stream().allMatch(candidates::equals)) {
            return names(candidates) + " started elections at the same tick " + count
                    + " times: timeouts must differ between nodes and terms";
        }
        List<String> passive = new ArrayList<>(NodeIds.names(cluster.setup().nodes()));
        passive.removeIf(name -> candidates.contains(NodeIds.number(name)));
        return passive.isEmpty()
                ? ""
                : names(candidates) + " started " + count + " elections and won none, and " + String.join(", ", passive)
                        + " started none";
    }

    private String lagging(int leader) {
        for (int node = 1; node <= cluster.setup().nodes(); node++) {
            if (!cluster.haveSameLog(node, leader)) {
                return compareSent(leader, node);
            }
        }
        return "";
    }

    /** Compares the last entries that the leader has sent to a node with the node's log. */
    private String compareSent(int leader, int node) {
        String pair = NodeIds.name(leader) + " sends " + NodeIds.name(node);
        for (int k = cluster.messages().size() - 1; k >= 0; k--) {
            NetworkMessage message = cluster.messages().get(k);
            if (message.kind() == MessageKind.APPEND_ENTRIES && message.from() == leader && message.to() == node) {
                ReportedMessage request = message.description;
                long before = request == null ? 0 : Math.max(0, request.logIndex());
                long last = before + (request == null ? 0 : request.entries().size());
                int lastIndex = cluster.lastIndex(node);
                return before > lastIndex
                        ? pair + " entries after index " + before + ", but its log ends at " + lastIndex
                                + ": a rejection must lower nextIndex"
                        : last <= lastIndex
                                ? pair + " only entries that it already has, up to index " + last
                                        + ": a success must raise matchIndex and nextIndex"
                                : "";
            }
        }
        return NodeIds.name(leader) + " has sent " + NodeIds.name(node) + " no AppendEntries";
    }

    private static String names(Set<Integer> nodes) {
        return nodes.stream().map(NodeIds::name).collect(Collectors.joining(", "));
    }
}
