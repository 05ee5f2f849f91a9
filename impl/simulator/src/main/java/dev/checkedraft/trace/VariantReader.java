package dev.checkedraft.trace;

import dev.checkedraft.text.PrintableText;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;
import tools.jackson.core.JsonToken;

/**
 * Reads a trace of an edited spec. It follows the same encoding rules as {@link TraceReader}, but takes its names from the
 * spec, and leaves the types of values to the replay: see {@link TreeParser#tree}.
 */
public final class VariantReader extends StateParser {
    private static final ObjectFormat<VariantReader> EVENT = new ObjectFormat<VariantReader>("an event")
            .key("event", in -> in.event)
            .key("node", VariantReader::node)
            .key("args", in -> in.object("an object of arguments", in.arguments(), Set.of()))
            .key("msg", VariantReader::message)
            .key("sent", in -> in.is(JsonToken.START_ARRAY) ? in.list("messages", in::message) : in.message())
            .key("value", in -> in.tree(false))
            .key("state", in -> in.object("a state, an object", in.names.variables(), StateField.NAMES))
            .key("time", StateParser::timestamp)
            .key("unknown", in -> in.names(in.header.observes(), "those in \"observes\", "));

    private static final Set<String> BUILT_IN_FIELDS = Stream.of(TraceMessage.values())
            .flatMap(kind -> kind.fields().stream())
            .collect(Collectors.toSet());

    private final TraceInput input;
    private final VariantNames names;
    private final TraceHeader header;
    private final Map<String, Object> constants;
    private String event = "";

    /** Creates a reader, and parses the trace's header. */
    public VariantReader(TraceInput input, VariantNames names) throws IOException {
        super(input.lines, input.name, input.limits);
        this.input = input;
        this.names = names;
        HeaderParser parser = new HeaderParser(input.lines, input.name, input.limits);
        header = parser.header(names);
        constants = new HashMap<>(parser.constants);
        if (parser.hasNumberedServers) {
            constants.put("Server", header.servers());
        }
        servers = header.servers();
    }

    public TraceHeader header() {
        return header;
    }

    /** The header's constants. They include Server only if the header lists the servers as numbers. */
    public Map<String, Object> constants() {
        return constants;
    }

    /** The location of the last line that was read. */
    public TraceLocation where() {
        return new TraceLocation(input.name, input.lines.number());
    }

    /** Creates the format error for a problem in the last line that was read. */
    public TraceFormatException malformed(String problem) {
        return new TraceFormatException(input.name, input.lines.number(), 1, PrintableText.of(problem));
    }

    /** The next event's keys and values; null at the end. A standard event that the spec lacks has only its name. */
    public @Nullable Map<String, Object> next() throws IOException {
        if (!input.nextLine()) {
            return null;
        }
        name = input.name;
        return line("an event", this::readEvent);
    }

    private Map<String, Object> readEvent() throws IOException {
        String name = lookAhead(this::eventName, "event");
        if (name == null) {
            throw problem(
                    lookAhead(() -> true, "format") == null
                            ? "expected an event with \"event\""
                            : "a second header: use one file per run");
        } else if (!names.events().containsKey(name)) {
            in.skipChildren();
            return Map.of("event", name);
        }
        event = name;
        return EVENT.read(this);
    }

    private String eventName() throws IOException {
        String name = string("an event's name");
        if (!names.events().containsKey(name)
                && Stream.of(TraceAction.values())
                        .noneMatch(action -> action.label().equals(name))) {
            throw expected("an action of Next, one of "
                    + names.events().keySet().stream()
                            .filter(one -> !Set.of("Next", "Receive").contains(one))
                            .toList());
        }
        return name;
    }

    private Set<String> arguments() {
        return names.events().getOrDefault(event, Set.of());
    }

    private Map<String, Object> message() throws IOException {
        return object("a message, an object", names.fields(), BUILT_IN_FIELDS);
    }

    /** Whether {@link TraceReader} stopped at a line with syntax that only this class knows, such as {@code args}. */
    public static boolean hasVariantSyntax(TraceFormatException error) {
        return error.hasVariantSyntax;
    }

    /** Reads the event's server. A server whose name is a number may be written without quotation marks. */
    private String node() throws IOException {
        return is(JsonToken.VALUE_NUMBER_INT) && servers.contains(in.getString()) ? in.getString() : server();
    }

    /** Returns a copy of the error, with a note appended to its message. */
    public static TraceFormatException withNote(TraceFormatException error, String note) {
        return new TraceFormatException(error.file(), error.line(), error.column(), error.problem() + "; " + note);
    }
}
