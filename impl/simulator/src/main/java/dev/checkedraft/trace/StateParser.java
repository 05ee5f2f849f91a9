package dev.checkedraft.trace;

import static dev.checkedraft.trace.TraceHeader.ANY_RAFT;
import static dev.checkedraft.trace.TraceHeader.MEMBERS;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import dev.checkedraft.text.LineReader;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import tools.jackson.core.JsonToken;

/** Parses the states of servers, for the header and for events. */
abstract class StateParser extends TreeParser {
    private static final List<String> ROLES = StateField.ROLES;

    /** The most characters in the time of a line. */
    private static final int MAX_TIME = 64;

    private static final ObjectFormat<StateParser> STATE = stateFormat();

    private static final ObjectFormat<StateParser> LOG = new ObjectFormat<StateParser>("a log change, an object")
            .key("from", in -> in.positive("an index"))
            .key("entries", in -> in.is(JsonToken.VALUE_NULL) ? null : in.entries())
            .key("length", ANY_RAFT, LineParser::integer)
            .key("lastTerm", ANY_RAFT, LineParser::integer);

    private static final ObjectFormat<StateParser> SIZE = new ObjectFormat<StateParser>("an object")
            .key("length", LineParser::integer)
            .key("lastTerm", LineParser::integer);

    private static final ObjectFormat<StateParser> ENTRY = new ObjectFormat<StateParser>("an entry, an object")
            .key("term", in -> in.positive("a term"))
            .key("value", in -> in.string("an entry's value, a string"))
            .key(TraceEvent.VOTERS, MEMBERS, StateParser::voters);

    private final TraceLimits limits;

    /** The server names from the header. All parsed events share these string objects. */
    List<String> servers = List.of();

    StateParser(LineReader lines, String name, TraceLimits limits) {
        super(lines, name, limits);
        this.limits = limits;
    }

    private static ObjectFormat<StateParser> stateFormat() {
        ObjectFormat<StateParser> state = new ObjectFormat<>("a state, an object");
        for (StateField field : StateField.values()) {
            state.key(field.label(), in -> in.field(field.type()));
        }
        return state.key(TraceEvent.STORED, ANY_RAFT, LineParser::integer)
                .key(TraceEvent.VOTERS, MEMBERS, StateParser::voters);
    }

    /** The fields of a state in this trace's version. */
    List<String> stateFields() {
        return STATE.names(version);
    }

    Map<String, Object> state() throws IOException {
        return STATE.read(this);
    }

    private Object field(StateField.Type type) throws IOException {
        return switch (type) {
            case NUMBER -> integer();
            case VOTE -> is(JsonToken.VALUE_NULL) ? Optional.empty() : Optional.of(server("a server name, or null"));
            case ROLE -> oneOf(ROLES, "\"Follower\", \"Candidate\" or \"Leader\"");
            case SERVERS -> serverSet();
            case INDEXES -> byServer("an object of server names and indexes", server -> integer());
            case LOG -> log();
        };
    }

    /** Reads the "time" of a message or an event, which no check uses. */
    String timestamp() throws IOException {
        boolean isScalar =
                is(JsonToken.VALUE_STRING) || is(JsonToken.VALUE_NUMBER_INT) || is(JsonToken.VALUE_NUMBER_FLOAT);
        if (!isScalar || in.getString().length() > MAX_TIME) {
            throw expected("a number, or a string of at most " + MAX_TIME + " characters");
        }
        return in.getString();
    }

    String server() throws IOException {
        return server("a server name");
    }

    private String server(String what) throws IOException {

        int position = indexIn(servers, what);
        if (position < 0) {
            throw expected("one of " + allServers());
        }
        return servers.get(position);
    }

    private String allServers() {
        return "the servers " + String.join(", ", servers);
    }

    private List<String> serverSet() throws IOException {
        return distinct("an array of server names", "server ", this::server);
    }

    /** Reads an object whose keys are names of servers. */
    <T> Map<String, T> byServer(String what, KeyedValue<String, T> value) throws IOException {
        return map(what, key -> servers.contains(key) ? key : null, this::allServers, value);
    }

    Voters voters() throws IOException {
        List<List<String>> sets = list("one set of voters or two, as [[\"a\",\"b\"]]", this::serverSet);
        if (sets.isEmpty() || sets.size() > 2 || sets.contains(List.of())) {
            throw problem(
                    "expected one set of voters or two, " + (sets.isEmpty() ? "found none" : "none of them empty"));
        }
        return new Voters(sets);
    }

    /** Reads a state's "log": a {@link LogChange} or, from version 2 on, possibly just a {@link LogSize}. */
    private Object log() throws IOException {
        KnownFields log = LOG.read(this);
        if (log.containsKey("length") || log.containsKey("lastTerm")) {
            if (log.containsKey("from") || log.containsKey("entries")) {
                throw problem("expected either \"from\" and \"entries\" of a log, or its \"length\" and \"lastTerm\"");
            }
            return size(log);
        }
        if (!(log.get("from") instanceof Long from) || !log.containsKey("entries")) {
            throw problem("expected a log change with \"from\" and \"entries\"");
        }
        List<Entry> entries = log.get("entries", List.of());
        checkLength(from - 1 + entries.size());
        return new LogChange(from, entries);
    }

    /** Reads entries or, from version 2 on, possibly only their number and last term. */
    Object entriesOrSize() throws IOException {
        return is(JsonToken.START_OBJECT) && version >= ANY_RAFT ? size(SIZE.read(this)) : entries();
    }

    private LogSize size(KnownFields fields) throws IOException {
        if (!(fields.get("length") instanceof Long length)) {
            throw problem("expected \"length\"");
        }
        checkLength(length);
        long lastTerm = fields.get("lastTerm", LogSize.UNKNOWN);
        // A log with entries and a last term of 0 is invalid, but a faulty server may report it.
        if (length == 0 && lastTerm > 0) {
            throw problem("expected a \"lastTerm\" of 0 for an empty log");
        }
        return new LogSize(length, length == 0 ? 0 : lastTerm);
    }

    private void checkLength(long length) throws IOException {
        if (length > limits.logEntries()) {
            throw problem("a log of more than " + limits.logEntries() + " entries");
        }
    }

    private List<Entry> entries() throws IOException {
        return list("an array of entries", this::entry);
    }

    private Entry entry() throws IOException {
        KnownFields entry = ENTRY.read(this);
        String value = (String) entry.at(1);
        Voters voters = (Voters) entry.at(2);
        if (!(entry.at(0) instanceof Long term) || (value == null) == (voters == null)) {
            throw problem("expected an entry with \"term\" and \"value\", which is \"\" in a no-op"
                    + (version >= MEMBERS ? ", or with \"term\" and \"voters\"" : ""));
        }
        return new Entry(term, value == null ? Entry.NO_OP : value, voters);
    }
}
