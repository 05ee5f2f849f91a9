package dev.checkedraft.cause;

import dev.checkedraft.drive.NetworkMessage;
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

/** Finds mistakes in acknowledging, committing and applying entries. It requires described log writes. */
final class CommitAnalyzer {
    private static final String FOLLOWER_COMMIT_RULE =
            "A follower advances its commit index only after the prevLogIndex check passes, and never"
                    + " beyond the last entry of that request (figure 2).";

    private final EventIndex history;
    private final SuspectStep.Sink suspects;

    /** The highest index committed by a leader or present in an initial log. */
    private long committed = 0;

    /** For each server, the last index that it has applied since its start. */
    private final Map<Integer, Long> applied = new HashMap<>();

    CommitAnalyzer(EventIndex history, SuspectStep.Sink suspects) {
        this.history = history;
        this.suspects = suspects;
    }

    void analyze(Event event) {
        if (event.step() == 0) {
            committed = Math.max(committed, event.log.last());
        }
        boolean leads =
                event.fromLeader() == null && !event.restarts() && (event.before.leads() || event.after.leads());
        if (event.commit > event.commitBefore && leads) {
            if (event.commit > committed) {
                checkLeaderCommit(event);
            }
            committed = Math.max(committed, event.commit);
        } else if (event.commit > event.commitBefore || event.restarts()) {
            checkFollowerCommit(event);
        }
        if (event.restarts()) {
            applied.remove(event.node);
        }
        event.source.applied.forEach(value -> checkApply(event, value));
    }

    private void checkLeaderCommit(Event event) {
        long index = Math.min(event.commit, event.log.last());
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
        // Half of an even number of servers overlaps every majority.
        if (history.hasMembershipChanges
                ? !EventIndex.isQuorum(event, replicas)
                : 2 * replicas.size() < history.servers) {
            SuspectStep followerMistake = falseAcknowledgement(event, ledTerm, replicas);
            suspects.add(
                    MistakeKind.COMMIT,
                    followerMistake != null
                            ? followerMistake
                            : new SuspectStep(
                                    event,
                                    commits + ", which is replicated only on " + String.join(", ", replicas)
                                            + history.describeCluster(event) + EventIndex.nonVoterNote(event)
                                            + evidence(event, ledTerm, replicas),
                                    "A leader commits an entry once a majority of voters have"
                                            + " acknowledged it in the current term. It resets matchIndex when"
                                            + " elected, and advances it only to the last index of a successful"
                                            + " request (5.3).",
                                    committed + 1,
                                    index));
        } else if (event.after.isReported() && term < ledTerm && replicas.size() < history.servers) {
            suspects.add(
                    MistakeKind.COMMIT,
                    new SuspectStep(
                            event,
                            commits + " by counting replicas, although it is leader of term " + ledTerm,
                            "A leader commits only entries of its own term by counting replicas (5.4.2, figure 8).",
                            committed + 1,
                            index));
        }
    }

    /** The events in which a leader received a response from a server that lacks the entry, newest first. */
    private List<Event> responses(Event leader, List<String> replicas) {
        List<Event> events = new ArrayList<>();
        for (Event event : history.of(leader.node)) {
            ReportedMessage response = responseIn(event);
            if (response != null && !replicas.contains(response.from())) {
                events.add(0, event);
            }
        }
        return events;
    }

    private static @Nullable ReportedMessage responseIn(Event event) {
        NetworkMessage received = event.source.received;
        ReportedMessage description = received == null ? null : received.description;
        return description != null && description.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE ? description : null;
    }

    /** Finds a follower that acknowledged the entry being committed without having it. */
    private @Nullable SuspectStep falseAcknowledgement(Event commit, long term, List<String> replicas) {
        long index = Math.min(commit.commit, commit.log.last());
        for (Event event : responses(commit, replicas)) {
            ReportedMessage response = responseIn(event);
            Event follower = history.senderFor(event);
            if (response == null || follower == null || !response.accepts()) {
                continue;
            }
            ReportedMessage request = follower.requestOf(response);
            boolean isCovered = request != null && request.lastIndex() >= index;
            if ((request == null ? response.term() : request.term()) != term
                    || (!isCovered && response.matchIndex() < index)) {
                continue;
            }
            String what = request == null
                    ? "acknowledges index " + response.matchIndex()
                    : isCovered
                            ? "acknowledges " + Event.nameOf(request) + ", which covers index " + index
                            : "acknowledges index " + response.matchIndex() + ", although " + Event.nameOf(request)
                                    + " only covers the log up to index " + request.lastIndex();
            return new SuspectStep(
                    follower,
                    what + (request == null || isCovered ? ", but its log " : ". Its log ")
                            + follower.log.describeAt(index)
                            + (follower.crashes() ? " after its crash" : "") + history.recentLogChange(follower)
                            + ". So "
                            + commit.name + " commits " + commit.log.describe(index) + " in step " + commit.step(),
                    "A follower reports success only after persisting all entries in the request, and"
                            + " acknowledges nothing beyond them (5.3).",
                    committed + 1,
                    index);
        }
        return null;
    }

    /** Describes the responses that the leader may have mistaken for acknowledgements. */
    private String evidence(Event commit, long term, List<String> replicas) {
        Map<String, String> last = new TreeMap<>();
        for (Event event : responses(commit, replicas)) {
            ReportedMessage response = responseIn(event);
            if (response != null && (response.accepts() || event.equals(commit))) {
                Event follower = history.senderFor(event);
                ReportedMessage request = follower == null ? null : follower.requestOf(response);
                String what =
                        response.accepts() ? " acknowledged index " + response.matchIndex() : " rejected the request";
                long requestTerm = request == null ? response.term() : request.term();
                String when = requestTerm == term ? "" : " in the earlier term " + requestTerm;
                last.putIfAbsent(
                        response.from(), response.from() + what + when + ", which arrived in step " + event.step());
            }
        }
        return last.isEmpty()
                ? ". No other server has acknowledged anything"
                : ". Of the others, " + String.join("; ", last.values());
    }

    private void checkFollowerCommit(Event event) {
        ReportedMessage request = event.fromLeader();
        Event leader = history.leaderOf(request == null ? event.after.term() : request.term());
        long from = event.restarts() ? 1 : event.commitBefore + 1;
        String trigger = request == null
                ? event.restarts() ? " on restart" : ""
                : " when it " + (event.accepts() ? "accepts " : "receives ") + Event.nameOf(request)
                        + " with leaderCommit " + request.leaderCommit();
        for (long index = from;
                leader != null && !event.restarts() && index <= Math.min(event.commit, event.log.last());
                index++) {
            if (event.log.knows(index) && leader.log.conflicts(index, event.log.termAt(index))) {
                boolean isHeartbeat = request != null && request.kind() != TraceMessage.APPEND_ENTRIES;
                String covers = request == null || isHeartbeat
                        ? ""
                        : ". The message only verifies its log up to index " + request.lastIndex();
                suspects.add(
                        MistakeKind.COMMIT,
                        new SuspectStep(
                                event,
                                "commits " + event.log.describe(index) + trigger + ", although " + leader.name + " has "
                                        + leader.log.describe(index)
                                        + (request != null && request.lastIndex() >= index ? "" : covers),
                                isHeartbeat
                                        ? "A heartbeat does not show that the logs match. So its commit index must be at most the"
                                                + " follower's matchIndex, or the follower must ignore it (5.3)."
                                        : FOLLOWER_COMMIT_RULE,
                                index,
                                event.commit));
                return;
            }
        }
        if (event.commit > committed && event.after.isReported()) {
            suspects.add(
                    MistakeKind.COMMIT,
                    new SuspectStep(
                            event,
                            "commits index " + event.commit + trigger
                                    + ", although no leader has committed more than index " + committed,
                            "A follower's commit index must not exceed the commit index announced by a leader (5.3).",
                            committed + 1,
                            event.commit));
        }
    }

    private void checkApply(Event event, Applied value) {
        long index = value.index();
        Long last = applied.put(event.node, index);
        String rule = SkipAnalyzer.APPLY_RULE;
        if (value.isSkipped()) {
            return;
        } else if (index > event.log.snapshotEnd()
                && event.log.knows(index)
                && !event.log.entries().get((int) index - 1).value().equals(value.value())) {
            suspects.add(
                    MistakeKind.COMMIT,
                    new SuspectStep(
                            event,
                            "applies " + value.text() + ", although its log has " + event.log.describe(index)
                                    + history.recentLogChange(event),
                            rule,
                            index,
                            index));
        } else if (last != null && index > Math.max(last, event.log.snapshotEnd()) + 1) {
            // Many implementations apply neither no-ops nor configuration entries.
            long before = last;
            LongPredicate isSkipped = lost -> before < lost && lost < index && event.log.hasValue(lost);
            if (LongStream.range(before + 1, Math.min(index, event.log.last() + 1))
                    .noneMatch(isSkipped)) {
                return;
            }
            Event ahead = history.last(
                    event.node,
                    earlier -> earlier.commit > Math.max(earlier.commitBefore, earlier.log.last())
                            && earlier.commit > before);
            suspects.add(
                    MistakeKind.SKIP,
                    ahead == null
                            ? new SuspectStep(
                                    event,
                                    "applies index " + index + " after index " + last + history.recentLogChange(event),
                                    rule,
                                    isSkipped)
                            : new SuspectStep(
                                    ahead,
                                    "commits index " + ahead.commit + ", although its log ends at index "
                                            + ahead.log.last() + ". In step " + event.step() + ", it applies index "
                                            + index + " after index " + last,
                                    FOLLOWER_COMMIT_RULE,
                                    isSkipped));
        } else if (event.after.commitIndex() >= 0 && index > event.after.commitIndex()) {
            suspects.add(
                    MistakeKind.COMMIT,
                    new SuspectStep(
                            event,
                            "applies index " + index + ", although its commitIndex is " + event.after.commitIndex(),
                            rule,
                            index,
                            index));
        }
    }
}
