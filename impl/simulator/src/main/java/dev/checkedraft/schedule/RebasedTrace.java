package dev.checkedraft.schedule;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceSink;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Rebases the trace of a cluster that started with a high term and a long log ({@link Setup#baseTerm}, {@link Setup#baseLog}), so
 * that it reads like that of a cluster that started empty.
 *
 * <p>The two are equivalent for the spec, which only compares terms and adds 1 to them. The initial entries are in every log and
 * older than any leader's term, so they are never missing, never conflict, and are committed only together with later ones. A
 * term below the base, which no correct core produces, is mapped to a number that no run reaches, so that validation fails.
 */
public final class RebasedTrace {
    private final long baseTerm;
    private final long baseLog;

    private RebasedTrace(Setup setup) {
        this.baseTerm = setup.baseTerm();
        this.baseLog = setup.baseLog();
    }

    /** Returns a sink that rebases events; {@code sink} itself if the cluster starts empty. */
    public static TraceSink of(Setup setup, TraceSink sink) {
        return startsEmpty(setup) || TraceSink.NONE.equals(sink) ? sink : event -> sink.accept(rebased(setup, event));
    }

    /** Rebases one event. */
    public static TraceEvent rebased(Setup setup, TraceEvent event) {
        return startsEmpty(setup) ? event : new RebasedTrace(setup).rebase(event);
    }

    public static boolean startsEmpty(Setup setup) {
        return setup.baseTerm() == 0 && setup.baseLog() == 0;
    }

    private TraceEvent rebase(TraceEvent event) {
        Long read = event.index();
        return new TraceEvent(
                event.action(),
                event.node(),
                message(event.msg()),
                message(event.sent()),
                event.value(),
                event.voters(),
                state(event.state()),
                event.unknown(),
                read == null ? null : index(read));
    }

    private long term(long term) {
        return term < baseTerm ? TraceEvent.MAX_NUMBER : Math.min(term - baseTerm, TraceEvent.MAX_NUMBER);
    }

    private long index(long index) {
        return Math.max(0, index - baseLog);
    }

    /** Rebases the terms of entries, and drops the first {@code known} entries, which belong to the initial log. */
    private List<Entry> entries(List<?> entries, long known) {
        List<Entry> shifted = new ArrayList<>();
        int index = 0;
        for (Object element : entries) {
            if (element instanceof Entry entry && index++ >= known) {
                shifted.add(entry.in(Math.max(1, term(entry.term()))));
            }
        }
        return shifted;
    }

    private @Nullable Map<String, Object> message(@Nullable Map<String, Object> fields) {
        if (fields == null) {
            return null;
        }
        Map<String, Object> shifted = new LinkedHashMap<>(fields);
        shifted.computeIfPresent("term", (name, term) -> term((Long) term));
        shifted.computeIfPresent("leaderCommit", (name, index) -> index((Long) index));
        shifted.computeIfPresent("matchIndex", (name, index) -> index((Long) index));
        position(shifted, "lastLogIndex", "lastLogTerm");
        Object prevLogIndex = fields.get("prevLogIndex");
        position(shifted, "prevLogIndex", "prevLogTerm");
        if (prevLogIndex instanceof Long prev && fields.get("entries") instanceof List<?> list) {
            shifted.put("entries", entries(list, baseLog - prev));
        }
        return shifted;
    }

    /** Rebases a log position (an index and its term). Any position within the initial log becomes index 0, term 0. */
    private void position(Map<String, Object> fields, String indexName, String termName) {
        if (fields.get(indexName) instanceof Long index && fields.get(termName) instanceof Long term) {
            fields.put(indexName, index(index));
            fields.put(termName, index <= baseLog ? 0L : term(term));
        }
    }

    private Map<String, Object> state(Map<String, Object> fields) {
        Map<String, Object> shifted = new LinkedHashMap<>(fields);
        shifted.computeIfPresent("currentTerm", (name, term) -> term((Long) term));
        shifted.computeIfPresent("commitIndex", (name, index) -> index((Long) index));
        if (fields.get("matchIndex") instanceof Map<?, ?> matches) {
            Map<String, Long> from = new LinkedHashMap<>();
            matches.forEach((peer, index) -> {
                if (index instanceof Long match) {
                    from.put(String.valueOf(peer), index(match));
                }
            });
            shifted.put("matchIndex", from);
        }
        if (fields.get("log") instanceof LogChange log) {
            List<Entry> rest = entries(log.entries(), baseLog + 1 - log.from());
            shifted.put("log", new LogChange(Math.max(1, log.from() - baseLog), rest));
        }
        return shifted;
    }
}
