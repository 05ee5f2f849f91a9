package dev.checkedraft.cause;

import dev.checkedraft.drive.RunHistory.Applied;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Finds mistakes in acknowledging, committing and applying entries. It needs to know the servers' logs. */
final class CommitAnalyzer {
    private static final String FOLLOWER_COMMIT_RULE =
            "A follower advances its commit index only after the prevLogIndex check passes, and never"
                    + " beyond the last entry of that request (figure 2).";

    private final EventIndex history;
    private final SuspectStep.Sink suspects;

    /** The highest index committed by a leader or present in an initial log. */
    private long highestCommitted = 0;

    /** The last index that each server has applied since its start. */
    private final Map<Integer, Long> lastAppliedByNode = new HashMap<>();

    CommitAnalyzer(EventIndex history, SuspectStep.Sink suspects) {
        this.history = history;
        this.suspects = suspects;
    }

    void analyze(Event event) {
        if (event.step() == 0) {
            highestCommitted = Math.max(highestCommitted, event.log.lastIndex());
        }
        boolean actsAsLeader =
                event.fromLeader() == null && !event.restarts() && (event.before.leads() || event.after.leads());
        if (event.commit > event.commitBefore && actsAsLeader) {
            if (event.commit > highestCommitted) {
                checkLeaderCommit(event);
            }
            highestCommitted = Math.max(highestCommitted, event.commit);
        } else if (event.commit > event.commitBefore || event.restarts()) {
            checkFollowerCommit(event);
        }
        if (event.restarts()) {
            lastAppliedByNode.remove(event.node);
        }
        event.source.applied.forEach(value -> checkApply(event, value));
    }

    private void addCommitMistake(SuspectStep suspect) {
        suspects.add(MistakeKind.COMMIT, suspect);
    }

    private void checkLeaderCommit(Event event) {
        long index = Math.min(event.commit, event.log.lastIndex());
        if (!event.log.knows(index)) {
            return;
        }
        long term = event.log.termAt(index);
        long ledTerm = event.after.leads() ? event.after.term() : event.before.term();
        List<String> replicas = IntStream.rangeClosed(1, history.servers)
                .filter(node -> history.last(node, earlier -> !earlier.log.lacks(index, term)) != null)
                .mapToObj(NodeIds::name)
                .toList();
        String commits = "commits " + event.log.describe(index);
        // With fixed voters, exactly half of the servers is safe, since that half overlaps every majority.
        boolean lacksQuorum = history.hasMembershipChanges
                ? !EventIndex.isQuorum(event, replicas)
                : 2 * replicas.size() < history.servers;
        if (lacksQuorum) {
            SuspectStep followerMistake = falseAcknowledgement(event, ledTerm, replicas);
            addCommitMistake(
                    followerMistake != null
                            ? followerMistake
                            : new SuspectStep(
                                    event,
                                    commits + ", which is replicated only on " + String.join(", ", replicas)
                                            + history.describeCluster(event) + EventIndex.nonVoterNote(event)
                                            + describeResponses(event, ledTerm, replicas),
                                    "A leader commits an entry once a majority of voters have"
                                            + " acknowledged it in the current term. It resets matchIndex when"
                                            + " elected, and advances it only to the last index of a successful"
                                            + " request (5.3).",
                                    highestCommitted + 1,
                                    index));
        } else if (event.after.isReported() && term < ledTerm && replicas.size() < history.servers) {
            addCommitMistake(new SuspectStep(
                    event,
                    commits + " by counting replicas, although it is leader of term " + ledTerm,
                    "A leader commits only entries of its own term by counting replicas (5.4.2, figure 8).",
                    highestCommitted + 1,
                    index));
        }
    }

    /** The events in which the leader got a response from a server outside {@code replicas}, newest first. */
    private List<Event> responsesFromNonReplicas(Event commit, List<String> replicas) {
        List<Event> events = new ArrayList<>();
        for (Event event : history.eventsOf(commit.node)) {
            ReportedMessage response = event.received(TraceMessage.APPEND_ENTRIES_RESPONSE);
            if (response != null && !replicas.contains(response.from())) {
                events.add(0, event);
            }
        }
        return events;
    }

    /** Finds a follower that acknowledged the entry being committed without having it. */
    private @Nullable SuspectStep falseAcknowledgement(Event commit, long term, List<String> replicas) {
        long index = Math.min(commit.commit, commit.log.lastIndex());
        for (Event event : responsesFromNonReplicas(commit, replicas)) {
            ReportedMessage response = event.received(TraceMessage.APPEND_ENTRIES_RESPONSE);
            Event follower = history.senderFor(event);
            if (response == null || follower == null || !response.accepts()) {
                continue;
            }
            ReportedMessage request = follower.requestOf(response);
            boolean isCovered = request != null && request.lastIndex() >= index;
            if (history.requestTerm(event, response) != term || (!isCovered && response.matchIndex() < index)) {
                continue;
            }
            String what = "acknowledges index " + response.matchIndex();
            if (request != null && isCovered) {
                what = "acknowledges " + Event.nameOf(request) + ", which covers index " + index;
            } else if (request != null) {
                what += ", although " + Event.nameOf(request) + " only covers the log up to index "
                        + request.lastIndex();
            }
            return new SuspectStep(
                    follower,
                    what + (request == null || isCovered ? ", but its log " : ". Its log ")
                            + follower.log.describeAt(index)
                            + (follower.crashes() ? " after its crash" : "") + history.recentLogChange(follower)
                            + ". So "
                            + commit.name + " commits " + commit.log.describe(index) + " in step " + commit.step(),
                    "A follower reports success only after persisting all entries in the request, and"
                            + " acknowledges nothing beyond them (5.3).",
                    highestCommitted + 1,
                    index);
        }
        return null;
    }

    /** Describes the responses that the leader may have mistaken for acknowledgements. */
    private String describeResponses(Event commit, long term, List<String> replicas) {
        Map<String, String> latestByServer = new TreeMap<>();
        for (Event event : responsesFromNonReplicas(commit, replicas)) {
            ReportedMessage response = event.received(TraceMessage.APPEND_ENTRIES_RESPONSE);
            if (response != null && (response.accepts() || event.equals(commit))) {
                String what =
                        response.accepts() ? " acknowledged index " + response.matchIndex() : " rejected the request";
                long requestTerm = history.requestTerm(event, response);
                String when = requestTerm == term ? "" : " in the earlier term " + requestTerm;
                latestByServer.putIfAbsent(
                        response.from(), response.from() + what + when + ", which arrived in step " + event.step());
            }
        }
        return latestByServer.isEmpty()
                ? ". No other server has acknowledged anything"
                : ". Of the others, " + String.join("; ", latestByServer.values());
    }

    private void checkFollowerCommit(Event event) {
        ReportedMessage request = event.fromLeader();
        Event leader = history.leaderOf(request == null ? event.after.term() : request.term());
        String trigger = event.restarts() ? " on restart" : "";
        if (request != null) {
            trigger = " when it " + (event.accepts() ? "accepts " : "receives ") + Event.nameOf(request)
                    + " with leaderCommit " + request.leaderCommit();
        }
        if (leader != null && !event.restarts()) {
            for (long index = event.commitBefore + 1; index <= Math.min(event.commit, event.log.lastIndex()); index++) {
                if (event.log.knows(index) && leader.log.conflicts(index, event.log.termAt(index))) {
                    addCommitMistake(conflictingCommit(event, leader, index, trigger));
                    return;
                }
            }
        }
        if (event.commit > highestCommitted && event.after.isReported()) {
            addCommitMistake(new SuspectStep(
                    event,
                    "commits index " + event.commit + trigger + ", although no leader has committed more than index "
                            + highestCommitted,
                    "A follower's commit index must not exceed the commit index announced by a leader (5.3).",
                    highestCommitted + 1,
                    event.commit));
        }
    }

    /** Blames a follower for committing an entry that conflicts with the leader's. */
    private static SuspectStep conflictingCommit(Event event, Event leader, long index, String trigger) {
        ReportedMessage request = event.fromLeader();
        boolean isHeartbeat = request != null && request.kind() != TraceMessage.APPEND_ENTRIES;
        String coverageNote = request != null && !isHeartbeat && request.lastIndex() < index
                ? ". The message only verifies its log up to index " + request.lastIndex()
                : "";
        return new SuspectStep(
                event,
                "commits " + event.log.describe(index) + trigger + ", although " + leader.name + " has "
                        + leader.log.describe(index) + coverageNote,
                isHeartbeat
                        ? "A heartbeat does not show that the logs match. So its commit index must be at most the"
                                + " follower's matchIndex, or the follower must ignore it (5.3)."
                        : FOLLOWER_COMMIT_RULE,
                index,
                event.commit);
    }

    private void checkApply(Event event, Applied value) {
        long index = value.index();
        Long last = lastAppliedByNode.put(event.node, index);
        if (value.isSkipped()) {
            return;
        } else if (index > event.log.snapshotEnd()
                && event.log.knows(index)
                && !event.log.entryAt(index).value().equals(value.value())) {
            addCommitMistake(new SuspectStep(
                    event,
                    "applies " + value.text() + ", although its log has " + event.log.describe(index)
                            + history.recentLogChange(event),
                    SkipAnalyzer.APPLY_RULE,
                    index,
                    index));
        } else if (last != null && index > Math.max(last, event.log.snapshotEnd()) + 1) {
            checkGap(event, last, index);
        } else if (event.after.commitIndex() >= 0 && index > event.after.commitIndex()) {
            addCommitMistake(new SuspectStep(
                    event,
                    "applies index " + index + ", although its commitIndex is " + event.after.commitIndex(),
                    SkipAnalyzer.APPLY_RULE,
                    index,
                    index));
        }
    }

    /**
     * Reports a mistake if a server that applied {@code index} right after {@code last} skipped a client value. It may skip only
     * no-ops and configuration entries.
     */
    private void checkGap(Event event, long last, long index) {
        LongPredicate isSkipped = skipped -> last < skipped && skipped < index && event.log.hasValue(skipped);
        if (LongStream.range(last + 1, Math.min(index, event.log.lastIndex() + 1))
                .noneMatch(isSkipped)) {
            return;
        }
        Event commitBeyondLog = history.last(
                event.node,
                earlier -> earlier.commit > Math.max(earlier.commitBefore, earlier.log.lastIndex())
                        && earlier.commit > last);
        if (commitBeyondLog == null) {
            String text = "applies index " + index + " after index " + last + history.recentLogChange(event);
            suspects.add(MistakeKind.SKIP, new SuspectStep(event, text, SkipAnalyzer.APPLY_RULE, isSkipped));
        } else {
            String text = "commits index " + commitBeyondLog.commit + ", although its log ends at index "
                    + commitBeyondLog.log.lastIndex() + ". In step " + event.step() + ", it applies index " + index
                    + " after index " + last;
            suspects.add(MistakeKind.SKIP, new SuspectStep(commitBeyondLog, text, FOLLOWER_COMMIT_RULE, isSkipped));
        }
    }
}
