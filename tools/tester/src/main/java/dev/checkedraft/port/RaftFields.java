package dev.checkedraft.port;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import java.util.ArrayList;
import java.util.List;

/** Parses log entries, configurations and snapshots from JSON fields of the port and adapter protocols. */
public final class RaftFields {
    private RaftFields() {}

    public static List<Entry> entries(JsonFields object, String name) throws ProtocolException {
        List<Entry> entries = new ArrayList<>();
        for (JsonFields entry : object.objects(name)) {
            if (entry.has("voters")) {
                entry.only(List.of("term", "voters"));
                entries.add(Entry.of(entry.number("term", 1), voters(entry, "voters")));
            } else {
                entry.only(List.of("term", "value"));
                entries.add(new Entry(entry.number("term", 1), entry.string("value")));
            }
        }
        return entries;
    }

    /** Parses a configuration: one set of voters, or two during joint consensus. */
    public static Voters voters(JsonFields object, String name) throws ProtocolException {
        try {
            return new Voters(object.stringLists(name));
        } catch (IllegalArgumentException e) {
            throw new ProtocolException(object.path(name) + ": " + e.getMessage());
        }
    }

    /** Snapshot metadata: the last index, its term and the configuration. */
    static Snapshot snapshot(JsonFields object, String name) throws ProtocolException {
        JsonFields snapshot = object.object(name).only(List.of("index", "term", "voters"));
        return new Snapshot(snapshot.number("index", 1), snapshot.number("term", 1), voters(snapshot, "voters"));
    }

    public static LogChange logChange(JsonFields object, String name) throws ProtocolException {
        JsonFields change = object.object(name).only(List.of("from", "entries"));
        return new LogChange(change.number("from", 1), entries(change, "entries"));
    }
}
