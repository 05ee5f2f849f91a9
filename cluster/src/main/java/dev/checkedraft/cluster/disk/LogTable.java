package dev.checkedraft.cluster.disk;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Voters;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The log in a node's database. Each entry's checksum includes the previous one, so a missing entry is detected. */
final class LogTable {
    static final String SCHEMA =
            "CREATE TABLE log (idx INTEGER PRIMARY KEY, term INTEGER NOT NULL, value TEXT NOT NULL,"
                    + " checksum INTEGER NOT NULL)";

    /** Prefix of a configuration entry's value; a command's value is JSON. */
    private static final String VOTERS_PREFIX = "voters ";

    private final Connection db;

    /** The snapshot that precedes the log; null if the log starts at index 1. */
    private StateMachineTable.@Nullable Base base;

    /** The checksums of the entries, in log order. */
    private final ArrayList<Long> checksums = new ArrayList<>();

    private final PreparedStatement truncate;
    private final PreparedStatement insert;

    LogTable(Connection db, StateMachineTable.@Nullable Base base) throws SQLException {
        this.db = db;
        this.base = base;
        truncate = db.prepareStatement("DELETE FROM log WHERE idx >= ?");
        insert = db.prepareStatement("INSERT INTO log VALUES (?, ?, ?, ?)");
    }

    /** Reads the entries. Call this once, before anything is stored. */
    List<Entry> load(Path file) throws SQLException, StoreException {
        List<Entry> entries = new ArrayList<>();
        try (Statement statement = db.createStatement();
                ResultSet rows = statement.executeQuery("SELECT idx, term, value, checksum FROM log ORDER BY idx")) {
            while (rows.next()) {
                long index = lastIndex() + 1;
                long term = rows.getLong(2);
                String value = String.valueOf(rows.getString(3));
                long expected = checksum(lastChecksum(), index, term, value);
                if (rows.getLong(1) != index || term < 1 || rows.getLong(4) != expected) {
                    throw new StoreException(file + ": entry " + index + " was changed or is missing");
                }
                entries.add(entry(term, value));
                checksums.add(expected);
            }
        }
        return entries;
    }

    private static Entry entry(long term, String value) {
        return value.startsWith(VOTERS_PREFIX)
                ? Entry.of(term, StateMachineTable.voters(value.substring(VOTERS_PREFIX.length())))
                : new Entry(term, value);
    }

    private static String value(Entry entry) {
        Voters voters = entry.voters();
        return voters == null ? entry.value() : VOTERS_PREFIX + StateMachineTable.voters(voters);
    }

    void store(LogChange change) throws SQLException {
        if (change.from() <= lastIndex()) {
            truncate.setLong(1, change.from());
            truncate.executeUpdate();
            checksums.subList(position(change.from()), checksums.size()).clear();
        }
        for (Entry entry : change.entries()) {
            long index = lastIndex() + 1;
            String value = value(entry);
            long checksum = checksum(lastChecksum(), index, entry.term(), value);
            insert.setLong(1, index);
            insert.setLong(2, entry.term());
            insert.setString(3, value);
            insert.setLong(4, checksum);
            insert.addBatch();
            checksums.add(checksum);
        }
        insert.executeBatch();
    }

    /** Saves the state machine, and deletes the entries that it makes unnecessary. */
    void store(Store.Checkpoint checkpoint) throws SQLException {
        long index = checkpoint.snapshot().index();
        int removed = checkpoint.isInstalled() ? checksums.size() : position(index + 1);
        long checksum = checkpoint.isInstalled() ? 0 : removed == 0 ? baseChecksum() : checksums.get(removed - 1);
        checksums.subList(0, removed).clear();
        SqliteStore.execute(db, "DELETE FROM log" + (checkpoint.isInstalled() ? "" : " WHERE idx <= " + index));
        base = StateMachineTable.save(db, checkpoint, checksum);
    }

    StateMachineTable.@Nullable Base base() {
        return base;
    }

    long lastIndex() {
        return snapshotIndex() + checksums.size();
    }

    long lastChecksum() {
        return checksums.isEmpty() ? baseChecksum() : checksums.get(checksums.size() - 1);
    }

    /** The index of the last compacted entry; 0 if there is none. */
    private long snapshotIndex() {
        return base == null ? 0 : base.snapshot().index();
    }

    private long baseChecksum() {
        return base == null ? 0 : base.logChecksum();
    }

    private int position(long index) {
        return Math.toIntExact(index - snapshotIndex() - 1);
    }

    static long checksum(long previous, long index, long term, String value) {
        return DiskFiles.checksum(previous + " " + index + " " + term + " " + value);
    }
}
