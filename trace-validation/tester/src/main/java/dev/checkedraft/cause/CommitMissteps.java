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

/** Finds the missteps in acknowledging, committing and applying entries. It needs the descriptions of the logs. */
final class CommitMissteps {
    private static final String WITHIN_REQUEST =
            "A follower advances its commit index only after the prevLogIndex check passes, and never"
                    + " beyond the last entry of that request (figure 2).";

    private final Past past;
    private final Misstep.Sink found;

    /** The highest index that a leader has committed, or with which the servers have started. */
    private long committed = 0;

    /** For each server, the last index that it has applied since its start. */
    private final Map<Integer, Long> applied = new HashMap<>();

    CommitMissteps(Past past, Misstep.Sink found) {
        this.past = past;
        this.found = found;
    }

    void examine(Event event) {
        if (event.step() == 0) {
            committed = Math.max(committed, event.log.last());
        }
        boolean leads =
                event.fromLeader() == null && !event.restarts() && (event.before.leads() || event.after.leads());
        if (event.commit > event.commitBefore && leads) {
            if (event.commit > committed) {
                leaderCommits(event);
            }
            committed = Math.max(committed, event.commit);
        } else if (event.commit > event.commitBefore || event.restarts()) {
            followerCommits(event);
        }
        if (event.restarts()) {
            applied.remove(event.node);
        }
        event.moment.applied.forEach(value -> applies(event, value));
    }

    private void leaderCommits(Event event) {
        long index = Math.min(event.commit, event.log.last());
        if (!event.log.knows(index)) {
            return;
        }
        long term = event.log.termAt(index);
        long ledTerm = event.after.leads() ? event.after.term() : event.before.term();
        List<String> holders = IntStream.rangeClosed(1, past.servers)
                .filter(node -> past.last(node, earlier -> !earlier.log.lacks(index, term)) != null)
                .mapToObj(NodeIds::name)
                .toList();
        String commits = "commits " + event.log.describe(index);
        // Half of an even number of servers overlaps every majority.
        if (past.hasMembers ? !Past.isQuorum(event, holders) : 2 * holders.size() < past.servers) {
            Misstep ofFollower = falseSuccess(event, ledTerm, holders);
            found.add(
                    Topic.COMMIT,
                    ofFollower != null
                            ? ofFollower
                            : new Misstep(
                                    event,
                                    commits + ", which is replicated only on " + String.join(", ", holders)
                                            + past.outOf(event) + Past.notAVoter(event)
                                            + evidence(event, ledTerm, holders),
                                    "A leader commits an entry once a majority of voters have"
                                            + " acknowledged it in the current term. It resets matchIndex when"
                                            + " elected, and advances it only to the last index of a successful"
                                            + " request (5.3).",
                                    committed + 1,
                                    index));
        } else if (event.after.isReported() && term < ledTerm && holders.size() < past.servers) {
            found.add(
                    Topic.COMMIT,
                    new Misstep(
                            event,
                            commits + " by counting replicas, although it is leader of term " + ledTerm,
                            "A leader commits only entries of its own term by counting replicas (5.4.2, figure 8).",
                            committed + 1,
                            index));
        }
    }

    /** The events in which a leader has got a response from a server that lacks an entry, the last first. */
    private List<Event> responses(Event leader, List<String> holders) {
        List<Event> events = new ArrayList<>();
        for (Event event : past.of(leader.node)) {
            ReportedMessage response = responseIn(event);
            if (response != null && !holders.contains(response.from())) {
                events.add(0, event);
            }
        }
        return events;
    }

    private static @Nullable ReportedMessage responseIn(Event event) {
        NetworkMessage received = event.moment.received;
        ReportedMessage is = received == null ? null : received.is;
        return is != null && is.kind() == TraceMessage.APPEND_ENTRIES_RESPONSE ? is : null;
    }

    /** Finds a follower that has told a leader that it has what the leader now commits. */
    private @Nullable Misstep falseSuccess(Event commit, long term, List<String> holders) {
        long index = Math.min(commit.commit, commit.log.last());
        for (Event event : responses(commit, holders)) {
            ReportedMessage response = responseIn(event);
            Event follower = past.senderFor(event);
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
            return new Misstep(
                    follower,
                    what + (request == null || isCovered ? ", but its log " : ". Its log ")
                            + follower.log.describeAt(index)
                            + (follower.crashes() ? " after its crash" : "") + past.background(follower) + ". So "
                            + commit.name + " commits " + commit.log.describe(index) + " in step " + commit.step(),
                    "A follower reports success only after persisting all entries in the request, and"
                            + " acknowledges nothing beyond them (5.3).",
                    committed + 1,
                    index);
        }
        return null;
    }

    /** What a leader may have taken for an acknowledgement. */
    private String evidence(Event commit, long term, List<String> holders) {
        Map<String, String> last = new TreeMap<>();
        for (Event event : responses(commit, holders)) {
            ReportedMessage response = responseIn(event);
            if (response != null && (response.accepts() || event.equals(commit))) {
                Event follower = past.senderFor(event);
                ReportedMessage request = follower == null ? null : follower.requestOf(response);
                String what =
                        response.accepts() ? " acknowledged index " + response.matchIndex() : " rejected the request";
                long its = request == null ? response.term() : request.term();
                String when = its == term ? "" : " in the earlier term " + its;
                last.putIfAbsent(
                        response.from(), response.from() + what + when + ", which arrived in step " + event.step());
            }
        }
        return last.isEmpty()
                ? ". No other server has acknowledged anything"
                : ". Of the others, " + String.join("; ", last.values());
    }

    private void followerCommits(Event event) {
        ReportedMessage request = event.fromLeader();
        Event leader = past.leaderOf(request == null ? event.after.term() : request.term());
        long from = event.restarts() ? 1 : event.commitBefore + 1;
        String on = request == null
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
                found.add(
                        Topic.COMMIT,
                        new Misstep(
                                event,
                                "commits " + event.log.describe(index) + on + ", although " + leader.name + " has "
                                        + leader.log.describe(index)
                                        + (request != null && request.lastIndex() >= index ? "" : covers),
                                isHeartbeat
                                        ? "A heartbeat does not show that the logs match. So its commit index must be at most the"
                                                + " follower's matchIndex, or the follower must ignore it (5.3)."
                                        : WITHIN_REQUEST,
                                index,
                                event.commit));
                return;
            }
        }
        if (event.commit > committed && event.after.isReported()) {
            found.add(
                    Topic.COMMIT,
                    new Misstep(
                            event,
                            "commits index " + event.commit + on + ", although no leader has committed more than index "
                                    + committed,
                            "A follower's commit index must not exceed the commit index announced by a leader (5.3).",
                            committed + 1,
                            event.commit));
        }
    }

    private void applies(Event event, Applied value) {
        long index = value.index();
        Long last = applied.put(event.node, index);
        String rule = Skips.RULE;
        if (value.isSkipped()) {
            return;
        } else if (index > event.log.snapshotEnd()
                && event.log.knows(index)
                && !event.log.entries().get((int) index - 1).value().equals(value.value())) {
            found.add(
                    Topic.COMMIT,
                    new Misstep(
                            event,
                            "applies " + value.text() + ", although its log has " + event.log.describe(index)
                                    + past.background(event),
                            rule,
                            index,
                            index));
        } else if (last != null && index > Math.max(last, event.log.snapshotEnd()) + 1) {
            // Many Rafts apply neither no-ops nor changes of voters.
            long before = last;
            LongPredicate isSkipped = lost -> before < lost && lost < index && event.log.hasValue(lost);
            if (LongStream.range(before + 1, Math.min(index, event.log.last() + 1))
                    .noneMatch(isSkipped)) {
                return;
            }
            Event ahead = past.last(
                    event.node,
                    earlier -> earlier.commit > Math.max(earlier.commitBefore, earlier.log.last())
                            && earlier.commit > before);
            found.add(
                    Topic.SKIP,
                    ahead == null
                            ? new Misstep(
                                    event,
                                    "applies index " + index + " after index " + last + past.background(event),
                                    rule,
                                    isSkipped)
                            : new Misstep(
                                    ahead,
                                    "commits index " + ahead.commit + ", although its log ends at index "
                                            + ahead.log.last() + ". In step " + event.step() + ", it applies index "
                                            + index + " after index " + last,
                                    WITHIN_REQUEST,
                                    isSkipped));
        } else if (event.after.commitIndex() >= 0 && index > event.after.commitIndex()) {
            found.add(
                    Topic.COMMIT,
                    new Misstep(
                            event,
                            "applies index " + index + ", although its commitIndex is " + event.after.commitIndex(),
                            rule,
                            index,
                            index));
        }
    }
}
