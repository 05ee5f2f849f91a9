package dev.checkedraft.port;

import dev.checkedraft.core.Action;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.trace.FieldCopies;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.StateFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A port's answer to an input: what it persisted, sent and applied, and its new state. A parsed answer is well-formed:
 * all fields are known and of the right type, and every server named is in the cluster.
 *
 * <p>{@code reuse}, {@code numbered}, {@code with} and {@code refuses} are the handshake, and matter
 * only in the answer to {@code start}.
 *
 * @param saysAction whether the answer has an {@code action} field
 * @param action the spec action that the port performed; null if none, or if the answer does not say
 * @param persist what the port persisted before sending anything
 * @param send the messages sent, as maps of fields
 * @param apply the entries handed to the state machine; null if none
 * @param state the state fields that the port reports, as in a trace event
 * @param error the reason for rejecting the input; null if it was accepted
 * @param reuse whether this process accepts another {@code start}
 * @param numbered whether this process echoes each input's sequence number
 * @param with the optional features that the port supports
 * @param reads the IDs of the reads that this answer completes, served from the applied entries
 * @param refuses whether a leader may reject proposals for a while
 */
public record Answer(
        boolean saysAction,
        @Nullable Action action,
        Persist persist,
        List<Map<String, Object>> send,
        @Nullable LogChange apply,
        Map<String, Object> state,
        @Nullable String error,
        boolean reuse,
        boolean numbered,
        Set<Extra> with,
        List<Long> reads,
        boolean refuses) {
    public Answer {
        send = send.stream().map(FieldCopies::of).toList();
        state = FieldCopies.of(state);
        with = Set.copyOf(with);
        reads = List.copyOf(reads);
    }

    /** The highest value of the optional field {@code protocol} that identifies a port. An adapter's is higher. */
    private static final int PROTOCOL = 2;

    private static final List<String> FIELDS = List.of(
            "action",
            "persist",
            "send",
            "apply",
            "reads",
            "state",
            "error",
            "reuse",
            "numbered",
            "number",
            "protocol",
            "with",
            "refuses");

    /**
     * The part of the durable state that was persisted.
     *
     * @param currentTerm the term; null if not persisted
     * @param saysVote whether {@code votedFor} was persisted, even if it is null
     * @param votedFor the vote; null if none
     * @param log the change to the log; null if none
     * @param snapshot the snapshot with which the log begins from now on; null if it did not change
     */
    public record Persist(
            @Nullable Long currentTerm,
            boolean saysVote,
            @Nullable String votedFor,
            @Nullable LogChange log,
            @Nullable Snapshot snapshot) {
        /** Persisted state without a snapshot change. */
        public Persist(
                @Nullable Long currentTerm, boolean saysVote, @Nullable String votedFor, @Nullable LogChange log) {
            this(currentTerm, saysVote, votedFor, log, null);
        }

        static final Persist NOTHING = new Persist(null, false, null, null);

        public boolean isNothing() {
            return equals(NOTHING);
        }

        Map<String, @Nullable Object> fields() {
            Map<String, @Nullable Object> fields = new LinkedHashMap<>();
            putIf(currentTerm != null, fields, "currentTerm", currentTerm);
            putIf(saysVote, fields, "votedFor", votedFor);
            putIf(log != null, fields, "log", log);
            putIf(snapshot != null, fields, "snapshot", snapshot);
            return fields;
        }
    }

    // Creating answers ------------------------------------------------------------------------------------------------

    /** Creates an answer with this action; null for none, as after an idle tick or a heartbeat. */
    public static Answer did(@Nullable Action action) {
        return withoutEffects(true, action, null);
    }

    /** Creates an answer that rejects the input and changes nothing. */
    public static Answer refused(String why) {
        return withoutEffects(false, null, why);
    }

    /** Creates an answer without an action. The tester infers the action from the input. */
    public static Answer silent() {
        return withoutEffects(false, null, null);
    }

    private static Answer withoutEffects(boolean saysAction, @Nullable Action action, @Nullable String error) {
        return new Answer(
                saysAction,
                action,
                Persist.NOTHING,
                List.of(),
                null,
                Map.of(),
                error,
                false,
                false,
                Set.of(),
                List.of(),
                false);
    }

    /** Returns a copy that also persists the term and vote. */
    public Answer persisting(HardState stored) {
        return persisting(
                new Persist(stored.currentTerm(), true, stored.votedFor(), persist.log(), persist.snapshot()));
    }

    /** Returns a copy that also persists a log change. */
    public Answer persisting(LogChange stored) {
        return persisting(
                new Persist(persist.currentTerm(), persist.saysVote(), persist.votedFor(), stored, persist.snapshot()));
    }

    /** Returns a copy that also persists a snapshot, which replaces the log's prefix. */
    public Answer persisting(Snapshot stored) {
        return persisting(
                new Persist(persist.currentTerm(), persist.saysVote(), persist.votedFor(), persist.log(), stored));
    }

    private Answer persisting(Persist all) {
        return withEffects(all, send, apply, state, reads);
    }

    /** Returns a copy that sends these messages after persisting. */
    public Answer sending(List<? extends Message> messages) {
        return withEffects(persist, messages.stream().map(Message::fields).toList(), apply, state, reads);
    }

    /** Returns a copy that applies these entries to the state machine. */
    public Answer applying(LogChange applied) {
        return withEffects(persist, send, applied, state, reads);
    }

    /** Returns a copy that reports the server's current state. */
    public Answer state(StateFields now) {
        return withEffects(persist, send, apply, now.map(), reads);
    }

    /** This answer without the server's own entry in its matchIndex, which is never checked. */
    public Answer withoutOwnMatchIndex(String server) {
        if (!(state.get("matchIndex") instanceof Map<?, ?> all) || !all.containsKey(server)) {
            return this;
        }
        Map<@Nullable Object, @Nullable Object> others = new LinkedHashMap<>(all);
        others.remove(server);
        Map<String, Object> newState = new LinkedHashMap<>(state);
        newState.put("matchIndex", others);
        return withEffects(persist, send, apply, newState, reads);
    }

    /** Returns a copy that also sends these {@linkplain OptionMessages optional-feature messages}. */
    public Answer advising(List<Map<String, Object>> optionMessages) {
        List<Map<String, Object>> all = new ArrayList<>(send);
        all.addAll(optionMessages);
        return withEffects(persist, all, apply, state, reads);
    }

    /** Returns a copy that completes these reads. */
    public Answer reading(List<Long> answered) {
        return withEffects(persist, send, apply, state, answered);
    }

    private Answer withEffects(
            Persist persist,
            List<Map<String, Object>> send,
            @Nullable LogChange apply,
            Map<String, Object> state,
            List<Long> reads) {
        return new Answer(
                saysAction, action, persist, send, apply, state, error, reuse, numbered, with, reads, refuses);
    }

    /** Adds the handshake fields (reuse, numbered and features), unless the answer is an error. */
    Answer withHandshake(Set<Extra> extras) {
        if (error != null) {
            return this;
        }
        return new Answer(saysAction, action, persist, send, apply, state, null, true, true, extras, reads, refuses);
    }

    /** The answer's fields, as in the protocol. */
    Map<String, @Nullable Object> fields() {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        putIf(saysAction, fields, "action", action == null ? null : action.label());
        if (!persist.isNothing()) {
            fields.put("persist", persist.fields());
        }
        putIf(!send.isEmpty(), fields, "send", send);
        putIf(apply != null, fields, "apply", apply);
        putIf(!reads.isEmpty(), fields, "reads", reads);
        putIf(!state.isEmpty(), fields, "state", state);
        putIf(error != null, fields, "error", error);
        putIf(reuse, fields, "reuse", true);
        putIf(numbered, fields, "numbered", true);
        if (!with.isEmpty()) {
            fields.put("with", Extra.names(with));
        }
        putIf(refuses, fields, "refuses", true);
        return fields;
    }

    private static void putIf(
            boolean present, Map<String, @Nullable Object> fields, String name, @Nullable Object value) {
        if (present) {
            fields.put(name, value);
        }
    }

    /** The sent messages that belong to the core algorithm. */
    public List<Map<String, Object>> messages() {
        return sent(/* isOptional= */ false);
    }

    /** The sent messages that belong to optional features. */
    public List<Map<String, Object>> advice() {
        return sent(/* isOptional= */ true);
    }

    private List<Map<String, Object>> sent(boolean isOptional) {
        List<Map<String, Object>> selected = new ArrayList<>();
        for (Map<String, Object> message : send) {
            if ((OptionMessages.named(message.get("type")) != null) == isOptional) {
                selected.add(message);
            }
        }
        return selected;
    }

    // Reading answers -------------------------------------------------------------------------------------------------

    /** Whether the answer grants a vote. */
    public boolean grantsVote() {
        return messages().stream().anyMatch(message -> Boolean.TRUE.equals(message.get("voteGranted")));
    }

    /** Whether another answer differs only in the order of the messages sent. */
    public boolean isReordered(Answer other) {
        return withEffects(persist, other.send, apply, state, reads).equals(other)
                && send.size() == other.send.size()
                && send.containsAll(other.send)
                && other.send.containsAll(send);
    }

    /** A human-readable, one-line summary. */
    public String summary() {
        return "action " + (action == null ? "null" : action.label()) + ", persist " + persist + ", send "
                + send.stream()
                        .map(message ->
                                message.get("type") + " to " + message.get("to") + " " + PortText.fields(message))
                        .toList()
                + ", apply " + PortText.value(apply) + ", reads " + reads + ", state " + state + ", error "
                + PortText.value(error);
    }

    /**
     * Parses an answer.
     *
     * @param servers the cluster
     * @throws ProtocolException if it is malformed; the message says where
     */
    public static Answer read(String line, List<String> servers) throws ProtocolException {
        return read(line, /* number= */ 0, servers);
    }

    /**
     * Parses an answer that echoes the sequence number of its input.
     *
     * @param number the input's number; 0 if it had none
     * @throws ProtocolException if it is malformed or answers another input; the message says where
     */
    public static Answer read(String line, long number, List<String> servers) throws ProtocolException {
        return read(JsonFields.of(PortJson.read(line), ""), number, servers);
    }

    static Answer read(JsonFields answer, long number, List<String> servers) throws ProtocolException {
        answer.only(FIELDS);
        if (answer.has("protocol")) {
            answer.number("protocol", 1, PROTOCOL);
        }
        if (number > 0 && answer.integer("number") != number) {
            throw new ProtocolException("number must be " + number + ", not " + answer.integer("number"));
        }
        String action = answer.has("action") ? answer.stringOrNull("action") : null;
        String error = answer.has("error") ? answer.string("error") : null;
        List<Map<String, Object>> send = new ArrayList<>();
        if (answer.has("send")) {
            AnswerLimits.checkMessages(answer.list("send").size());
            for (JsonFields message : answer.objects("send")) {
                send.add(Messages.read(message));
                message.oneOf("from", servers);
                message.oneOf("to", servers);
            }
        }
        return new Answer(
                answer.has("action"),
                action == null ? null : parseAction(action),
                answer.has("persist") ? parsePersist(answer.object("persist"), servers) : Persist.NOTHING,
                List.copyOf(send),
                answer.has("apply") ? RaftFields.logChange(answer, "apply") : null,
                answer.has("state") ? parseState(answer.object("state"), servers) : Map.of(),
                error,
                answer.isTrue("reuse"),
                answer.isTrue("numbered"),
                answer.has("with") ? parseExtras(answer.strings("with")) : Set.of(),
                answer.has("reads") ? answer.numbers("reads") : List.of(),
                answer.isTrue("refuses"));
    }

    private static Set<Extra> parseExtras(List<String> names) throws ProtocolException {
        try {
            return Extra.named(names);
        } catch (IllegalArgumentException e) {
            throw new ProtocolException("with: " + e.getMessage());
        }
    }

    private static Action parseAction(String label) throws ProtocolException {
        for (Action action : Action.values()) {
            if (action.label().equals(label)) {
                return action;
            }
        }
        throw new ProtocolException(
                "action must be null or an action of the spec, not " + PortJson.write(ShortText.of(label)));
    }

    private static Persist parsePersist(JsonFields persist, List<String> servers) throws ProtocolException {
        persist.only(List.of("currentTerm", "votedFor", "log", "snapshot"));
        return new Persist(
                persist.has("currentTerm") ? (Long) persist.number("currentTerm", 0) : null,
                persist.has("votedFor"),
                parseVote(persist, "votedFor", servers).orElse(null),
                persist.has("log") ? RaftFields.logChange(persist, "log") : null,
                persist.has("snapshot") ? RaftFields.snapshot(persist, "snapshot") : null);
    }

    private static Optional<String> parseVote(JsonFields fields, String name, List<String> servers)
            throws ProtocolException {
        return fields.isNull(name) ? Optional.empty() : Optional.of(fields.oneOf(name, servers));
    }

    private static Map<String, Object> parseState(JsonFields fields, List<String> servers) throws ProtocolException {
        fields.only(StateField.NAMES);
        Map<String, Object> state = new LinkedHashMap<>();
        for (StateField field : StateField.values()) {
            String name = field.label();
            if (fields.has(name)) {
                state.put(
                        name,
                        switch (field.type()) {
                            case NUMBER -> fields.number(name, 0);
                            case VOTE -> parseVote(fields, name, servers);
                            case ROLE -> fields.oneOf(name, StateField.ROLES);
                            case SERVERS -> parseServerSet(fields, name, servers);
                            case INDEXES -> parseIndexes(fields.object(name), servers);
                            case LOG -> RaftFields.logChange(fields, name);
                        });
            }
        }
        return state;
    }

    /** Parses a set of servers and sorts it, so that answers with the same set are equal. */
    private static List<String> parseServerSet(JsonFields fields, String name, List<String> servers)
            throws ProtocolException {
        List<String> listed = fields.strings(name);
        TreeSet<String> set = new TreeSet<>(listed);
        if (set.size() != listed.size()) {
            throw new ProtocolException("state." + name + " names a server twice: " + listed);
        }
        for (String server : set) {
            if (!servers.contains(server)) {
                throw new ProtocolException(
                        "state." + name + " names " + ShortText.of(server) + ", which is not a server of this cluster");
            }
        }
        return List.copyOf(set);
    }

    private static Map<String, Long> parseIndexes(JsonFields fields, List<String> servers) throws ProtocolException {
        fields.only(servers);
        Map<String, Long> indexes = new LinkedHashMap<>();
        for (String server : fields.names()) {
            indexes.put(server, fields.number(server, 0));
        }
        return indexes;
    }
}
