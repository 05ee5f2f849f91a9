package dev.checkedraft.host.disk;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * An empty table that marks a database as a backup. The node may have voted and acknowledged entries after the backup
 * was taken, so the file must never be used as that node's database.
 */
final class BackupMark {
    private BackupMark() {}

    static void set(Connection db) throws SQLException {
        Sqlite.execute(db, "CREATE TABLE IF NOT EXISTS backup (mark)");
    }

    static boolean isIn(Connection db) throws SQLException {
        return Sqlite.hasColumn(db, "backup", "mark");
    }

    static void remove(Connection db) throws SQLException {
        Sqlite.execute(db, "DROP TABLE IF EXISTS backup");
    }
}
