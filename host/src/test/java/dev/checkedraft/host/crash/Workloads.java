package dev.checkedraft.host.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.host.RaftHost;
import dev.checkedraft.host.disk.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;

/** What a {@link SingleNode} does in the tests. Together, they reach each fsync of the host. */
final class Workloads {
    static final String DATABASE = Workload.NODE + "/raft.db";
    static final String BACKUP = "/backups/backup.db";
    private static final String RESTORED = "/restored/a";

    static final Workload FIRST_START = of("first start", Workloads::beginEmpty, recording -> run(recording, 10));

    static final Workload AFTER_KILL =
            of("start after a kill", recording -> runAndKill(recording, 12), recording -> run(recording, 2));

    static final Workload UPGRADE = of("upgrade", Workloads::leaveOldFormat, recording -> run(recording, 2));
    static final Workload READER = of("reader", recording -> run(recording, 10), Workloads::runWithReader);
    static final Workload BACKUPS = of("backup and restore", Workloads::prepareBackups, Workloads::backUpAndRestore);
    static final Workload TRACED =
            of("trace", Workloads::beginEmpty, recording -> run(recording, SingleNode.Settings.TRACED, 2, 0));

    static final List<Workload> SMALL = List.of(FIRST_START, AFTER_KILL, UPGRADE, READER, BACKUPS, TRACED);

    /** The start compacts the database. */
    static final Workload VACUUM = of("vacuum", Workloads::leaveFreePages, recording -> run(recording, 1));

    /** Fills and reuses a WAL of the default length. */
    static final Workload DEFAULTS = of(
            "defaults", Workloads::beginEmpty, recording -> run(recording, SingleNode.Settings.DEFAULT, 130, 60_000));

    private Workloads() {}

    private static Workload of(String name, Workload.Step setup, Workload.Step body) {
        return new Workload(name, setup, body, recording -> runAndKill(recording, 1));
    }

    private static void beginEmpty(Recording recording) {
        recording.add(new SingleNode.Acknowledged(Workload.NODE, 0));
    }

    /** Starts the node, writes, and closes it. */
    static void run(Recording recording, int commands) throws IOException {
        run(recording, SingleNode.Settings.SMALL, commands, 0);
    }

    static void run(Recording recording, SingleNode.Settings settings, int commands, int padding) throws IOException {
        try (SingleNode node = new SingleNode(recording.resolve(Workload.NODE), settings)) {
            node.write(recording, commands, padding);
        }
    }

    static void runAndKill(Recording recording, int commands) throws IOException {
        run(recording, commands);
        recording.killAtLastPromise();
    }

    /** A database without the digest and the file mark. */
    private static void leaveOldFormat(Recording recording) throws IOException {
        run(recording, 5);
        edit(
                recording,
                "ALTER TABLE snapshot DROP COLUMN digest",
                "PRAGMA user_version = 6",
                "PRAGMA schema_version = 9");
    }

    private static void leaveFreePages(Recording recording) throws IOException {
        run(recording, 5);
        edit(recording, "CREATE TABLE staged_1 AS SELECT zeroblob(8500000)");
    }

    private static void edit(Recording recording, String... statements) throws IOException {
        try (Connection db = Sqlite.connect(recording.resolve(DATABASE))) {
            Sqlite.execute(db, "PRAGMA synchronous = EXTRA");
            for (String statement : statements) {
                Sqlite.execute(db, statement);
            }
        } catch (SQLException e) {
            throw new IOException(e);
        }
    }

    /** A read transaction, such as a backup's, holds back a WAL checkpoint. SQLite then copies pages without an fsync. */
    private static void runWithReader(Recording recording) throws IOException {
        try (SingleNode node = new SingleNode(recording.resolve(Workload.NODE), SingleNode.Settings.SMALL)) {
            node.write(recording, 3, 0);
            OtherProcess.beginReading(recording.resolve(DATABASE));
            try {
                node.write(recording, 3, 20_000);
            } finally {
                OtherProcess.endTransaction();
            }
            node.write(recording, 2, 0);
        }
    }

    static void prepareBackups(Recording recording) throws IOException {
        Files.createDirectory(recording.resolve(BACKUP).getParent());
        run(recording, 2);
    }

    /** Backs up a running node, a stopped one, and a restored one, which keeps the earlier backup. */
    private static void backUpAndRestore(Recording recording) throws IOException {
        int commands;
        try (SingleNode node = new SingleNode(recording.resolve(Workload.NODE), SingleNode.Settings.SMALL)) {
            commands = node.write(recording, 1, 0);
            recording.add(new SingleNode.Copied(BACKUP, commands, false));
            RaftHost.backup(recording.resolve(Workload.NODE), recording.resolve(BACKUP));
            recording.add(new SingleNode.Copied(BACKUP, commands, true));
            commands = node.write(recording, 1, 0);
        }
        RaftHost.backup(recording.resolve(Workload.NODE), recording.resolve(BACKUP));
        recording.add(new SingleNode.Copied(BACKUP, commands, true));

        recording.add(new SingleNode.Copied(RESTORED, commands, false));
        RaftHost.restore(
                recording.resolve(BACKUP), recording.resolve(RESTORED).getParent(), List.of("a"), new Commands());
        recording.add(new SingleNode.Copied(RESTORED, commands, true));

        recording.add(new NotLost(Arrays.hashCode(Files.readAllBytes(recording.resolve(BACKUP)))));
        RaftHost.backup(recording.resolve(RESTORED), recording.resolve(BACKUP));
    }

    /** The backup with this hash stays, under its own name or the next. */
    private record NotLost(int hash) implements Promise {
        @Override
        public String path() {
            return "/backups";
        }

        @Override
        public void check(Path copy) throws IOException {
            Path kept = copy.resolve("backup.db.1");
            assertEquals(
                    hash, Arrays.hashCode(Files.readAllBytes(Files.exists(kept) ? kept : copy.resolve("backup.db"))));
        }
    }
}
