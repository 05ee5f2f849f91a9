package dev.checkedraft.truth;

import dev.checkedraft.truth.LabRaft.Applied;
import dev.checkedraft.truth.LabRaft.Wire;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Decides what harm an input shows. It is naive on purpose, and shares no code with the checks that it judges. */
final class Harm {
    enum Kind {
        TWO_VOTES,
        TWO_LEADERS,
        TWO_VALUES,
        SKIPPED_VALUE,
        COMMIT_BY_FEW,
        STALE_READ
    }

    final Set<Kind> kinds = EnumSet.noneOf(Kind.class);
    private final Map<List<Object>, Object> firsts = new HashMap<>();

    private void once(Kind kind, Object key, Object value) {
        if (!firsts.computeIfAbsent(List.of(kind, key), first -> value).equals(value)) {
            kinds.add(kind);
        }
    }

    // What servers do -------------------------------------------------------------------------------------------------

    private final Map<String, Integer> reached = new HashMap<>();
    /** The ends of the snapshots that each server has accepted. Nobody sees whether its state machine has loaded one. */
    private final Map<String, TreeSet<Integer>> snapshots = new HashMap<>();

    /** Adds the effects of a server's last input. */
    void add(LabRaft node) {
        for (Wire sent : node.sent) {
            if (sent.type().equals("RequestVoteResponse") && sent.flag()) {
                once(Kind.TWO_VOTES, List.of(node.id, sent.term()), sent.to());
            } else if (sent.type().equals("AppendEntries")) {
                once(Kind.TWO_LEADERS, sent.term(), node.id);
            }
        }
        reached.merge(node.id, node.hasInstalled ? node.snapshot : 0, Math::max);
        TreeSet<Integer> ends = snapshots.computeIfAbsent(node.id, first -> new TreeSet<>(Set.of(0)));
        ends.add(node.acceptedSnapshot);
        for (Applied applied : node.values) {
            reached.merge(node.id, ends.lower(applied.index()), Math::max);
            for (int skipped = reached.get(node.id) + 1; skipped < applied.index(); skipped++) {
                if (!firsts.getOrDefault(List.of(Kind.TWO_VALUES, skipped), "").equals("")) {
                    kinds.add(Kind.SKIPPED_VALUE);
                }
            }
            once(Kind.TWO_VALUES, applied.index(), applied.value());
            reached.merge(node.id, applied.index(), Math::max);
        }
    }

    // What files say --------------------------------------------------------------------------------------------------

    private static Map<?, ?> part(Map<?, ?> object, String key) {
        return object.get(key) instanceof Map<?, ?> part ? part : Map.of();
    }

    private static int number(Map<?, ?> object, String key) {
        return object.get(key) instanceof Number number ? number.intValue() : 0;
    }

    /** Writes entries into a log, at an index counted from 0. */
    private static void put(Map<Integer, Object> log, int after, Object entries) {
        List<?> list = entries instanceof List<?> all ? all : List.of();
        for (int k = 0; k < list.size(); k++) {
            log.put(after + k + 1, list.get(k));
        }
    }

    private void commits(Map<Integer, Object> log, int commit) {
        log.forEach((index, entry) -> {
            if (index <= commit) {
                once(Kind.TWO_VALUES, index, entry);
            }
        });
    }

    /** Some server has these entries after an index. */
    private void holds(int after, Object entries) {
        Map<Integer, Object> log = new HashMap<>();
        put(log, after, entries);
        log.forEach((index, entry) -> once(Kind.TWO_VALUES, List.of(index, ((Map<?, ?>) entry).get("term")), entry));
    }

    static Set<Kind> inMessages(List<Map<String, Object>> lines) {
        Harm harm = new Harm();
        Map<Object, Map<Integer, Object>> logs = new HashMap<>();
        for (Map<String, Object> line : lines) {
            if (Boolean.TRUE.equals(line.get("voteGranted"))) {
                harm.once(Kind.TWO_VOTES, List.of(line.get("from"), line.get("term")), line.get("to"));
            } else if (line.containsKey("entries")) {
                harm.once(Kind.TWO_LEADERS, line.get("term"), line.get("from"));
                harm.holds(number(line, "prevLogIndex"), line.get("entries"));
                // A leader for which no other server is known to vote has voted for itself.
                if (lines.stream()
                        .noneMatch(vote -> Boolean.TRUE.equals(vote.get("voteGranted"))
                                && vote.get("term").equals(line.get("term"))
                                && vote.get("to").equals(line.get("from")))) {
                    harm.once(Kind.TWO_VOTES, List.of(line.get("from"), line.get("term")), line.get("from"));
                }
                Map<Integer, Object> log =
                        logs.computeIfAbsent(List.of(line.get("from"), line.get("term")), first -> new HashMap<>());
                put(log, number(line, "prevLogIndex"), line.get("entries"));
                harm.commits(log, number(line, "leaderCommit"));
            }
        }
        return harm.kinds;
    }

    static boolean observes(Map<String, Object> header, String... names) {
        return header.get("observes") instanceof List<?> fields && fields.containsAll(List.of(names));
    }

    static Set<Kind> inTrace(Map<String, Object> header, List<Map<String, Object>> events) {
        Harm harm = new Harm();
        List<Map<?, ?>> lines = new ArrayList<>();
        part(header, "initial").forEach((node, state) -> lines.add(Map.of("node", node, "state", state)));
        lines.addAll(events);
        Map<Object, Object> terms = new HashMap<>();
        Map<Object, Map<Integer, Object>> logs = new HashMap<>();
        for (Map<?, ?> line : lines) {
            Map<?, ?> state = part(line, "state");
            Map<?, ?> msg = part(line, "msg");
            Object term = state.get("currentTerm");
            // A field that is read late may be from before the step.
            boolean isOfTerm = term != null
                    && (term.equals(terms.put(line.get("node"), term))
                            || List.of().equals(header.get("late"))
                            || !line.containsKey("event"));
            Map<?, ?> change = part(state, "log");
            Map<Integer, Object> log = logs.computeIfAbsent(line.get("node"), first -> new HashMap<>());
            // Unless the header observes the log, an event need not report that entries have replaced others.
            boolean mayHaveChanged = change.isEmpty()
                    && !observes(header, "log")
                    && "HandleAppendEntries".equals(line.get("event"))
                    && !List.of().equals(msg.get("entries"))
                    && !Boolean.FALSE.equals(part(line, "sent").get("success"));
            if (change.containsKey("length") || mayHaveChanged) {
                log.clear();
            } else if (!change.isEmpty()) {
                boolean isAfterGap = number(change, "from") > 1 && !log.containsKey(number(change, "from") - 1);
                log.keySet().removeIf(index -> isAfterGap || index >= number(change, "from"));
                put(log, number(change, "from") - 1, change.get("entries"));
            }
            harm.holds(number(change, "from") - 1, change.get("entries"));
            harm.holds(number(msg, "prevLogIndex"), msg.get("entries"));
            harm.commits(
                    log,
                    "Restart".equals(line.get("event")) && !List.of().equals(header.get("late"))
                            ? 0
                            : number(state, "commitIndex"));
            if (term != null && state.get("votedFor") instanceof String vote && !vote.equals(line.get("node"))) {
                harm.once(Kind.TWO_VOTES, List.of(line.get("node"), number(state, "currentTerm")), vote);
            }
            if (Boolean.TRUE.equals(msg.get("voteGranted"))) {
                harm.once(Kind.TWO_VOTES, List.of(msg.get("from"), number(msg, "term")), msg.get("to"));
            } else if (msg.get("entries") instanceof List<?> entries && !entries.isEmpty()) {
                harm.once(Kind.TWO_LEADERS, msg.get("term"), msg.get("from"));
            }
            if (number(change, "length") > 0 && number(change, "length") <= number(state, "commitIndex")) {
                harm.once(Kind.TWO_VALUES, List.of("term at", number(change, "length")), number(change, "lastTerm"));
            }
            if ("Leader".equals(state.get("role")) && isOfTerm) {
                harm.once(Kind.TWO_LEADERS, state.get("currentTerm"), line.get("node"));
            }
            if (Boolean.TRUE.equals(part(line, "sent").get("voteGranted"))) {
                harm.once(
                        Kind.TWO_VOTES,
                        List.of(line.get("node"), number(part(line, "sent"), "term")),
                        part(line, "msg").get("from"));
            }
        }
        return harm.kinds;
    }

    /** Whether a leader commits an index that fewer than half of the servers have ever been offered. */
    static boolean commitsByFew(Map<String, Object> header, List<Map<String, Object>> events) {
        Map<Object, Integer> offered = new HashMap<>();
        part(header, "initial")
                .forEach((node, state) -> offered.put(
                        node, ((List<?>) part((Map<?, ?>) state, "log").get("entries")).size()));
        for (Map<String, Object> event : events) {
            Map<?, ?> msg = part(event, "msg");
            int entries =
                    msg.get("entries") instanceof List<?> all ? all.size() : number(part(msg, "entries"), "length");
            for (Object server : msg.containsKey("entries") ? List.of(msg.get("from"), msg.get("to")) : List.of()) {
                offered.merge(server, number(msg, "prevLogIndex") + entries, Math::max);
            }
        }
        return !header.containsKey("voters")
                && events.stream().anyMatch(event -> {
                    Map<?, ?> state = part(event, "state");
                    long others = offered.entrySet().stream()
                            .filter(its -> !its.getKey().equals(event.get("node"))
                                    && its.getValue() >= number(state, "commitIndex"))
                            .count();
                    return "Leader".equals(state.get("role"))
                            && number(state, "commitIndex") > 0
                            && 2 * (others + 1) < ((List<?>) header.get("servers")).size();
                });
    }

    /** Whether a server answers a read although it never reports a commit index that another had when the read began. */
    static boolean answersStaleRead(List<Map<String, Object>> events) {
        Map<Object, Integer> commits = new HashMap<>();
        Map<List<Object>, Integer> needed = new HashMap<>();
        Map<Object, Integer> mustReach = new HashMap<>();
        for (Map<String, Object> event : events) {
            Object node = event.get("node");
            commits.merge(node, number(part(event, "state"), "commitIndex"), Math::max);
            if (event.get("event").equals("StartRead")) {
                needed.put(List.of(node, event.get("value")), Collections.max(commits.values()));
            } else if (event.get("event").equals("AnswerRead")) {
                mustReach.merge(node, needed.getOrDefault(List.of(node, event.get("value")), 0), Math::max);
            }
        }
        return mustReach.entrySet().stream()
                .anyMatch(its -> commits.get(its.getKey()) > 0 && commits.get(its.getKey()) < its.getValue());
    }
}
