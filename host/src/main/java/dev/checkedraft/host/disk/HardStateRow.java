package dev.checkedraft.host.disk;

import dev.checkedraft.core.HardState;
import dev.checkedraft.host.disk.Store.TraceTail;
import dev.checkedraft.server.Save;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The only row of the table {@code hard_state}, which each transaction replaces. Its checksum also covers the end of the log.
 *
 * @param hardState a copy of term and vote, for people to read
 * @param header the header of the last {@link Save}; null before the first, and in the {@link OldFormats}
 * @param saves how many transactions were saved, see {@link SaveCount}
 */
@SuppressWarnings("ArrayRecordComponent") // it is never compared
record HardStateRow(
        HardState hardState,
        byte @Nullable [] header,
        @Nullable TraceTail tail,
        long saves) {
    static final String SCHEMA =
            "CREATE TABLE hard_state (id INTEGER PRIMARY KEY CHECK (id = 1), current_term INTEGER NOT NULL,"
                    + " voted_for TEXT, last_index INTEGER NOT NULL, trace_part INTEGER, trace_position INTEGER,"
                    + " trace_length INTEGER, trace_checksum INTEGER, checksum INTEGER NOT NULL, saves INTEGER,"
                    + " header BLOB)";

    static final String UPDATE = "UPDATE hard_state SET current_term = ?, voted_for = ?, last_index = ?, checksum = ?,"
            + " trace_part = ?, trace_position = ?, trace_length = ?, trace_checksum = ?, saves = ?, header = ?";

    static final HardStateRow INITIAL = new HardStateRow(HardState.INITIAL, null, null, 0);

    static void insertInitial(Connection db) throws SQLException {
        Sqlite.execute(
                db,
                "INSERT INTO hard_state (id, current_term, last_index, checksum) VALUES (1, 0, 0, ?)",
                INITIAL.checksum(0, 0));
    }

    static HardStateRow read(Connection db, LogChecksums log, Path file) throws SQLException, StoreException {
        String query =
                "SELECT current_term, voted_for, last_index, checksum, " + OldFormats.column(db, "hard_state", "header")
                        + ", trace_part, trace_position, trace_length, trace_checksum FROM hard_state";
        try (Statement statement = db.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            if (!row.next()) {
                throw new StoreException(file + ": expected a term and a vote, found none");
            }
            HardState hardState = new HardState(row.getLong(1), row.getString(2));
            TraceTail tail = row.getObject(6) == null
                    ? null
                    : new TraceTail(row.getInt(6), row.getLong(7), row.getInt(8), row.getLong(9));
            HardStateRow read = new HardStateRow(hardState, row.getBytes(5), tail, savesIn(db));
            if (row.getLong(3) != log.lastIndex() || row.getLong(4) != read.checksum(log.lastIndex(), log.last())) {
                throw new StoreException(file
                        + ": damaged database: the checksum shows that the term, vote, last index or trace position was changed: found term "
                        + hardState.currentTerm() + ", vote " + hardState.votedFor() + " and last index "
                        + log.lastIndex());
            }
            return read;
        }
    }

    /** The number of transactions in a database; 0 if it does not count them. */
    static long savesIn(Connection db) throws SQLException {
        String saves = OldFormats.countsSaves(db) ? Sqlite.text(db, "SELECT coalesce(saves, 0) FROM hard_state") : "";
        return saves.isEmpty() ? 0 : Long.parseLong(saves);
    }

    /** The row after one more transaction. */
    HardStateRow next(@Nullable Save save, @Nullable TraceTail traced) {
        return save == null
                ? new HardStateRow(hardState, header, traced, saves + 1)
                : new HardStateRow(new HardState(save.term(), save.votedFor()), save.header(), traced, saves + 1);
    }

    /** Runs the prepared {@link #UPDATE}. */
    void write(PreparedStatement update, LogChecksums log) throws SQLException {
        update.setLong(1, hardState.currentTerm());
        update.setString(2, hardState.votedFor());
        update.setLong(3, log.lastIndex());
        update.setLong(4, checksum(log.lastIndex(), log.last()));
        update.setObject(5, tail == null ? null : tail.part());
        update.setObject(6, tail == null ? null : tail.position());
        update.setObject(7, tail == null ? null : tail.length());
        update.setObject(8, tail == null ? null : tail.checksum());
        update.setLong(9, saves);
        update.setBytes(10, header);
        update.executeUpdate();
    }

    private long checksum(long lastIndex, long lastChecksum) {
        String vote = "vote " + hardState.votedFor();
        String bytes = header == null ? "" : " header " + Arrays.hashCode(header);
        String trace = tail == null
                ? ""
                : " trace " + tail.part() + " " + tail.position() + " " + tail.length() + " " + tail.checksum();
        return LogChecksums.of(lastChecksum, lastIndex, hardState.currentTerm(), vote + trace + bytes);
    }
}
