package dev.checkedraft.host.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The mark that tells a node's own database file from a backup that SQLite has made of it. The difference matters
 * because the node's file, like a copy made by {@code cp}, lacks the transactions in the write-ahead log. A copy made
 * by {@code .backup} has them all.
 *
 * <p>The mark is a schema cookie of at least 2^30, which the node sets before it persists anything. {@code cp} copies
 * the mark, and SQLite only ever raises a file's cookie. But {@code .backup} keeps the cookie of its destination file,
 * which starts at 0. So an unmarked file of version {@value #VERSION} or later is a backup. A marked file may also be a
 * backup, if it was written over another marked file. See https://sqlite.org/fileformat.html#schema_cookie.
 */
final class FileMark {
    /**
     * The first database version in which nodes mark their files. Older releases reject this version, so they never
     * write to it without a mark.
     */
    static final int VERSION = 4;

    private static final int MARK = 1 << 30;

    /** The offset of the schema cookie in a database file's header. */
    private static final int SCHEMA_COOKIE = 40;

    private static final int USER_VERSION = 60;

    private FileMark() {}

    /** Whether the database file itself has the mark, ignoring its write-ahead log. */
    static boolean isIn(Path database) throws IOException {
        return !isOfEarlierVersion(database) && isMark(header(database, SCHEMA_COOKIE));
    }

    /** Whether the file is certainly a backup: a node that had written to it would have marked it. */
    static boolean isBackup(Path database) throws IOException {
        return !isOfEarlierVersion(database) && !isMark(header(database, SCHEMA_COOKIE));
    }

    static boolean isOfEarlierVersion(Path database) throws IOException {
        return header(database, USER_VERSION) < VERSION;
    }

    /** Whether a database has the mark, in its file or in its write-ahead log. */
    static boolean isIn(Connection db) throws SQLException {
        return isMark(Integer.parseInt(Sqlite.text(db, "PRAGMA schema_version")));
    }

    /** Marks a database. In WAL mode, the mark reaches the file with the next checkpoint. */
    static void set(Connection db) throws SQLException {
        if (!isIn(db)) {
            Sqlite.execute(db, "PRAGMA schema_version = " + MARK);
        }
        // Set the version last, since a file of this version without the mark counts as a backup.
        if (Integer.parseInt(Sqlite.text(db, "PRAGMA user_version")) < VERSION) {
            Sqlite.execute(db, "PRAGMA user_version = " + VERSION);
        }
    }

    private static boolean isMark(int cookie) {
        return Integer.compareUnsigned(cookie, MARK) >= 0;
    }

    /** The 32-bit number at this offset in the file's header; 0 if the file is too short. */
    private static int header(Path database, int position) throws IOException {
        ByteBuffer number = DiskFiles.read(database, position, Integer.BYTES);
        return number.remaining() == Integer.BYTES ? number.getInt() : 0;
    }
}
