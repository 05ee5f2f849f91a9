package dev.checkedraft.validate;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** An excerpt of a run, in one of the forms that a trace may have. */
final class Excerpt {
    private static final Set<String> FIELDS = Set.of("currentTerm", "votedFor", "role", "commitIndex", "log");
    /** The events of a run in which a rare event is sought. */
    private static final int LONG = 3_000;

    final Random random;
    final long added;
    final boolean hasFullLogs;
    final boolean reportsChanges;
    final boolean isLate;
    final boolean omitsSends;
    final boolean omitsTerms;
    /** The field of the state that the events omit; empty if none. */
    final String omitted;

    final List<String> servers;
    final Map<String, Map<String, Object>> states = new LinkedHashMap<>();
    final List<TraceEvent> events = new ArrayList<>();
    final TraceHeader header;

    Excerpt(int seed) {
        this(seed, TestRuns.events(seed, servers(seed), 350), 60 + random(seed).nextInt(150));
    }

    private static int servers(int seed) {
        return seed % 3 == 0 ? 5 : 3;
    }

    private static Random random(int seed) {
        // The first numbers of Random are similar for similar seeds.
        return new Random(seed * 0x9E3779B97F4A7C15L);
    }

    private Excerpt(int seed, List<TraceEvent> run, int begin) {
        random = random(seed);
        hasFullLogs = seed % 4 == 0;
        added = hasFullLogs ? 0 : List.of(0L, 20_000L, 1_000_000L, 137_000_000L).get(random.nextInt(4));
        reportsChanges = random.nextBoolean();
        isLate = random.nextInt(4) == 0;
        omitsSends = random.nextInt(4) == 0;
        omitsTerms = random.nextInt(4) == 0;
        omitted = List.of("", "", "", "votedFor", "role").get(random.nextInt(5));
        servers = TestRuns.header(servers(seed)).servers();
        run.subList(0, begin).forEach(this::apply);
        Map<String, Map<String, Object>> initial = new LinkedHashMap<>();
        for (String server : servers) {
            Map<String, Object> state = states.computeIfAbsent(server, name -> new HashMap<>());
            Map<String, Object> begins = new LinkedHashMap<>(reported(state));
            if ("Leader".equals(state.get("role"))) {
                begins.put("matchIndex", indexes((Map<?, ?>) state.get("matchIndex")));
            } else {
                begins.remove("role");
            }
            initial.put(server, begins);
        }
        Set<String> observed = new HashSet<>(reportsChanges ? FIELDS : Set.of());
        observed.remove(omitted);
        observed.remove(isLate ? "commitIndex" : "");
        header = new TraceHeader(
                TraceHeader.ANY_RAFT,
                servers,
                observed,
                Map.of(),
                omitsSends ? Set.of("SendAppendEntries") : Set.of(),
                null,
                initial,
                null,
                isLate ? Set.of("commitIndex") : Set.of());
        for (TraceEvent event : run.subList(begin, run.size())) {
            apply(event);
            if (!omitsSends || !event.action().isSend()) {
                events.add(told(event));
            }
        }
    }

    /**
     * An excerpt in which a server replaces the last entry of its log, which it reports as committed, though it was not;
     * null if no server of the run replaces any.
     */
    static @Nullable Excerpt withReplacedCommit(int seed) {
        List<TraceEvent> run = TestRuns.events(seed, servers(seed), LONG);
        Map<String, Map<String, Object>> states = new HashMap<>();
        // By server, the event that appended each entry.
        Map<String, List<Integer>> appended = new HashMap<>();
        for (int k = 0; k < run.size(); k++) {
            String server = run.get(k).node();
            List<Entry> before = log(states.getOrDefault(server, Map.of()));
            apply(run.get(k), states);
            List<Entry> after = log(states.get(server));
            int same = 0;
            while (same < before.size()
                    && same < after.size()
                    && before.get(same).equals(after.get(same))) {
                same++;
            }
            List<Integer> events = appended.computeIfAbsent(server, name -> new ArrayList<>());
            // A longer log would not show the term of the entry that replaces the last one.
            if (same < before.size() && after.size() <= before.size()) {
                int first = events.get(before.size() - 1) + 1;
                int begin = first + random(seed).nextInt(k - first + 1);
                Excerpt excerpt = new Excerpt(seed, run.subList(0, Math.min(k + 100, run.size())), begin);
                excerpt.commit(server, before.size());
                return excerpt;
            }
            events.subList(Math.min(same, events.size()), events.size()).clear();
            while (events.size() < after.size()) {
                events.add(k);
            }
        }
        return null;
    }

    /** Reports that a server had committed this entry from the start until it crashed or replaced the entry. */
    private void commit(String server, int index) {
        long committed = added + index;
        header.initial().get(server).put("commitIndex", committed);
        for (TraceEvent event : events) {
            if (event.node().equals(server) && event.action().is(Action.RESTART)) {
                return;
            }
            if (event.node().equals(server) && event.state().get("commitIndex") instanceof Long known) {
                event.state().put("commitIndex", Math.max(known, committed));
            }
        }
    }

    /**
     * An excerpt in which a leader reads by its lease although it lacks a committed entry; null if the run has no such
     * leader.
     */
    static @Nullable Excerpt withStaleRead(int seed) {
        List<TraceEvent> run = TestRuns.events(seed, servers(seed), LONG);
        Map<String, Map<String, Object>> states = new HashMap<>();
        for (int k = 0; k < run.size(); k++) {
            apply(run.get(k), states);
            long committed = states.values().stream()
                    .mapToLong(Excerpt::commitIndex)
                    .max()
                    .orElse(0);
            for (Map.Entry<String, Map<String, Object>> server : states.entrySet()) {
                if ("Leader".equals(server.getValue().get("role")) && commitIndex(server.getValue()) < committed) {
                    int begin = random(seed).nextInt(k + 1);
                    Excerpt excerpt = new Excerpt(seed, run.subList(0, k + 1), Math.max(begin, k - 200));
                    excerpt.events.add(new TraceEvent(
                            TraceAction.LEASE_READ, server.getKey(), null, null, "r1", Map.of(), Set.of()));
                    return excerpt;
                }
            }
        }
        return null;
    }

    private static long commitIndex(Map<String, Object> state) {
        return state.get("commitIndex") instanceof Long index ? index : 0;
    }

    private void apply(TraceEvent event) {
        apply(event, states);
    }

    private static void apply(TraceEvent event, Map<String, Map<String, Object>> states) {
        Map<String, Object> state = states.computeIfAbsent(event.node(), node -> new HashMap<>());
        event.state().forEach((field, value) -> {
            if (value instanceof LogChange change) {
                List<Entry> log = new ArrayList<>(log(state).subList(0, (int) change.from() - 1));
                log.addAll(change.entries());
                state.put(field, new LogChange(1, log));
            } else if (field.equals("matchIndex") && state.get(field) instanceof Map<?, ?> before) {
                Map<Object, Object> all = new LinkedHashMap<>(before);
                all.putAll((Map<?, ?>) value);
                state.put(field, all);
            } else {
                state.put(field, value);
            }
        });
    }

    private static List<Entry> log(Map<String, Object> state) {
        return state.get("log") instanceof LogChange change ? change.entries() : List.of();
    }

    private Map<String, Object> indexes(Map<?, ?> matches) {
        Map<String, Object> raised = new LinkedHashMap<>();
        if (matches != null) {
            matches.forEach((server, index) -> raised.put(String.valueOf(server), added + (Long) index));
        }
        return raised;
    }

    private LogSize size(List<Entry> entries, long before) {
        long length = before + entries.size();
        return new LogSize(length, entries.isEmpty() ? (length == 0 ? 0 : 1) : term(entries));
    }

    private long term(List<Entry> entries) {
        return raisedTerm(entries.get(entries.size() - 1).term());
    }

    /** The entries before the run are of term 1. */
    private long raisedTerm(long term) {
        return added == 0 ? term : term + 1;
    }

    private Map<String, Object> reported(Map<String, Object> state) {
        Map<String, Object> reported = new LinkedHashMap<>();
        for (String field : FIELDS) {
            Object value = state.get(field);
            if (field.equals("log")) {
                reported.put(field, hasFullLogs ? new LogChange(1, log(state)) : size(log(state), added));
            } else if (field.equals("commitIndex")) {
                reported.put(field, added + (value instanceof Long index ? index : 0));
            } else if (field.equals("currentTerm")) {
                reported.put(field, raisedTerm(value instanceof Long term ? term : 0));
            } else if (value != null) {
                reported.put(field, value);
            }
        }
        return reported;
    }

    private TraceEvent told(TraceEvent event) {
        Map<String, Object> state = event.action().isSend() ? new HashMap<>() : reported(states.get(event.node()));
        state.remove(omitted);
        return new TraceEvent(
                event.action(),
                event.node(),
                message(event.msg()),
                message(event.sent()),
                event.value(),
                state,
                Set.of());
    }

    private Map<String, Object> message(Map<String, Object> fields) {
        if (fields == null) {
            return null;
        }
        Map<String, Object> raised = new LinkedHashMap<>();
        fields.forEach((field, value) -> {
            if (omitsTerms && field.equals("prevLogTerm")) {
                return;
            }
            if (value instanceof Long number) {
                boolean isTerm = field.equals("term") || field.endsWith("Term");
                raised.put(field, isTerm ? raisedTerm(number) : added + number);
            } else if (value instanceof List<?> entries && !hasFullLogs) {
                List<Entry> list = entries.stream().map(Entry.class::cast).toList();
                raised.put(field, list.isEmpty() ? new LogSize(0, 0) : new LogSize(list.size(), term(list)));
            } else {
                raised.put(field, value);
            }
        });
        return raised;
    }

    Verdict verdict() {
        TraceValidator validator = TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "trace");
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }

    /** The verdict if each server has a trace of its own. */
    Verdict mergedVerdict() {
        Merger merger =
                new Merger(TraceValidator.open(header, ValidatorOptions.DEFAULT.anyRaft(), "trace"), servers.size());
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            merger.add(servers.indexOf(event.node()), event, new TraceLocation(event.node(), k + 2));
        }
        for (int k = 0; k < servers.size(); k++) {
            merger.end(k);
        }
        merger.drain();
        return merger.verdict();
    }

    @Override
    public String toString() {
        return "added " + added + ", full logs " + hasFullLogs + ", observes " + header.observes() + ", late " + isLate
                + ", omits sends " + omitsSends + ", omits prevLogTerm " + omitsTerms
                + ", omits " + omitted;
    }
}
