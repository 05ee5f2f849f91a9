package dev.checkedraft.invariant;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.replay.messages.UnloggedSends;
import dev.checkedraft.spec.evaluation.State;
import dev.checkedraft.spec.invariant.Literal;
import dev.checkedraft.spec.result.TlaValue;
import dev.checkedraft.trace.LogSize;
import dev.checkedraft.trace.Membership;
import dev.checkedraft.trace.ReportedEvent;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.TraceAction;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import dev.checkedraft.trace.TraceMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The variables of the spec, as a trace has reported them so far. Nothing is derived from the spec: a variable that the
 * trace omits is unknown.
 */
final class ReportedVariables {
    static final String MESSAGES = "messages";

    /** The maximum size of {@code messages}. A formula reads all messages after each step, so the time grows quadratically. */
    private static final int MAX_MESSAGES = 5_000;

    /** The constants that collect the values and configurations seen in entries. They become unknown once any log is unknown. */
    private static final Set<String> ENTRY_CONSTANTS = Set.of("Value", "Configurations");

    /** The fields whose default initial values do not apply to a server that starts as leader. */
    private static final List<String> LEADER_FIELDS = List.of("matchIndex", "votesGranted", "votesRefused");

    private static final TlaValue NONE = new TlaValue.Set(Set.of());

    private final TraceHeader header;
    private final State state;

    /** The variables and constants that some formula reads. The others are not kept. */
    private final Set<String> wanted;

    /** For each variable, the servers for which its value is unknown, each with the reason. */
    private final Map<String, Map<String, String>> unknown = new HashMap<>();

    private final Map<String, Map<String, TlaValue>> matchIndex = new HashMap<>();
    private final Map<String, List<Entry>> logs = new HashMap<>();
    private final Set<String> changed = new HashSet<>();
    private int messages;

    /** Receives the value of each entry that is read. */
    private final Consumer<String> seen;

    private ReportedVariables(TraceHeader header, State state, Set<String> wanted, Consumer<String> seen) {
        this.seen = seen;
        this.header = header;
        this.state = state;
        this.wanted = new HashSet<>(wanted);
        if (!Collections.disjoint(wanted, ENTRY_CONSTANTS)) {
            this.wanted.add("log");
        }
    }

    /** Gives {@code state} the constants and the first state of a trace. */
    static ReportedVariables start(
            TraceHeader header, State state, Set<String> wanted, boolean isOfMembers, Consumer<String> seen) {
        ReportedVariables variables = new ReportedVariables(header, state, wanted, seen);
        variables.setConstants(isOfMembers);
        variables.setInitialState();
        return variables;
    }

    private void setConstants(boolean isOfMembers) {
        TlaValue servers = set(header.servers().stream().map(Literal::server).toList());
        state.set("Server", servers);
        state.set("Value", NONE);
        state.set("NoOp", Literal.NO_OP);
        state.set("Nil", Literal.NIL);
        if (isOfMembers) {
            Membership membership = header.membership();
            state.set("Initial", membership == null ? set(List.of(servers)) : configuration(membership.voters()));
            state.set("Configurations", NONE);
        }
    }

    private void setInitialState() {
        state.set("currentTerm", forAll(number(0L)));
        state.set("votedFor", forAll(Literal.NIL));
        state.set("log", forAll(new TlaValue.Tuple(List.of())));
        state.set("role", forAll(new TlaValue.Str("Follower")));
        state.set("commitIndex", forAll(number(0L)));
        state.set("votesGranted", forAll(NONE));
        state.set("votesRefused", forAll(NONE));
        state.set("matchIndex", forAll(forAll(number(0L))));
        state.set(MESSAGES, NONE);
        header.initial().forEach(this::begin);
        for (String server : header.witnesses()) {
            markUnknown("log", server, server + " is a witness, whose log has no values");
        }
        if (!header.initial().isEmpty()) {
            markMessagesUnknown("the trace begins in the middle of a run, without the messages sent before");
        } else if (UnloggedSends.exist(header.omits())) {
            markMessagesUnknown("the trace omits messages that leaders send");
        }
    }

    /** Why one of these variables is unknown; null if all are known. */
    @Nullable
    String whyUnknown(Set<String> variables) {
        for (String variable : variables) {
            Map<String, String> reasons = unknown.getOrDefault(variable, Map.of());
            if (!reasons.isEmpty()) {
                return reasons.values().iterator().next();
            }
        }
        return null;
    }

    /** Applies an event; returns the variables and constants that it may have changed. */
    Set<String> apply(TraceEvent event) {
        changed.clear();
        String server = event.node();
        event.state()
                .forEach((name, value) ->
                        report(server, name, value instanceof LogSize size ? withEntries(event, size) : value));
        if (!event.action().isRead() && !event.action().isSend() && event.action() != TraceAction.HANDLE_REJOIN) {
            markOmitted(event);
        }
        noteEntries(event.msg());
        noteEntries(event.sent());
        if (wanted.contains(MESSAGES) && whyUnknown(Set.of(MESSAGES)) == null) {
            send(event);
        }
        return changed;
    }

    // --------------------------------------------------------------------------------------------------------- servers

    private void begin(String server, Map<String, Object> fields) {
        if (fields.getOrDefault("role", "").equals("Leader")) {
            for (String field : LEADER_FIELDS) {
                if (!header.observes().contains(field) || header.late().contains(field)) {
                    markUnknown(field, server, "the trace does not report " + field + " of the leader " + server);
                }
            }
        }
        fields.forEach((name, value) -> report(server, name, value));
    }

    /** Marks the state fields as unknown that an event may have changed, but does not report. */
    private void markOmitted(TraceEvent event) {
        for (String field : wanted) {
            boolean isObserved =
                    header.observes().contains(field) && !event.unknown().contains(field);
            if (StateField.named(field) != null && !isObserved && !event.state().containsKey(field)) {
                markUnknown(field, event.node(), "the trace does not report " + field);
            }
        }
    }

    private void report(String server, String field, Object value) {
        if (!wanted.contains(field)) {
            return;
        }
        changed.add(field);
        TlaValue at = Literal.server(server);
        if (header.late().contains(field)) {
            markUnknown(field, server, "the trace reports " + field + " late");
        } else if (field.equals("log")) {
            reportLog(server, value);
        } else if (value instanceof Map<?, ?> indexes) {
            reportMatchIndex(server, indexes);
        } else {
            state.set(field, at, field.equals("role") ? new TlaValue.Str(value.toString()) : value(value));
            markKnown(field, server);
        }
    }

    /**
     * Recovers the entries of a log that the event reports only by size, as a {@link LogChange}; returns {@code size} if it
     * cannot. A restart keeps a prefix of the server's own log, and a snapshot is a prefix of its sender's log.
     */
    private Object withEntries(TraceEvent event, LogSize size) {
        if (size.length() == 0 || (event.action() == TraceAction.RESTART && hasPrefix(event.node(), size))) {
            return new LogChange(size.length() + 1, List.of());
        }
        Map<String, Object> message = event.msg();
        if (message == null || !Objects.equals(size, message.get("entries"))) {
            return size;
        }
        String sender = String.valueOf(message.get("from"));
        return hasPrefix(sender, size)
                ? new LogChange(
                        1, List.copyOf(logs.getOrDefault(sender, List.of()).subList(0, (int) size.length())))
                : size;
    }

    private boolean hasPrefix(String server, LogSize size) {
        List<Entry> log = logs.getOrDefault(server, List.of());
        return isLogKnown(server)
                && size.length() <= log.size()
                && log.get((int) size.length() - 1).term() == size.lastTerm();
    }

    private boolean isLogKnown(String server) {
        return !unknown.getOrDefault("log", Map.of()).containsKey(server);
    }

    private void reportLog(String server, Object value) {
        if (!(value instanceof LogChange change)) {
            markUnknown("log", server, "the trace reports only the length of a log, not its entries");
            return;
        }
        List<Entry> log = logs.computeIfAbsent(server, first -> new ArrayList<>());
        boolean continues = change.from() <= log.size() + 1L && isLogKnown(server);
        if (header.witnesses().contains(server) || (change.from() > 1 && !continues)) {
            markUnknown("log", server, "the trace does not report all entries of a log");
            return;
        }
        List<TlaValue> entries = change.entries().stream().map(this::entry).toList();
        state.splice("log", Literal.server(server), (int) change.from() - 1, entries);
        log.subList((int) change.from() - 1, log.size()).clear();
        log.addAll(change.entries());
        markKnown("log", server);
    }

    /** Updates a server's {@code matchIndex}. An event reports only the indexes that have changed. */
    private void reportMatchIndex(String server, Map<?, ?> indexes) {
        Map<String, TlaValue> own = matchIndex.computeIfAbsent(server, first -> new HashMap<>());
        indexes.forEach((peer, index) -> own.put(String.valueOf(peer), number(index)));
        Map<TlaValue, TlaValue> values = new LinkedHashMap<>();
        header.servers().forEach(peer -> values.put(Literal.server(peer), own.getOrDefault(peer, number(0L))));
        state.set("matchIndex", Literal.server(server), new TlaValue.Function(values));
        if (header.servers().stream().allMatch(peer -> peer.equals(server) || indexes.containsKey(peer))) {
            markKnown("matchIndex", server);
        } else if (!header.observes().contains("matchIndex")) {
            markUnknown("matchIndex", server, "the trace does not report all of matchIndex");
        }
    }

    private void markUnknown(String variable, String server, String why) {
        unknown.computeIfAbsent(variable, first -> new LinkedHashMap<>()).putIfAbsent(server, why);
        if (variable.equals("log")) {
            ENTRY_CONSTANTS.forEach(constant -> markUnknown(constant, "", why));
        }
    }

    private void markKnown(String variable, String server) {
        Map<String, String> reasons = unknown.get(variable);
        if (reasons != null) {
            reasons.remove(server);
        }
    }

    // -------------------------------------------------------------------------------------------------------- messages

    private void send(TraceEvent event) {
        ReportedEvent reported = new ReportedEvent(event);
        TraceMessage kind = reported.outgoingKind();
        if (kind == null) {
            return;
        }
        Map<String, Object> told = reported.outgoingFields();
        Map<String, Object> fields = new HashMap<>(told == null ? Map.of() : told);
        fields.put("from", event.node());
        if (event.action() == TraceAction.START_ELECTION) {
            for (String peer : header.servers()) {
                if (!peer.equals(event.node())) {
                    fields.put("to", peer);
                    add(kind, fields);
                }
            }
            return;
        }
        Map<String, Object> handled = event.action().isSend() ? null : event.msg();
        if (handled != null && handled.get("from") instanceof String sender && !sender.isEmpty()) {
            fields.put("to", sender);
        }
        add(kind, fields);
    }

    private void add(TraceMessage kind, Map<String, Object> fields) {
        Map<String, TlaValue> message = new LinkedHashMap<>();
        for (String name : kind.fields()) {
            Object value = fields.get(name);
            if (name.equals("type")) {
                message.put(name, new TlaValue.Str(kind.label()));
            } else if (name.equals("entries") && value instanceof List<?> entries) {
                message.put(name, entries(entries));
            } else if (value == null || name.equals("entries")) {
                markMessagesUnknown("the trace does not report " + name + " of each " + kind.label() + " sent");
                return;
            } else {
                message.put(name, value(value));
            }
        }
        if (state.add(MESSAGES, new TlaValue.Struct(message))) {
            changed.add(MESSAGES);
            if (++messages > MAX_MESSAGES) {
                markMessagesUnknown("the trace has more than " + MAX_MESSAGES + " different messages");
            }
        }
    }

    private void markMessagesUnknown(String why) {
        markUnknown(MESSAGES, "", why);
    }

    // ---------------------------------------------------------------------------------------------------------- values

    /**
     * Adds the values in a message's entries to the constants, so that these do not depend on whether a formula reads
     * messages.
     */
    private void noteEntries(@Nullable Map<String, Object> message) {
        boolean isWanted = !Collections.disjoint(wanted, ENTRY_CONSTANTS);
        if (isWanted && message != null && message.get("entries") instanceof List<?> entries) {
            entries(entries);
        }
    }

    private TlaValue entries(List<?> entries) {
        List<TlaValue> values = new ArrayList<>();
        for (Object each : entries) {
            if (each instanceof Entry entry) {
                values.add(entry(entry));
            }
        }
        return new TlaValue.Tuple(values);
    }

    /** Converts an entry, and adds its value to the constant {@code Value} or {@code Configurations}. */
    private TlaValue entry(Entry entry) {
        Voters voters = entry.voters();
        TlaValue value = Literal.value(entry.value());
        seen.accept(entry.value());
        if (voters != null) {
            value = configuration(voters);
            grow("Configurations", value);
        } else if (!entry.isNoOp()) {
            grow("Value", value);
        }
        return new TlaValue.Struct(Map.of("term", number(entry.term()), "value", value));
    }

    private void grow(String constant, TlaValue value) {
        if (wanted.contains(constant) && state.add(constant, value)) {
            changed.add(constant);
        }
    }

    private static TlaValue configuration(Voters voters) {
        return set(voters.sets().stream().map(ReportedVariables::value).toList());
    }

    /** Converts a number, a boolean, a server name, an optional vote, or a list of servers. */
    private static TlaValue value(@Nullable Object value) {
        return switch (value) {
            case Boolean flag -> new TlaValue.Bool(flag);
            case String server -> Literal.server(server);
            case Optional<?> vote -> vote.isPresent() ? value(vote.get()) : Literal.NIL;
            case List<?> servers ->
                set(servers.stream().map(ReportedVariables::value).toList());
            case null, default -> number(value);
        };
    }

    private static TlaValue number(@Nullable Object value) {
        if (value instanceof Long number) {
            return new TlaValue.Int(Math.toIntExact(number));
        }
        throw new IllegalArgumentException("expected a number, not " + value);
    }

    private static TlaValue set(Collection<? extends TlaValue> elements) {
        return new TlaValue.Set(new LinkedHashSet<>(elements));
    }

    private TlaValue forAll(TlaValue value) {
        Map<TlaValue, TlaValue> values = new LinkedHashMap<>();
        header.servers().forEach(server -> values.put(Literal.server(server), value));
        return new TlaValue.Function(values);
    }
}
