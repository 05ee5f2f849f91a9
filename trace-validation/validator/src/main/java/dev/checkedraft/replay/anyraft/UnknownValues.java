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
 * Removes the values of initial entries that the header does not list. If the header gives only the length of some log,
 * the values of its entries are unknown and cannot be compared. So they are removed from everything that the header and
 * the events report. So are the values that a witness gets and stores: the spec has those that the leader appended.
 */
public final class UnknownValues {
    /**
     * The last terms of the logs known only by length. The key is the length; of equally long logs, the highest term
     * counts.
     */
    private final TreeMap<Long, Long> lastTerms = new TreeMap<>();

    /** By term, the length of its leader's initial log. Later entries of that term are new, and their values known. */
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
                // A server that has lost the election may look like its winner.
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

    /** The change of a server's log without unknown values; for a witness, the size of the log after it. */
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
