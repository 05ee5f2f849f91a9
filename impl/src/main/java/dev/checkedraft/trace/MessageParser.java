package dev.checkedraft.trace;

import com.fasterxml.jackson.core.JsonToken;
import dev.checkedraft.core.MessageKind.FieldType;
import dev.checkedraft.text.LineReader;
import java.io.IOException;
import java.util.List;

/** Parses a line of a log of messages in any form that JSON allows, and says what is wrong with one that is invalid. */
final class MessageParser extends StateParser {
    private static final Names TYPES =
            new Names(MessageLine.KINDS.stream().map(TraceMessage::label).toList());

    private static final ObjectFormat<MessageParser> MESSAGE = new ObjectFormat<>("a message");

    static {
        for (String name : MessageLine.FIELDS) {
            int field = MessageLine.FIELDS.indexOf(name);
            MESSAGE.key(
                    name,
                    switch (FieldType.of(name)) {
                        case TYPE -> in -> in.fields.set(field, in.type());
                        case SERVER -> in -> in.fields.set(field, in.servers.all.indexOf(in.server()));
                        case FLAG -> in -> in.fields.set(field, in.bool() ? 1 : 0);
                        case ENTRIES -> in -> in.fields.setEntries(in.requiredEntries());
                        case NUMBER -> in -> in.fields.set(field, in.integer());
                    });
        }
    }

    private final MessageLine fields;

    MessageParser(LineReader lines, String name, TraceLimits limits, List<String> all) {
        super(lines, name, limits);
        version = TraceHeader.MEMBERS; // entries in any form
        servers = new Names(all);
        fields = new MessageLine(all);
    }

    LoggedMessage message() throws IOException {
        return line("a message", () -> {
            fields.clear();
            MESSAGE.read(this);
            String problem = fields.problem();
            if (problem != null) {
                throw problem(problem);
            }
            return fields.message();
        });
    }

    private int type() throws IOException {
        int position = indexIn(TYPES, "a message's type");
        if (position < 0) {
            throw expected("one of " + TYPES.all + " (leave out PreVote and other messages)");
        }
        return position;
    }

    @Override
    TraceFormatException unknownKey(String key, ObjectFormat<?> format) throws IOException {
        return format == MESSAGE && key.equals("format")
                ? problem("a second header: remove it, or give the files of one run to validate --merge")
                : super.unknownKey(key, format);
    }

    /** Unlike a trace, a log of messages cannot leave them out. */
    private Object requiredEntries() throws IOException {
        if (is(JsonToken.VALUE_NULL)) {
            throw expected("a list of entries, [] if there are none, or their number as {\"length\":2}");
        }
        return entriesOrSize();
    }
}
