package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.ReportedMessage;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceEvent;
import java.util.List;

/**
 * Finds the AppendEntries at which a node wrongly truncated its log, for ports that do not report their log. Such a
 * mistake shows only later, in a message that the node sends.
 *
 * <p>Example: a node has 5 entries, handles a delayed AppendEntries that ends at index 3, and drops entries 4 and 5.
 * The divergence comes much later, when it sends a RequestVote with {@code lastLogIndex} 3.
 */
public final class OmittedLogChange {
    private OmittedLogChange() {}

    /**
     * Finds the latest AppendEntries at which the node may have truncated its log to where the message's entries end.
     * The messages that the node sent later must agree with such a log.
     *
     * @param events the events of the run, of which the last is not a step of the spec
     * @param lastIndex the last index of the node's log in the spec
     * @return the index of the event that handled the message; -1 if there is none, or the node reports its log
     */
    public static int cut(List<TraceEvent> events, int lastIndex) {
        TraceEvent wrong = events.getLast();
        String node = wrong.node();
        if (wrong.sent() == null || events.stream().anyMatch(each -> each.node().equals(node) && reportsLog(each))) {
            return -1;
        }
        for (int k = events.size() - 2; k >= 0; k--) {
            TraceEvent event = events.get(k);
            boolean isAppend = event.node().equals(node) && event.action().is(Action.HANDLE_APPEND_ENTRIES);
            long end = isAppend ? lastCovered(new ReportedEvent(event).msg()) : -1;
            if (end >= lastIndex) {
                return -1;
            } else if (end >= 0 && agreesWithLastIndex(new ReportedEvent(wrong), end)) {
                return k;
            }
        }
        return -1;
    }

    /** Whether an event reports the log. A Restart does not count, because it always reports the persisted log. */
    private static boolean reportsLog(TraceEvent event) {
        return !event.action().is(Action.RESTART) && new ReportedEvent(event).reports(StateField.LOG);
    }

    /** The last index that an AppendEntries covers; -1 if unknown. */
    private static long lastCovered(ReportedMessage message) {
        return message.listsEntries() ? message.lastIndex() : -1;
    }

    /** Whether a node whose log ends at this index would have sent what this event sends. */
    private static boolean agreesWithLastIndex(ReportedEvent wrong, long lastIndex) {
        ReportedMessage sent = wrong.sent();
        return sent.isOfElection()
                ? sent.logIndex() == lastIndex
                : sent.refuses() && wrong.msg().logIndex() > lastIndex;
    }
}
