package dev.checkedraft.cause;

import dev.checkedraft.drive.NetworkMessage;
import dev.checkedraft.drive.RunHistory;
import dev.checkedraft.drive.RunHistory.NodeEvent;
import dev.checkedraft.drive.RunHistory.State;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.NodeIds;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * One input that a server handled ({@link NodeEvent}), with the server's state and log before and after it. A message
 * is <i>described</i> if the implementation or its adapter has reported its Raft fields; otherwise it is opaque.
 */
final class Event {
    final NodeEvent source;
    final int node;
    final String name;
    final State before;
    final State after;
    final ObservedLog logBefore;
    final ObservedLog log;
    final long commitBefore;
    /** The commit index after the event: the reported one, or else the last index applied since the server's start. */
    final long commit;

    /** The handled message; null if there is none, it is undescribed, or queued messages were handled too. */
    final @Nullable ReportedMessage message;

    /** The sent messages that have a description. */
    final List<ReportedMessage> sent = new ArrayList<>();

    /** @param previous the last event of the same server; null if there is none */
    Event(NodeEvent source, @Nullable Event previous) {
        this.source = source;
        node = source.node;
        name = NodeIds.name(node);
        after = source.state();
        log = (previous == null ? ObservedLog.EMPTY : previous.log).after(source.log(), after.snapshotEnd());
        before = previous == null ? after : previous.after;
        logBefore = previous == null ? log : previous.log;
        long applied = source.applied.stream()
                .mapToLong(RunHistory.Applied::index)
                .max()
                .orElse(0);
        long previousCommit = previous == null || restarts() ? 0 : previous.commit;
        commit = Math.max(applied, after.commitIndex() >= 0 ? after.commitIndex() : previousCommit);
        commitBefore = previous == null ? commit : previous.commit;
        NetworkMessage received = source.received;
        message = received == null || source.handlesDeferred() ? null : received.description;
        for (NetworkMessage outgoing : source.sent) {
            ReportedMessage description = outgoing.description;
            if (description != null) {
                sent.add(description);
            }
        }
    }

    int step() {
        return source.step();
    }

    boolean restarts() {
        return source.decision instanceof Decision.Restart;
    }

    boolean crashes() {
        return source.crashes();
    }

    boolean compacts() {
        Decision decision = source.decision;
        return (decision instanceof Decision.CrashWithin crash ? crash.input() : decision) instanceof Decision.Compact;
    }

    /** A clause such as " on restart" that names what triggered the event; empty for other inputs, such as timers. */
    String describeTrigger() {
        ReportedMessage handled = message;
        if (!before.leads() && after.leads()) {
            return " when it becomes leader";
        } else if (handled == null) {
            return restarts() ? " on restart" : compacts() ? " when it compacts its log" : "";
        }
        String kind = handled.isFromLeader()
                ? nameOf(handled)
                : handled.from() + "'s " + handled.kind().label();
        return " when it handles " + kind + " of term " + handled.term();
    }

    /** The AppendEntries, heartbeat or snapshot that arrived; null if none did. */
    @Nullable
    ReportedMessage fromLeader() {
        ReportedMessage handled = message;
        return handled != null && handled.isFromLeader() ? handled : null;
    }

    /** The received message if it is described and of this kind, even if queued ones were handled too; else null. */
    @Nullable
    ReportedMessage received(TraceMessage kind) {
        NetworkMessage received = source.received;
        ReportedMessage description = received == null ? null : received.description;
        return description != null && description.kind() == kind ? description : null;
    }

    /** The request that this event handled, if {@code response} answers it; otherwise null. */
    @Nullable
    ReportedMessage requestOf(ReportedMessage response) {
        ReportedMessage request = message;
        return request != null && response.isResponseTo(request) ? request : null;
    }

    /** Whether the server grants the vote or acknowledges the entries that it received. */
    boolean accepts() {
        return sent.stream().anyMatch(response -> requestOf(response) != null && response.accepts());
    }

    boolean changesLog() {
        return source.log() != null;
    }

    /** The term in which the server acts as leader, judging by its messages or else its role; 0 if it does not. */
    long ledTerm() {
        return sent.stream()
                .filter(ReportedMessage::isFromLeader)
                .mapToLong(ReportedMessage::term)
                .max()
                .orElse(after.isReported() && after.leads() ? after.term() : 0);
    }

    /** Describes a leader's message, such as "n1's snapshot". */
    static String nameOf(ReportedMessage request) {
        String kind = request.kind() == TraceMessage.APPEND_ENTRIES ? "AppendEntries" : "heartbeat";
        return request.from() + "'s " + (request.isSnapshot() ? "snapshot" : kind);
    }
}
