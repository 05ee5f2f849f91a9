package dev.checkedraft.cause;

import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunHistory;
import dev.checkedraft.drive.RunHistory.Moment;
import dev.checkedraft.drive.RunHistory.State;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A moment of a run, with the state and the log of its server before and after it. */
final class Event {
    final Moment moment;
    final int node;
    final String name;
    final State before;
    final State after;
    final ObservedLog logBefore;
    final ObservedLog log;
    final long commitBefore;
    /** The reported commit index, or else the last index that the server has applied since its start. */
    final long commit;

    /** The message that arrived; null if none did, it has no description, or the server also handled earlier ones. */
    final @Nullable ReportedMessage got;

    /** The messages with a description. */
    final List<ReportedMessage> sent = new ArrayList<>();

    /** @param previous the last event of the same server; null if there is none */
    Event(Moment moment, @Nullable Event previous) {
        this.moment = moment;
        node = moment.node;
        name = NodeIds.name(node);
        after = moment.state();
        log = (previous == null ? ObservedLog.EMPTY : previous.log).after(moment.log(), after.snapshotEnd());
        before = previous == null ? after : previous.after;
        logBefore = previous == null ? log : previous.log;
        long applied = moment.applied.stream()
                .mapToLong(RunHistory.Applied::index)
                .max()
                .orElse(0);
        long earlier = previous == null || restarts() ? 0 : previous.commit;
        commit = Math.max(applied, after.commitIndex() >= 0 ? after.commitIndex() : earlier);
        commitBefore = previous == null ? commit : previous.commit;
        NetworkMessage received = moment.received;
        got = received == null || moment.handlesEarlier() ? null : received.is;
        for (NetworkMessage message : moment.sent) {
            ReportedMessage is = message.is;
            if (is != null) {
                sent.add(is);
            }
        }
    }

    int step() {
        return moment.step();
    }

    boolean restarts() {
        return moment.decision instanceof Decision.Restart;
    }

    boolean crashes() {
        return moment.crashes();
    }

    boolean compacts() {
        Decision decision = moment.decision;
        return (decision instanceof Decision.CrashWithin crash ? crash.input() : decision) instanceof Decision.Compact;
    }

    /** Says on what input the server acts, with a space before it; empty for a timer. */
    String occasion() {
        ReportedMessage message = got;
        if (!before.leads() && after.leads()) {
            return " when it becomes leader";
        } else if (message == null) {
            return restarts() ? " on restart" : compacts() ? " when it compacts its log" : "";
        }
        String kind = message.isFromLeader()
                ? nameOf(message)
                : message.from() + "'s " + message.kind().label();
        return " when it handles " + kind + " of term " + message.term();
    }

    /** The AppendEntries, heartbeat or snapshot that arrived; null if none did. */
    @Nullable
    ReportedMessage fromLeader() {
        ReportedMessage message = got;
        return message != null && message.isFromLeader() ? message : null;
    }

    /** The request that a response of this event answers; null if that is unknown. */
    @Nullable
    ReportedMessage requestOf(ReportedMessage response) {
        ReportedMessage request = got;
        return request != null && response.isResponseTo(request) ? request : null;
    }

    /** Whether the server answers the message that arrived with a vote or a success. */
    boolean accepts() {
        return sent.stream().anyMatch(response -> requestOf(response) != null && response.accepts());
    }

    boolean changesLog() {
        return moment.log() != null;
    }

    /** The term in which the server acts as leader; 0 if it does not. */
    long ledTerm() {
        return sent.stream()
                .filter(ReportedMessage::isFromLeader)
                .mapToLong(ReportedMessage::term)
                .max()
                .orElse(after.isReported() && after.leads() ? after.term() : 0);
    }

    /** Names a message from a leader. */
    static String nameOf(ReportedMessage request) {
        String kind = request.kind() == TraceMessage.APPEND_ENTRIES ? "AppendEntries" : "heartbeat";
        return request.from() + "'s " + (request.isSnapshot() ? "snapshot" : kind);
    }
}
