package dev.checkedraft.validate;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds contradictions in a trace without the spec: two reports that cannot both be true by the theorems of the Raft
 * paper, whatever the trace omits.
 */
final class ContradictionCheck {
    private final TraceHeader header;

    /** The facts reported so far. A key has the server and everything else that determines the fact. */
    private final Map<List<Object>, Object> facts = new HashMap<>();

    /** The messages sent, without their entries. */
    private final List<Map<String, Object>> sent = new ArrayList<>();

    private final Map<String, Map<String, Object>> known = new HashMap<>();
    private final Map<String, @Nullable List<Entry>> logs = new HashMap<>();
    private final Map<Integer, Entry> committed = new HashMap<>();

    private ContradictionCheck(TraceHeader header) {
        this.header = header;
    }

    /** The first contradiction in a trace; null if there is none. */
    static @Nullable String find(TraceHeader header, List<TraceEvent> events) {
        ContradictionCheck facts = new ContradictionCheck(header);
        for (String server : header.servers()) {
            String found = facts.check(server, false, header.initial().getOrDefault(server, Map.of()));
            if (found != null) {
                return "initial: " + found;
            }
        }
        for (int k = 0; k < events.size(); k++) {
            TraceEvent event = events.get(k);
            String found = event.action().isRead() ? null : facts.check(event);
            if (found != null) {
                return "event " + k + ": " + found;
            }
        }
        return null;
    }

    /** Whether a message may have been sent before a trace that begins with an initial state of its sender. */
    private boolean mayPrecede(Map<String, Object> message) {
        Map<String, Object> sender = header.initial().getOrDefault(String.valueOf(message.get("from")), Map.of());
        return sender.get("currentTerm") instanceof Long first
                && (!(message.get("term") instanceof Long term) || term <= first);
    }

    private @Nullable String check(TraceEvent event) {
        Map<String, Object> msg = event.msg();
        if (event.action().isSend() && msg != null) {
            sent.add(message(event.action().told(), msg));
        } else if (msg != null && !mayBeOmitted(event.action())) {
            Map<String, Object> handled = message(event.action().told(), msg);
            if (!mayPrecede(handled) && sent.stream().noneMatch(each -> agree(each, handled))) {
                return "handles a message that was never sent";
            }
        }
        if (event.sent() != null && !event.action().is(Action.START_ELECTION)) {
            sent.add(message(event.action().sends(), event.sent()));
        }
        Map<String, Object> answer = event.sent();
        if (answer != null && Boolean.TRUE.equals(answer.get("voteGranted")) && event.msg() != null) {
            Object candidate = answer.getOrDefault("to", event.msg().get("from"));
            if (candidate != null && isOther(List.of("votes", event.node(), answer.get("term")), candidate)) {
                return "a vote for two candidates";
            }
        }
        String found = check(event.node(), event.action().is(Action.RESTART), event.state());
        List<Entry> log = logs.get(event.node());
        boolean acknowledges = answer != null && event.action() != TraceAction.HANDLE_REQUEST_VOTE;
        return found == null
                        && acknowledges
                        && log != null
                        && Boolean.TRUE.equals(answer.get("success"))
                        && (Long) answer.get("matchIndex") > log.size()
                ? "acknowledges more than it has"
                : found;
    }

    private boolean mayBeOmitted(TraceAction action) {
        return action.is(Action.HANDLE_REQUEST_VOTE)
                || action == TraceAction.IGNORE
                || (action.is(Action.HANDLE_APPEND_ENTRIES) && !header.omits().isEmpty());
    }

    private static Map<String, Object> message(@Nullable TraceMessage kind, Map<String, Object> reported) {
        Map<String, Object> message = new HashMap<>(reported);
        message.put("type", String.valueOf(kind));
        message.remove("entries");
        return message;
    }

    private static boolean agree(Map<String, Object> a, Map<String, Object> b) {
        return a.entrySet().stream()
                .allMatch(field -> field.getValue().equals(b.getOrDefault(field.getKey(), field.getValue())));
    }

    private @Nullable String check(String server, boolean restarts, Map<String, Object> state) {
        Map<String, Object> before = known.getOrDefault(server, Map.of());
        Map<String, Object> now = new HashMap<>(state);
        header.late().forEach(now::remove);
        header.observes().stream()
                .filter(before::containsKey)
                .forEach(field -> now.putIfAbsent(field, before.get(field)));
        known.put(server, now);
        Object term = now.get("currentTerm");
        if (number(now, "currentTerm") < number(before, "currentTerm")) {
            return "the term goes back";
        }
        if (term != null && "Leader".equals(now.get("role")) && isOther(List.of("leads", term), server)) {
            return "two leaders of a term";
        }
        if (term != null
                && now.get("votedFor") instanceof Optional<?> vote
                && (vote.isPresent()
                        ? isOther(List.of("votes", server, term), vote.get())
                        : facts.containsKey(List.of("votes", server, term)))) {
            return "another vote in the same term";
        }
        if (!restarts && number(now, "commitIndex") < number(before, "commitIndex")) {
            return "the commit index goes back";
        }
        return log(server, state.get("log"), number(now, "commitIndex"), number(now, TraceEvent.STORED));
    }

    private @Nullable String log(String server, @Nullable Object reported, long commit, long stored) {
        List<Entry> log = logs.getOrDefault(server, List.of());
        if (reported instanceof LogSize size) {
            boolean isSame = log != null
                    && size.length() == log.size()
                    && (log.isEmpty() || log.get(log.size() - 1).term() == size.lastTerm());
            log = isSame ? log : null;
            if (commit > size.length() || stored > size.length()) {
                return "more is committed or stored than there is";
            }
        } else if (reported instanceof LogChange change) {
            boolean isWhole = change.from() == 1 || (log != null && change.from() <= log.size() + 1);
            List<Entry> whole = isWhole && log != null
                    ? new ArrayList<>(log.subList(0, (int) change.from() - 1))
                    : new ArrayList<>();
            whole.addAll(change.entries());
            log = isWhole ? whole : null;
        } else if (!header.observes().contains("log")) {
            log = null;
        }
        logs.put(server, log);
        if (log == null) {
            return null;
        }
        if (commit > log.size() || stored > log.size()) {
            return "more is committed or stored than there is";
        }
        for (int k = 0; k < commit; k++) {
            if (!Objects.requireNonNullElse(committed.putIfAbsent(k, log.get(k)), log.get(k))
                    .equals(log.get(k))) {
                return "two entries are committed at index " + (k + 1);
            }
        }
        return null;
    }

    private boolean isOther(List<Object> about, Object what) {
        Object before = facts.putIfAbsent(about, what);
        return before != null && !before.equals(what);
    }

    private static long number(Map<String, Object> state, String field) {
        return state.get(field) instanceof Long number ? number : 0;
    }
}
