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

/** Explains why a cluster stalls in the {@link RecoveryCheck}. */
final class StallDiagnosis {
    private final ClusterRun cluster;

    /** The nodes that started an election, by round. In one round, every node gets one tick. */
    private final Map<Integer, Set<Integer>> candidatesByRound = new HashMap<>();

    /** Whether a tick made a node other than a leader send something without a new term, as in a pre-vote. */
    private boolean mayHavePreVoted = false;

    private int round = 0;

    StallDiagnosis(ClusterRun cluster) {
        this.cluster = cluster;
    }

    /** Wraps an executor of decisions, to record which ticks start an election. */
    Consumer<Decision> observing(Consumer<Decision> executor) {
        return decision -> {
            if (!(decision instanceof Tick tick)) {
                executor.accept(decision);
                return;
            }
            round += tick.node() == 1 ? 1 : 0;
            long term = cluster.currentTerm(tick.node());
            int sent = cluster.messages().size();
            executor.accept(decision);
            if (cluster.currentTerm(tick.node()) > term) {
                candidatesByRound.computeIfAbsent(round, key -> new TreeSet<>()).add(tick.node());
            } else if (cluster.messages().size() > sent && !cluster.leads(tick.node())) {
                mayHavePreVoted = true;
            }
        };
    }

    /**
     * Explains in one line why the cluster makes no progress; empty if the reason is unclear.
     *
     * @param leader the leader of the highest term; 0 if there is none
     */
    List<String> explain(int leader) {
        String why = leader == 0 ? explainNoLeader() : explainLaggingNode(leader);
        return why.isEmpty() ? List.of() : List.of("likely: " + why);
    }

    private String explainNoLeader() {
        if (candidatesByRound.isEmpty()) {
            return mayHavePreVoted
                    ? ""
                    : "no node started an election: a tick must start one when the timeout has elapsed";
        }
        Set<Integer> candidates = new TreeSet<>();
        candidatesByRound.values().forEach(candidates::addAll);
        int count = candidatesByRound.size();
        if (candidates.size() > 1 && candidatesByRound.values().stream().allMatch(candidates::equals)) {
            return names(candidates) + " started elections at the same tick " + count
                    + " times: timeouts must differ between nodes and terms";
        }
        List<String> passive = new ArrayList<>(NodeIds.names(cluster.setup().nodes()));
        passive.removeIf(name -> candidates.contains(NodeIds.number(name)) || !cluster.isUp(NodeIds.number(name)));
        return passive.isEmpty()
                ? ""
                : names(candidates) + " started " + count + " elections and won none, and " + String.join(", ", passive)
                        + " started none";
    }

    private String explainLaggingNode(int leader) {
        for (int node = 1; node <= cluster.setup().nodes(); node++) {
            if (cluster.isUp(node) && !cluster.haveSameLog(node, leader)) {
                return explainLastAppendEntries(leader, node);
            }
        }
        int last = cluster.lastIndex(leader);
        boolean mayCommit = cluster.node(leader).termAt(last) == cluster.currentTerm(leader);
        return mayCommit && cluster.commitIndex(leader) < last
                ? "every running server has " + NodeIds.name(leader) + "'s whole log, so check how it counts a quorum"
                : "";
    }

    /** Explains why a node lags, by comparing the leader's last AppendEntries to it with its log. */
    private String explainLastAppendEntries(int leader, int node) {
        String prefix = NodeIds.name(leader) + " sends " + NodeIds.name(node);
        for (NetworkMessage message : cluster.messages().reversed()) {
            if (message.kind() == MessageKind.APPEND_ENTRIES && message.from() == leader && message.to() == node) {
                ReportedMessage request = message.description;
                long prevLogIndex = request == null ? 0 : Math.max(0, request.logIndex());
                long lastSent =
                        prevLogIndex + (request == null ? 0 : request.entries().size());
                int lastIndex = cluster.lastIndex(node);
                if (prevLogIndex > lastIndex) {
                    return prefix + " entries after index " + prevLogIndex + ", but its log ends at " + lastIndex
                            + ": a rejection must lower nextIndex";
                } else if (request != null && lastSent == prevLogIndex) {
                    return prefix + " requests without entries, although it lags: check what holds entries back,"
                            + " such as a limit on unanswered requests";
                } else if (lastSent <= lastIndex) {
                    return prefix + " only entries that it already has, up to index " + lastSent
                            + ": a success must raise matchIndex and nextIndex";
                }
                return "";
            }
        }
        return NodeIds.name(leader) + " has sent " + NodeIds.name(node) + " no AppendEntries";
    }

    private static String names(Set<Integer> nodes) {
        return nodes.stream().map(NodeIds::name).collect(Collectors.joining(", "));
    }
}
