package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose database another connection reads or locks. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DatabaseLocksTest {
    @TempDir
    Path data;

    private Hosts hosts;
    private RaftHost host;

    @BeforeEach
    void start() throws IOException {
        hosts = new Hosts(data, "a");
        host = hosts.startAll(new Tally());
        host.write("x").join();
    }

    @AfterEach
    void stop() throws IOException {
        hosts.close();
    }

    private Connection hold(String begin) throws IOException, SQLException {
        Connection db = Sqlite.connect(data.resolve("a/raft.db"));
        Sqlite.execute(db, begin);
        Sqlite.text(db, "SELECT count(*) FROM log");
        return db;
    }

    private long logged(String text) {
        return hosts.log.stream().filter(line -> line.contains(text)).count();
    }

    /** Runs an operation, and releases the lock once the node has logged that it waits. */
    private <T> T despite(Connection lock, Callable<T> operation) throws Exception {
        FutureTask<T> task = new FutureTask<>(operation);
        try (lock) {
            new Thread(task).start();
            Hosts.await(() -> task.isDone() || logged("waiting up to") > 0);
        }
        T result = task.get();
        assertEquals(1, logged("waiting up to"), hosts.log::toString);
        return result;
    }

    @ParameterizedTest
    @ValueSource(strings = {"BEGIN", "BEGIN IMMEDIATE", "BEGIN EXCLUSIVE"})
    @Tag("real-time") // waits for SQLite's busy timeout
    void startWaitsForALock(String begin) throws Exception {
        host.close();
        assertEquals(
                "2",
                despite(
                        hold(begin),
                        () -> hosts.startAll(new Tally()).write("x").join()));
    }

    @Test
    @Tag("real-time") // waits for SQLite's busy timeout
    void writeAndCheckpointWaitForAWriteLock() throws Exception {
        assertEquals("2", despite(hold("BEGIN IMMEDIATE"), () -> host.write("x").join()));
        host.write("x").join();
        hosts.log.clear();
        assertTrue(despite(hold("BEGIN IMMEDIATE"), () -> {
            host.close();
            return host.stopped().isDone();
        }));
    }

    @Test
    @Tag("real-time") // waits for SQLite's busy timeout
    void backupWaitsForAnExclusiveLock() throws Exception {
        host.close();
        FutureTask<Boolean> backup = new FutureTask<>(() -> {
            RaftHost.backup(data.resolve("a"), data.resolve("backup.db"));
            return Files.exists(data.resolve("backup.db"));
        });
        Thread thread = new Thread(backup);
        Connection lock = hold("BEGIN EXCLUSIVE");
        try (lock) {
            thread.start();
            Hosts.await(() -> backup.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        }
        assertTrue(backup.get());
    }

    @Test
    @Tag("real-time") // waits for SQLite's busy timeout
    void stoppingNodeGivesUpOnAWriteLock() throws Exception {
        Connection lock = hold("BEGIN IMMEDIATE");
        try (lock) {
            CompletableFuture<String> blocked = host.write("x");
            Hosts.await(() -> logged("waiting up to") > 0);
            assertThrows(IOException.class, host::close);
            Hosts.await(() -> host.stopped().isDone() && blocked.isCompletedExceptionally());
            assertEquals(1, logged("end the program that holds the lock"), hosts.log::toString);
        }
        assertEquals("2", hosts.startAll(new Tally()).write("x").join());
    }

    @Test
    @Tag("long") // writes 80 MB
    void walThatAReaderLetsGrowIsLoggedOnce() throws Exception {
        Connection reader = hold("BEGIN");
        try (reader) {
            for (int megabytes : List.of(60, 80)) {
                while (Files.size(data.resolve("a/raft.db-wal")) >> 20 < megabytes) {
                    host.write("x".repeat(60_000)).join();
                }
                assertEquals(megabytes / 64, logged("the WAL exceeds"), hosts.log::toString);
            }
        }
    }
}
