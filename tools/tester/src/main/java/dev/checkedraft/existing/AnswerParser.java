package dev.checkedraft.existing;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.AnswerLimits;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.port.RaftFields;
import dev.checkedraft.port.ShortText;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Parses an adapter's answers, {@code {"did":[effects],"state":{...}}}, as specified in docs/ADAPTERS.md. The
 * implementation's native messages and disk records are kept as opaque text.
 */
final class AnswerParser {
    /** The JSON fields that hold the implementation's native messages and records, which are kept as text. */
    private static final Set<String> NATIVE_FIELDS = Set.of("write", "send", "handles");

    private static final List<TraceAction> READS =
            Arrays.stream(TraceAction.values()).filter(TraceAction::isRead).toList();
    private static final List<String> READ_LABELS =
            READS.stream().map(TraceAction::label).toList();

    private final String node;
    private final List<String> servers;

    /** The JSON text of the last reported state. The next state is often the same, and then need not be parsed. */
    private String lastStateText = "";

    /** The last answer if it had no effects; else empty. Most ticks repeat it, and need not be parsed again. */
    private String lastIdleLine = "";

    private StateFields state = new StateFields();
    private List<Entry> firstLog = List.of();
    private boolean isWitness = false;

    AnswerParser(String node, List<String> servers) {
        this.node = node;
        this.servers = servers;
    }

    /** The last state that the adapter reported, without the log. */
    StateFields state() {
        return state;
    }

    /** The log that came with the last state. It is only used as the initial log, after the server's first start. */
    List<Entry> firstLog() {
        return firstLog;
    }

    /** Whether any state so far has declared the server a witness, which stores no values. */
    boolean isWitness() {
        return isWitness;
    }

    /** Parses an answer and appends its effects to {@code effects}. */
    void read(String line, Deeds effects) throws ProtocolException {
        if (line.equals(lastIdleLine)) {
            return;
        }
        lastIdleLine = "";
        boolean hasEffects = false;
        try (JsonParser json = PortJson.parser(line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new ProtocolException("an answer must be a JSON object with the fields \"did\" and \"state\"");
            }
            boolean hasState = false;
            while (json.nextToken() == JsonToken.PROPERTY_NAME) {
                String field = json.currentName();
                json.nextToken();
                switch (field) {
                    case "did" -> hasEffects = readEffects(json, line, effects);
                    case "state" -> {
                        hasState = json.currentToken() != JsonToken.VALUE_NULL;
                        if (hasState) {
                            readState(json, line);
                        }
                    }
                    case "again" -> {
                        // A revised handshake. If it is valid, detect() throws Detected, which restarts the test.
                        PortCapabilities.detect(PortJson.text(json, line));
                        throw new ProtocolException("\"again\" must contain a handshake response with \"protocol\":3");
                    }
                    default ->
                        throw new ProtocolException("unknown field " + ShortText.of(field)
                                + "; an answer has the fields \"did\" and \"state\"");
                }
            }
            if (!hasState && !lastStateText.isEmpty()) {
                throw new ProtocolException("the response has no \"state\" field, but the previous one did");
            }
            if (json.nextToken() != null) {
                throw new ProtocolException("unexpected text after the JSON value");
            }
            lastIdleLine = hasEffects ? "" : line;
        } catch (JacksonException e) {
            throw PortJson.notJson(e);
        }
    }

    private void readState(JsonParser json, String line) throws ProtocolException {
        String text = PortJson.text(json, line);
        if (!text.equals(lastStateText)) {
            JsonFields fields = JsonFields.of(PortJson.read(text), "state");
            firstLog = fields.has("log") ? RaftFields.logChange(fields, "log").entries() : List.of();
            isWitness |= fields.isTrue("witness");
            state = parseState(fields);
            lastStateText = text;
        }
    }

    private StateFields parseState(JsonFields fields) throws ProtocolException {
        fields.only(
                List.of("currentTerm", "votedFor", "role", "commitIndex", "matchIndex", "voters", "log", "witness"));
        StateFields parsed = new StateFields();
        // Once a server has reported a field, it must keep reporting it.
        Predicate<String> isRequired = field -> fields.has(field) || state.map().containsKey(field);
        if (isRequired.test("currentTerm")) {
            parsed.currentTerm(fields.number("currentTerm", 0));
        }
        if (isRequired.test("role")) {
            parsed.role(fields.oneOf("role", StateField.ROLES));
        }
        if (isRequired.test("commitIndex")) {
            parsed.commitIndex(fields.number("commitIndex", 0));
        }
        if (fields.has("votedFor")) {
            parsed.votedFor(serverOrNull(fields, "votedFor"));
        }
        if (fields.has("matchIndex")) {
            JsonFields indexes = fields.object("matchIndex").only(servers);
            Map<String, Long> matchIndex = new LinkedHashMap<>();
            for (String peer : indexes.names()) {
                if (!peer.equals(node)) {
                    matchIndex.put(peer, indexes.number(peer, 0));
                }
            }
            parsed.matchIndex(matchIndex);
        }
        return fields.has("voters") ? parsed.voters(RaftFields.voters(fields, "voters")) : parsed;
    }

    private @Nullable String serverOrNull(JsonFields fields, String name) throws ProtocolException {
        return fields.stringOrNull(name) == null ? null : fields.oneOf(name, servers);
    }

    // Effects ---------------------------------------------------------------------------------------------------------

    /** Parses the {@code did} array, and returns whether it has any elements. */
    private boolean readEffects(JsonParser json, String line, Deeds effects) throws ProtocolException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw new ProtocolException("\"did\" must be an array");
        }
        int count = 0;
        int messages = 0;
        for (; json.nextToken() != JsonToken.END_ARRAY; count++) {
            String path = "did[" + count + "]";
            if (json.currentToken() != JsonToken.START_OBJECT) {
                throw new ProtocolException(path + " must be an object");
            }
            JsonFields effect = JsonFields.read(json, line, NATIVE_FIELDS, path);
            messages += effect.has("send") ? 1 : 0;
            AnswerLimits.checkMessages(messages);
            if (!effect.names().isEmpty()) {
                readEffect(effect, path, effects);
            }
        }
        return count > 0;
    }

    private void readEffect(JsonFields effect, String path, Deeds effects) throws ProtocolException {
        if (effect.has("write")) {
            effect.only(List.of("write", "is", "file", "text"));
            readWrite(effect, effects.wrote(effect.string("write")));
        } else if (effect.has("send")) {
            effect.only(List.of("send", "to", "is", "tell", "requestTerm", "text"));
            String to = effect.oneOf("to", servers);
            MessageFields description = effect.has("is") ? Descriptions.message(effect.object("is"), node, to) : null;
            Deeds.Sent sent = new Deeds.Sent(effect.string("send"), to, description, effect.isTrue("tell"));
            if (effect.has("requestTerm") && (sent.description == null || !sent.description.isResponse())) {
                throw new ProtocolException(path + " has requestTerm, so its \"is\" field must describe a response");
            }
            sent.requestTerm = effect.has("requestTerm") ? effect.number("requestTerm", 0) : 0;
            sent.text = effect.has("text") ? effect.string("text") : "";
            effects.add(sent);
        } else if (effect.has("handles")) {
            effects.handles(effect.only(List.of("handles")).string("handles"));
        } else if (effect.has("sync")) {
            if (effect.only(List.of("sync")).value("sync") instanceof String file) {
                effects.synced(file);
            } else if (effect.flag("sync")) {
                effects.synced();
            }
        } else if (effect.has("apply")) {
            JsonFields apply =
                    effect.only(List.of("apply")).object("apply").only(List.of("index", "value", "contents"));
            String contents = apply.has("contents") ? apply.stringOrNull("contents") : null;
            effects.applied(apply.number("index", 1), apply.string("value"), contents);
        } else if (effect.has("skip")) {
            effects.skipped(effect.only(List.of("skip")).number("skip", 1));
        } else if (effect.has("cleaned")) {
            effects.cleaned(effect.only(List.of("cleaned")).number("cleaned", 1));
        } else if (effect.has("reply")) {
            JsonFields reply = effect.only(List.of("reply")).object("reply").only(List.of("id", "outcome"));
            if (reply.oneOf("outcome", List.of("committed", "rejected")).equals("committed")) {
                effects.committed(reply.string("id"));
            } else {
                effects.rejected(reply.string("id"));
            }
        } else if (effect.has("read")) {
            effects.add(parseRead(effect.only(List.of("read")).object("read"), path));
        } else if (effect.has("state")) {
            JsonFields step = effect.only(List.of("state")).object("state");
            effects.stepped(
                    step.has("log") ? parseState(step).log(RaftFields.logChange(step, "log")) : parseState(step));
        } else if (effect.has("stop")) {
            if (effect.only(List.of("stop")).flag("stop")) {
                effects.ended();
            }
        } else {
            throw new ProtocolException(
                    path
                            + " must have one of the fields write, sync, send, apply, skip, cleaned, reply, read, state, handles, stop");
        }
    }

    private static Deeds.Told parseRead(JsonFields read, String path) throws ProtocolException {
        read.only(List.of("event", "value", "index", "contents"));
        TraceAction event = READS.get(READ_LABELS.indexOf(read.oneOf("event", READ_LABELS)));
        String contents = read.has("contents") ? read.stringOrNull("contents") : null;
        if ((read.has("index") || contents != null) && !event.answersRead()) {
            throw new ProtocolException(path + ".read has " + (contents == null ? "an index" : "contents")
                    + ", so its event must be AnswerRead or LeaseRead");
        }
        return new Deeds.Told(
                event, read.string("value"), read.has("index") ? read.number("index", 0) : null, contents);
    }

    /** Parses a write's optional fields. Its {@code "is"} field describes the Raft state that the record changes. */
    private void readWrite(JsonFields effect, Deeds.Written written) throws ProtocolException {
        written.text = effect.has("text") ? effect.string("text") : "";
        if (effect.has("file")) {
            written.file(effect.string("file"));
        }
        if (!effect.has("is")) {
            return;
        }
        JsonFields description =
                effect.object("is").only(List.of("currentTerm", "votedFor", "log", "snapshot", "commitIndex"));
        if (description.has("commitIndex")) {
            written.commitIndex(description.number("commitIndex", 0));
        }
        if (description.has("currentTerm") || description.has("votedFor")) {
            written.term(description.number("currentTerm", 0), serverOrNull(description, "votedFor"));
        }
        if (description.has("snapshot")) {
            JsonFields snapshot = description.object("snapshot").only(List.of("index", "term"));
            written.snapshot(snapshot.number("index", 1, AnswerLimits.SNAPSHOT_INDEX), snapshot.number("term", 1));
        }
        if (description.has("log")) {
            LogChange log = RaftFields.logChange(description, "log");
            written.log(log.from(), log.entries());
        }
    }
}
