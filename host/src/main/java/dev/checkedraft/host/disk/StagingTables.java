package dev.checkedraft.host.disk;

import dev.checkedraft.host.disk.RowChange.Stage;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The SQLite tables in which incoming snapshots are collected, and the obsolete tables that await deletion. No
 * transaction's duration depends on a snapshot's size: installing one only renames tables, and obsolete rows are
 * deleted a few at a time.
 */
final class StagingTables {
    private static final String PREFIX = "staged_";
    private static final int DELETED_PER_TRANSACTION = 256;

    private final Connection db;
    private final Deque<String> unused = new ArrayDeque<>();

    StagingTables(Connection db) {
        this.db = db;
    }

    /** Drops all staging tables. Returns whether there were any. */
    static boolean dropAll(Connection db) throws SQLException {
        String query = "SELECT name FROM sqlite_master WHERE type = 'table' AND name GLOB '" + PREFIX + "*'";
        boolean hasDropped = false;
        for (String table = Sqlite.text(db, query); !table.isEmpty(); table = Sqlite.text(db, query)) {
            Sqlite.execute(db, "DROP TABLE \"" + table.replace("\"", "\"\"") + "\"");
            hasDropped = true;
        }
        return hasDropped;
    }

    void add(Stage chunk) throws SQLException {
        StateMachineTable.write(db, PREFIX + chunk.table(), chunk.rows());
    }

    void install(long table) throws SQLException {
        String replaced = PREFIX + table + "_replaced";
        StateMachineTable.create(db, StateMachineTable.NAME);
        Sqlite.execute(db, "ALTER TABLE " + StateMachineTable.NAME + " RENAME TO " + replaced);
        Sqlite.execute(db, "ALTER TABLE " + PREFIX + table + " RENAME TO " + StateMachineTable.NAME);
        unused.addLast(replaced);
    }

    void discard(long table) {
        unused.addLast(PREFIX + table);
    }

    /** Deletes some unused rows in the current transaction. */
    void collectGarbage() throws SQLException {
        String table = unused.peekFirst();
        if (table == null) {
            return;
        }
        Sqlite.execute(
                db,
                "DELETE FROM " + table + " WHERE name IN (SELECT name FROM " + table + " LIMIT ?)",
                DELETED_PER_TRANSACTION);
        if (Sqlite.text(db, "SELECT 1 FROM " + table + " LIMIT 1").isEmpty()) {
            Sqlite.execute(db, "DROP TABLE " + unused.removeFirst());
        }
    }
}
