package dev.checkedraft.trace;

import dev.checkedraft.core.MessageKind.FieldType;
import dev.checkedraft.text.LineReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.core.JsonToken;

/** Parses a line of a log of messages, and checks that it has the fields of its type. */
final class MessageParser extends StateParser {
    /** The fields of all kinds of messages, since the type may come last in a line. */
    private static final List<String> FIELDS = Stream.of(TraceMessage.values())
            .flatMap(kind -> kind.fields().stream())
            .distinct()
            .toList();

    private static final ObjectFormat<MessageParser> MESSAGE = new ObjectFormat<>("a message");

    static {
        for (String field : FIELDS) {
            MESSAGE.key(
                    field,
                    switch (FieldType.of(field)) {
                        case TYPE -> MessageParser::type;
                        case SERVER -> StateParser::server;
                        case FLAG -> LineParser::bool;
                        case NUMBER -> LineParser::integer;
                        case ENTRIES -> MessageParser::requiredEntries;
                    });
        }
        MESSAGE.key("time", in -> in.time = in.timestamp());
    }

    private String time = "";

    MessageParser(LineReader lines, String name, TraceLimits limits, List<String> all) {
        super(lines, name, limits);
        version = TraceHeader.MEMBERS; // so that entries may have any form that a trace allows
        servers = all;
    }

    ReportedMessage message() throws IOException {
        time = "";
        return line("a message", () -> checked(MESSAGE.read(this)));
    }

    /** The time of the last line; empty if it has none. */
    String time() {
        return time;
    }

    private TraceMessage type() throws IOException {
        TraceMessage kind = TraceMessage.named(string("a message type"));
        if (kind == null) {
            throw expected("one of "
                    + Stream.of(TraceMessage.values()).map(TraceMessage::label).toList()
                    + " (leave out PreVote and other messages)");
        }
        return kind;
    }

    private ReportedMessage checked(KnownFields fields) throws IOException {
        if (!(fields.get("type") instanceof TraceMessage kind)) {
            throw problem("expected a message with \"type\"");
        }
        ReportedMessage message = ReportedMessage.of(kind, fields);
        // A response with term 0 and matchIndex 0 acknowledges nothing, so it counts as a rejection.
        boolean refuses = message.refuses() || (message.matchIndex() == 0 && message.term() == 0);
        for (String field : FIELDS) {
            if (fields.containsKey(field) && !kind.fields().contains(field)) {
                throw problem("expected no \"" + field + "\" in " + kind.label());
            }
        }
        for (String field : kind.fields()) {
            // A request may omit "to" if it goes to all servers, and a rejection may omit "matchIndex".
            boolean isOptional = field.equals("to") ? message.agrees() == null : field.equals("matchIndex") && refuses;
            if (!fields.containsKey(field) && !isOptional) {
                throw problem("expected \"" + field + "\" in " + kind.label() + ", even if it is 0, false or empty");
            }
        }
        if (message.term() == 0 && !refuses) {
            throw problem("expected a \"term\" of 1 or more; in a response, that of the request");
        } else if (refuses && message.accepts()) {
            Map<String, Object> refusal = fields.copy();
            refusal.put("success", false);
            return ReportedMessage.of(kind, refusal);
        }
        return message;
    }

    @Override
    TraceFormatException unknownKey(String key, ObjectFormat<?> format) {
        return format == MESSAGE && key.equals("format")
                ? problem("a second header: remove it, or give the files of one run to validate --merge")
                : super.unknownKey(key, format);
    }

    /** Reads a message's entries or their number, which a message log must give, although a trace need not. */
    private Object requiredEntries() throws IOException {
        if (is(JsonToken.VALUE_NULL)) {
            throw expected("a list of entries, [] if there are none, or their number as {\"length\":2}");
        }
        return entriesOrSize();
    }
}
