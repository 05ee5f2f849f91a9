package dev.checkedraft.explain;

import dev.checkedraft.core.Action;
import dev.checkedraft.trace.TraceEvent;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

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
        TraceEvent wrong = events.get(events.size() - 1);
        Map<String, Object> sent = wrong.sent();
        if (sent == null || reportsLog(wrong)) {
            return -1;
        }
        int found = -1;
        for (int k = events.size() - 2; k >= 0; k--) {
            TraceEvent event = events.get(k);
            if (!event.node().equals(wrong.node())) {
                continue;
            }
            if (reportsLog(event)) {
                return -1;
            }
            long end = event.action().is(Action.HANDLE_APPEND_ENTRIES) ? lastCovered(event.msg()) : -1;
            if (found < 0 && end >= lastIndex) {
                return -1;
            } else if (found < 0 && end >= 0 && agreesWithLastIndex(sent, wrong, end)) {
                found = k;
            }
        }
        return found;
    }

    /** Whether an event reports the log. A Restart does not count, because it always reports the persisted log. */
    private static boolean reportsLog(TraceEvent event) {
        return !event.action().is(Action.RESTART) && event.state().containsKey("log");
    }

    /** The last index that an AppendEntries covers; -1 if unknown. */
    private static long lastCovered(@Nullable Map<String, Object> message) {
        return message != null
                        && message.get("prevLogIndex") instanceof Long previous
                        && message.get("entries") instanceof List<?> entries
                ? previous + entries.size()
                : -1;
    }

    /** Whether a node whose log ends at this index would have sent this message. */
    private static boolean agreesWithLastIndex(Map<String, Object> sent, TraceEvent wrong, long lastIndex) {
        if (sent.get("lastLogIndex") instanceof Long index) {
            return index == lastIndex;
        }
        Map<String, Object> handled = wrong.msg();
        return Boolean.FALSE.equals(sent.get("success"))
                && handled != null
                && handled.get("prevLogIndex") instanceof Long previous
                && previous > lastIndex;
    }
}
