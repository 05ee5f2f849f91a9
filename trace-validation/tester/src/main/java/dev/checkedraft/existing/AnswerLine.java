package dev.checkedraft.existing;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.checkedraft.core.Entry;
import dev.checkedraft.emit.MessageFields;
import dev.checkedraft.port.AnswerLimits;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.PortCapabilities;
import dev.checkedraft.port.PortJson;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.trace.StateField;
import dev.checkedraft.trace.StateFields;
import dev.checkedraft.trace.TraceAction;
import java.io.IOException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads the answers of a port that speaks version 3 of the protocol: {@code {"did":[...],"state":{...}}}. The
 * port's own messages and records are kept as text, and not parsed.
 */
final class AnswerLine {
    /** The fields whose values are kept as text. */
    private static final Set<String> NATIVE_FIELDS = Set.of("write", "send", "handles");

    private static final List<TraceAction> READS =
            Arrays.stream(TraceAction.values()).filter(TraceAction::isRead).toList();
    private static final List<String> READ_LABELS =
            READS.stream().map(TraceAction::label).toList();

    private final String node;
    private final List<String> servers;

    /** The text of the last state. The next one is often the same, and then need not be parsed. */
    private String stateText = "";

    /** The last line, if the server did nothing: the answers to most ticks are the same. */
    private String idleLine = "";

    private StateFields state = new StateFields();
    private List<Entry> firstLog = List.of();
    private boolean isWitness = false;

    AnswerLine(String node, List<String> servers) {
        this.node = node;
        this.servers = servers;
    }

    /** The last state, without the log. */
    StateFields state() {
        return state;
    }

    /** The log that came with the last state. */
    List<Entry> firstLog() {
        return firstLog;
    }

    /** Whether any state so far has said so. */
    boolean isWitness() {
        return isWitness;
    }

    /**
     * Reads an answer.
     *
     * @param actions receives what the server did
     */
    void read(String line, Deeds actions) throws ProtocolException {
        if (line.equals(idleLine)) {
            return;
        }
        idleLine = "";
        StateFields before = state;
        boolean acts = false;
        try (JsonParser json = PortJson.parser(line)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new ProtocolException("an answer must be a JSON object with the fields \"did\" and \"state\"");
            }
            boolean saysState = false;
            while (json.nextToken() == JsonToken.FIELD_NAME) {
                String field = json.currentName();
                json.nextToken();
                switch (field) {
                    case "did" -> acts = readActions(json, line, actions);
                    case "state" -> {
                        saysState = json.currentToken() != JsonToken.VALUE_NULL;
                        if (saysState) {
                            readState(json, line);
                        }
                    }
                    case "again" -> {
                        PortCapabilities.lookAt(PortJson.text(json, line));
                        throw new ProtocolException("\"again\" must contain a handshake response with \"protocol\":3");
                    }
                    default ->
                        throw new ProtocolException("unknown field " + JsonFields.shorten(field)
                                + "; an answer has the fields \"did\" and \"state\"");
                }
            }
            if (!saysState && !stateText.isEmpty()) {
                throw new ProtocolException("the response has no \"state\" field, but the previous one did");
            }
            if (json.nextToken() != null) {
                throw new ProtocolException("unexpected text after the JSON value");
            }
            Calls.correctTerms(actions.recorded(), before, state);
            idleLine = acts ? "" : line;
        } catch (IOException e) {
            throw PortJson.notJson(e);
        }
    }

    private void readState(JsonParser json, String line) throws IOException, ProtocolException {
        String text = PortJson.text(json, line);
        if (!text.equals(stateText)) {
            JsonFields fields = JsonFields.of(PortJson.read(text), "state");
            firstLog = fields.has("log") ? fields.logChange("log").entries() : List.of();
            isWitness |= fields.isTrue("witness");
            state = state(fields);
            stateText = text;
        }
    }

    private StateFields state(JsonFields fields) throws ProtocolException {
        fields.only(
                List.of("currentTerm", "votedFor", "role", "commitIndex", "matchIndex", "voters", "log", "witness"));
        StateFields read = new StateFields();
        // A server that has reported a field must go on with that.
        Predicate<String> isDue = field -> fields.has(field) || state.map().containsKey(field);
        if (isDue.test("currentTerm")) {
            read.currentTerm(fields.number("currentTerm", 0));
        }
        if (isDue.test("role")) {
            read.role(fields.oneOf("role", StateField.ROLES));
        }
        if (isDue.test("commitIndex")) {
            read.commitIndex(fields.number("commitIndex", 0));
        }
        if (fields.has("votedFor")) {
            read.votedFor(server(fields, "votedFor"));
        }
        if (fields.has("matchIndex")) {
            JsonFields indexes = fields.object("matchIndex").only(servers);
            Map<String, Long> matches = new LinkedHashMap<>();
            for (String other : indexes.names()) {
                if (!other.equals(node)) {
                    matches.put(other, indexes.number(other, 0));
                }
            }
            read.matchIndex(matches);
        }
        return fields.has("voters") ? read.voters(fields.voters("voters")) : read;
    }

    private @Nullable String server(JsonFields fields, String name) throws ProtocolException {
        return fields.stringOrNull(name) == null ? null : fields.oneOf(name, servers);
    }

    // ------------------------------------------------------------------------------------------------------------- did

    /** Reads the field did, and returns whether it has any elements. */
    private boolean readActions(JsonParser json, String line, Deeds actions) throws IOException, ProtocolException {
        if (json.currentToken() != JsonToken.START_ARRAY) {
            throw new ProtocolException("\"did\" must be an array");
        }
        int k = 0;
        int messages = 0;
        for (; json.nextToken() != JsonToken.END_ARRAY; k++) {
            String path = "did[" + k + "]";
            if (json.currentToken() != JsonToken.START_OBJECT) {
                throw new ProtocolException(path + " must be an object");
            }
            JsonFields deed = JsonFields.read(json, line, NATIVE_FIELDS, path);
            messages += deed.has("send") ? 1 : 0;
            AnswerLimits.checkMessages(messages);
            if (!deed.names().isEmpty()) {
                readAction(deed, path, actions);
            }
        }
        return k > 0;
    }

    private void readAction(JsonFields deed, String path, Deeds actions) throws ProtocolException {
        if (deed.has("write")) {
            deed.only(List.of("write", "is", "file", "text"));
            readWrite(deed, actions.wrote(deed.string("write")));
        } else if (deed.has("send")) {
            deed.only(List.of("send", "to", "is", "tell", "requestTerm", "text"));
            String to = deed.oneOf("to", servers);
            MessageFields is = deed.has("is") ? Descriptions.message(deed.object("is"), node, to) : null;
            Deeds.Sent sent = new Deeds.Sent(deed.string("send"), to, is, deed.isTrue("tell"));
            if (deed.has("requestTerm") && (sent.is == null || !sent.is.isResponse())) {
                throw new ProtocolException(path + " has requestTerm, so its \"is\" field must describe a response");
            }
            sent.requestTerm = deed.has("requestTerm") ? deed.number("requestTerm", 0) : 0;
            sent.text = deed.has("text") ? deed.string("text") : "";
            actions.add(sent);
        } else if (deed.has("handles")) {
            actions.handles(deed.only(List.of("handles")).string("handles"));
        } else if (deed.has("sync")) {
            if (deed.only(List.of("sync")).value("sync") instanceof String file) {
                actions.synced(file);
            } else if (deed.flag("sync")) {
                actions.synced();
            }
        } else if (deed.has("apply")) {
            JsonFields apply = deed.only(List.of("apply")).object("apply").only(List.of("index", "value"));
            actions.applied(apply.number("index", 1), apply.string("value"));
        } else if (deed.has("skip")) {
            actions.add(new Deeds.Skipped(deed.only(List.of("skip")).number("skip", 1)));
        } else if (deed.has("read")) {
            JsonFields read = deed.only(List.of("read")).object("read").only(List.of("event", "value", "index"));
            TraceAction event = READS.get(READ_LABELS.indexOf(read.oneOf("event", READ_LABELS)));
            if (read.has("index") && !event.answersRead()) {
                throw new ProtocolException(path + ".read has an index, so its event must be AnswerRead or LeaseRead");
            }
            actions.add(
                    new Deeds.Told(event, read.string("value"), read.has("index") ? read.number("index", 0) : null));
        } else if (deed.has("state")) {
            JsonFields between = deed.only(List.of("state")).object("state");
            actions.stepped(between.has("log") ? state(between).log(between.logChange("log")) : state(between));
        } else if (deed.has("stop")) {
            if (deed.only(List.of("stop")).flag("stop")) {
                actions.ended();
            }
        } else {
            throw new ProtocolException(
                    path + " must have one of the fields write, sync, send, apply, read, state, handles, stop");
        }
    }

    private void readWrite(JsonFields deed, Deeds.Written written) throws ProtocolException {
        written.text = deed.has("text") ? deed.string("text") : "";
        if (deed.has("file")) {
            written.file(deed.string("file"));
        }
        if (!deed.has("is")) {
            return;
        }
        JsonFields is = deed.object("is").only(List.of("currentTerm", "votedFor", "log", "snapshot", "commitIndex"));
        if (is.has("commitIndex")) {
            written.commitIndex(is.number("commitIndex", 0));
        }
        if (is.has("currentTerm") || is.has("votedFor")) {
            written.term(is.number("currentTerm", 0), server(is, "votedFor"));
        }
        if (is.has("snapshot")) {
            JsonFields snapshot = is.object("snapshot").only(List.of("index", "term"));
            written.snapshot(snapshot.number("index", 1, AnswerLimits.SNAPSHOT_INDEX), snapshot.number("term", 1));
        }
        if (is.has("log")) {
            written.log(is.logChange("log").from(), is.logChange("log").entries());
        }
    }
}
