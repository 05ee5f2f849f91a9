package dev.checkedraft.host.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * The mark by which a node's own database file differs from a backup that SQLite has made of it. The node's file lacks the
 * transactions in the write-ahead log, and so does a copy made by {@code cp}. A copy made by {@code .backup} has them all.
 *
 * <p>The mark is a schema cookie of at least 2^30, which the node sets before it saves anything. {@code cp} copies the
 * mark, and SQLite only ever raises a file's cookie. But {@code .backup} keeps the cookie of the file that it writes to,
 * which begins at 0. So an unmarked file is a backup, if its version is one whose nodes mark their files. A marked file may
 * also be a backup, which was written over another marked file. See https://sqlite.org/fileformat.html#schema_cookie.
 */
final class FileMark {
    /** The first version of a database whose node marks it. Older programs refuse it, so they never save without a mark. */
    static final int VERSION = 4;

    private static final int MARK = 1 << 30;

    /** Positions in the header of a database. */
    private static final int SCHEMA_COOKIE = 40;

    private static final int USER_VERSION = 60;

    private FileMark() {}

    /** Whether the file itself has the mark, without its write-ahead log. */
    static boolean isIn(Path database) throws IOException {
        return !isOfEarlierVersion(database) && isMark(header(database, SCHEMA_COOKIE));
    }

    /** Whether no node has saved anything in this file, because it would have marked it. */
    static boolean isBackup(Path database) throws IOException {
        return !isOfEarlierVersion(database) && !isMark(header(database, SCHEMA_COOKIE));
    }

    static boolean isOfEarlierVersion(Path database) throws IOException {
        return header(database, USER_VERSION) < VERSION;
    }

    /** Whether a database has the mark, with its write-ahead log. */
    static boolean isIn(Connection db) throws SQLException {
        return isMark(Integer.parseInt(Sqlite.text(db, "PRAGMA schema_version")));
    }

    /** Marks a database. In WAL mode, the mark reaches the file with the next checkpoint. */
    static void set(Connection db) throws SQLException {
        if (!isIn(db)) {
            Sqlite.execute(db, "PRAGMA schema_version = " + MARK);
        }
        // Last, since a file of this version that lacks the mark counts as a backup.
        if (Integer.parseInt(Sqlite.text(db, "PRAGMA user_version")) < VERSION) {
            Sqlite.execute(db, "PRAGMA user_version = " + VERSION);
        }
    }

    private static boolean isMark(int cookie) {
        return Integer.compareUnsigned(cookie, MARK) >= 0;
    }

    /** A number in the header; 0 if the file is too short. */
    private static int header(Path database, int position) throws IOException {
        ByteBuffer number = DiskFiles.read(database, position, Integer.BYTES);
        return number.remaining() == Integer.BYTES ? number.getInt() : 0;
    }
}
