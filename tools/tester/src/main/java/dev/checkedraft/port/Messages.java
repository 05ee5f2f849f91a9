package dev.checkedraft.port;

import dev.checkedraft.core.InstallSnapshot;
import dev.checkedraft.core.Message;
import dev.checkedraft.core.MessageKind;
import dev.checkedraft.core.NamedFields;
import dev.checkedraft.options.PreVoting.PreVote;
import dev.checkedraft.options.PreVoting.PreVoteResponse;
import dev.checkedraft.options.Transfer.TimeoutNow;
import dev.checkedraft.text.JsonWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Converts Raft messages between JSON, field maps and Java records. */
public final class Messages {
    private static final List<String> SNAPSHOT_FIELDS = NamedFields.names("snapshot", "leaderCommit");

    private static final List<String> TYPES = Stream.of(
                    Stream.of(MessageKind.values()).map(MessageKind::label),
                    Stream.of("InstallSnapshot"),
                    Stream.of(OptionMessages.values()).map(OptionMessages::label))
            .flatMap(labels -> labels)
            .toList();

    private Messages() {}

    /** Parses a message and checks its syntax. Trace validation or the recipient checks its semantics. */
    public static Map<String, Object> read(JsonFields fields) throws ProtocolException {
        String type = fields.oneOf("type", TYPES);
        MessageKind kind = MessageKind.named(type);
        OptionMessages optionMessage = OptionMessages.named(type);
        List<String> nonCoreFields = optionMessage != null ? optionMessage.fields() : SNAPSHOT_FIELDS;
        List<String> names = kind != null ? kind.fields() : nonCoreFields;
        fields.only(names);
        Map<String, Object> message = new LinkedHashMap<>();
        for (String name : names) {
            Object value = name.equals("snapshot")
                    ? RaftFields.snapshot(fields, name)
                    : switch (MessageKind.FieldType.of(name)) {
                        case TYPE, SERVER -> fields.string(name);
                        case FLAG -> fields.flag(name);
                        case ENTRIES -> RaftFields.entries(fields, name);
                        case NUMBER -> fields.number(name, 0);
                    };
            message.put(name, value);
        }
        return message;
    }

    /**
     * Parses a message for a Java port; the inverse of {@link #fields}.
     *
     * @throws ProtocolException if it is malformed, or no Raft server could send it
     */
    static Object toRecord(JsonFields json) throws ProtocolException {
        Map<String, Object> fields = read(json);
        String type = json.string("type");
        MessageKind kind = MessageKind.named(type);
        OptionMessages optionMessage = OptionMessages.named(type);
        long term = json.number("term", 0);
        String from = json.string("from");
        String to = json.string("to");
        try {
            if (kind != null) {
                return Message.of(kind, fields);
            } else if (optionMessage == null) {
                return new InstallSnapshot(
                        term, from, to, RaftFields.snapshot(json, "snapshot"), json.number("leaderCommit", 0));
            }
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(String.valueOf(e.getMessage()));
        }
        return switch (optionMessage) {
            case PRE_VOTE -> new PreVote(term, from, to, json.number("lastLogIndex", 0), json.number("lastLogTerm", 0));
            case PRE_VOTE_RESPONSE -> new PreVoteResponse(term, from, to, json.flag("voteGranted"));
            case TIMEOUT_NOW -> new TimeoutNow(term, from, to);
            case CONFIRM -> new Confirm(term, from, to, json.number("round", 0), /* isAnswer= */ false);
            case CONFIRM_RESPONSE -> new Confirm(term, from, to, json.number("round", 0), /* isAnswer= */ true);
        };
    }

    /** Converts a message to protocol fields. It must be a record named after its type, or a {@link Confirm}. */
    public static Map<String, Object> fields(Object message) {
        if (message instanceof Confirm m) {
            OptionMessages kind = m.isAnswer() ? OptionMessages.CONFIRM_RESPONSE : OptionMessages.CONFIRM;
            return NamedFields.of(kind.fields(), kind.label(), m.term(), m.from(), m.to(), List.of(m.round()));
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("type", message.getClass().getSimpleName());
        fields.putAll(JsonWriter.components(message));
        return fields;
    }
}
