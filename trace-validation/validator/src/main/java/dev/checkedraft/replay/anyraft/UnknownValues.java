package dev.checkedraft.replay.anyraft;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.tlc.Entries;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Removes entry values that cannot be compared from a trace's header and events. There are two cases:
 *
 * <ul>
 *   <li>The header gives only the length and last term of some initial log. The spec state then has no values for those
 *       entries, so they are removed wherever else they appear.
 *   <li>A witness receives and stores entries without their real values, whereas the spec has the values that the
 *       leader appended.
 * </ul>
 */
public final class UnknownValues {
    /** For each length of an initial log that is given without its entries, the highest last term of such a log. */
    private final TreeMap<Long, Long> lastTerms = new TreeMap<>();

    /**
     * For each initial leader's term, the length of that leader's initial log. Later entries of the term are appended
     * during the trace, so their values are known.
     */
    private final Map<Long, Long> leaderLogLengths = new HashMap<>();

    private final Set<String> witnesses;

    public UnknownValues(TraceHeader header) {
        witnesses = header.witnesses();
        header.initial().forEach((server, state) -> {
            Object log = header.witnesses().contains(server) && state.get("log") instanceof LogChange listed
                    ? sizeAfter(listed)
                    : state.get("log");
            if (log instanceof LogSize size && size.length() > 0) {
                lastTerms.merge(size.length(), size.lastTerm(), Math::max);
            }
            boolean leads = state.containsKey("role")
                    ? "Leader".equals(state.get("role"))
                    : Optional.of(server).equals(state.get("votedFor"));
            if (leads && state.get("currentTerm") instanceof Long term) {
                long length = log instanceof LogChange change ? change.entries().size() : 0;
                // A server that lost the election may also look like the leader, so keep the longest log.
                leaderLogLengths.merge(term, log instanceof LogSize size ? size.length() : length, Math::max);
            }
        });
    }

    private boolean isUnknown(long index, long term) {
        return index <= leaderLogLengths.getOrDefault(term, Long.MAX_VALUE)
                && lastTerms.tailMap(index).values().stream().anyMatch(last -> term <= last);
    }

    public TraceEvent removeFrom(TraceEvent event) {
        if ((lastTerms.isEmpty() && witnesses.isEmpty()) || event.action().isRead()) {
            return event;
        }
        Map<String, Object> msg = event.msg();
        if (msg != null && msg.get("entries") instanceof List<?> entries && !entries.isEmpty()) {
            msg = new LinkedHashMap<>(msg);
            String receiver = event.action().isSend() ? String.valueOf(msg.get("to")) : event.node();
            if (witnesses.contains(receiver) && entries.get(entries.size() - 1) instanceof Entry last) {
                msg.put("entries", new LogSize(entries.size(), last.term()));
            } else if (msg.get("prevLogIndex") instanceof Long previous) {
                msg.put("entries", removeFrom(previous + 1, entries));
            }
        }
        Map<String, Object> state = event.state();
        if (state.get("log") instanceof LogChange log) {
            state = new LinkedHashMap<>(state);
            state.put("log", removeFrom(event.node(), log));
        }
        return new TraceEvent(
                event.action(), event.node(), msg, event.sent(), event.value(), event.voters(), state, event.unknown());
    }

    public TraceHeader removeFrom(TraceHeader header) {
        if (lastTerms.isEmpty()) {
            return header;
        }
        Map<String, Map<String, Object>> initial = new LinkedHashMap<>();
        header.initial().forEach((server, reported) -> {
            Map<String, Object> state = new LinkedHashMap<>(reported);
            state.computeIfPresent(
                    "log", (field, log) -> log instanceof LogChange change ? removeFrom(server, change) : log);
            initial.put(server, state);
        });
        return new TraceHeader(
                header.version(),
                header.servers(),
                header.observes(),
                header.about(),
                header.omits(),
                header.quorums(),
                initial,
                header.membership(),
                header.late(),
                header.witnesses());
    }

    /** A server's log change without the unknown values. For a witness, only the log size after the change. */
    private Object removeFrom(String server, LogChange log) {
        return witnesses.contains(server)
                ? sizeAfter(log)
                : new LogChange(log.from(), removeFrom(log.from(), log.entries()));
    }

    private static LogSize sizeAfter(LogChange log) {
        List<Entry> entries = log.entries();
        long length = log.from() - 1 + entries.size();
        long unlisted = length == 0 ? 0 : LogSize.UNKNOWN;
        return new LogSize(
                length,
                entries.isEmpty() ? unlisted : entries.get(entries.size() - 1).term());
    }

    private List<Entry> removeFrom(long from, List<?> entries) {
        List<Entry> known = new ArrayList<>(entries.size());
        for (Object each : entries) {
            if (each instanceof Entry entry) {
                boolean isUnknown = entry.voters() == null && isUnknown(from + known.size(), entry.term());
                known.add(isUnknown ? new Entry(entry.term(), Entries.OMITTED) : entry);
            }
        }
        return known;
    }
}
