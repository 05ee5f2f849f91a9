package dev.checkedraft.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.Sqlite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs a {@link RollingRestart}, while this process keeps backing up all its nodes. */
@Tag("real-time") // measures pauses
@EnabledOnOs(OS.LINUX) // needs several loopback addresses
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class RollingRestartTest {
    private static final long MAX_ELECTION_TIMEOUT_MILLIS = 1000;

    @TempDir
    Path data;

    private final Set<String> backedUp = new TreeSet<>();

    @Test
    void losesNothingAndPausesForAtMostTwoElectionTimeouts() throws Exception {
        String result;
        try (NodeJvm cluster = NodeJvm.of(data, "", "-Djdk.net.hosts.file=hosts", RollingRestart.class.getName())) {
            FutureTask<String> restart = new FutureTask<>(cluster::readLine);
            new Thread(restart).start();
            while (!restart.isDone()) {
                for (String node : RollingRestart.NODES) {
                    backUp(node);
                }
                Thread.sleep(100);
            }
            result = restart.get();
        }
        System.out.println("acknowledged writes, applied writes, longest pause in ms: " + result);
        assertTrue(result.matches("(\\d+) \\1 \\d+"), result);
        assertTrue(Long.parseLong(result.split(" ", -1)[2]) <= 2 * MAX_ELECTION_TIMEOUT_MILLIS, result);
        assertEquals(Set.copyOf(RollingRestart.NODES), backedUp);
    }

    private void backUp(String node) throws Exception {
        try {
            Files.deleteIfExists(data.resolve("backup.db"));
            RaftHost.backup(data.resolve(node), data.resolve("backup.db"));
            backedUp.add(node);
        } catch (IOException e) {
            assertFalse(backedUp.contains(node), e::toString); // Only a node that is still empty has no backup.
            return;
        }
        if (!Files.exists(data.resolve(node).resolve("raft.db-wal"))) {
            readLikeALargeBackup(data.resolve(node).resolve("raft.db"));
        }
    }

    /** Holds a read lock on a closed node's database until well after its restart has begun. */
    private void readLikeALargeBackup(Path database) throws Exception {
        String addresses = Files.readString(data.resolve("hosts"));
        try (Connection db = DriverManager.getConnection("jdbc:sqlite:" + database.toUri() + "?mode=ro")) {
            db.setAutoCommit(false);
            Sqlite.text(db, "SELECT count(*) FROM log");
            for (int k = 0; k < 300 && Files.readString(data.resolve("hosts")).equals(addresses); k++) {
                Thread.sleep(100);
            }
            Thread.sleep(4000);
        }
        Hosts.await(() -> Files.exists(database.resolveSibling("raft.db-wal")));
    }
}
