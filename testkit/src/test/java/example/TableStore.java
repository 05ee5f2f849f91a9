package example;

import dev.checkedraft.server.LogEntry;
import dev.checkedraft.server.Save;
import java.util.Map;
import java.util.TreeMap;

/** Stores a server's state as a header and a table of log entries. A map stands in for the database. */
final class TableStore {
    private final Map<Long, LogEntry> rows = new TreeMap<>();
    private byte[] header;

    /** In a database, this is one transaction. */
    void write(Save save) {
        header = save.header();
        rows.keySet().removeIf(index -> index >= save.from());
        for (LogEntry entry : save.entries()) {
            rows.put(entry.index(), LogEntry.of(entry.index(), entry.term(), entry.isCommand(), entry.bytes()));
        }
        rows.keySet().removeIf(index -> index < save.firstIndex());
    }

    /** Reads the state as a new process would. A real store closes and reopens its files here. */
    Save reopen() {
        return Save.of(header, rows.values());
    }
}
