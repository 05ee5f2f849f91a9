package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A store tells a damaged write-ahead log from one that a power failure has cut short. */
class WriteAheadLogTest extends StoreFixture {
    /** Saves entries, and copies the files as a killed process leaves them. Returns all entries. */
    private List<Entry> leaveWriteAheadLog(Path killed) throws StoreException, IOException {
        List<Entry> log = new ArrayList<>();
        Files.createDirectories(killed);
        try (SqliteStore store = open()) {
            for (int k = 1; k <= 60; k++) {
                log.add(new Entry(1, "value " + k));
                store.save(changes(k, log));
            }
            for (String file : List.of("raft.db", "raft.db-wal", "raft.db-saves")) {
                Files.copy(directory.resolve(file), killed.resolve(file));
            }
        }
        return log;
    }

    /** SQLite takes a damaged write-ahead log for one whose end was not written, and ignores the rest. */
    @Test
    void refusesDamagedWriteAheadLogOrLoadsSavedState() throws StoreException, IOException {
        Path killed = directory.resolve("killed");
        List<Entry> log = leaveWriteAheadLog(killed);
        Path wal = killed.resolve("raft.db-wal");
        Map<String, byte[]> whole = new HashMap<>();
        for (String file : List.of("raft.db", "raft.db-wal", "raft.db-saves")) {
            whole.put(file, Files.readAllBytes(killed.resolve(file)));
        }
        byte[] written = whole.get("raft.db-wal");
        Random random = new Random(3);
        int refused = 0;
        for (int k = 0; k < 80; k++) {
            for (Map.Entry<String, byte[]> file : whole.entrySet()) {
                Files.write(killed.resolve(file.getKey()), file.getValue());
            }
            Files.deleteIfExists(killed.resolve("raft.db-shm"));
            byte[] damaged = k % 4 == 0 ? Arrays.copyOf(written, random.nextInt(written.length)) : written.clone();
            if (k % 4 != 0) {
                int at = random.nextInt(written.length);
                Arrays.fill(damaged, at, Math.min(damaged.length, at + (k % 4 == 1 ? 1 : 5_000)), (byte) k);
            }
            Files.write(wal, damaged);
            try (SqliteStore store = SqliteStore.open(killed, OWNER)) {
                assertEquals(log, log(store));
                assertEquals(60, store.state().term());
            } catch (StoreException e) {
                refused++;
                assertTrue(String.valueOf(e.getMessage()).contains("has lost saved data"), e::getMessage);
                assertArrayEquals(damaged, Files.readAllBytes(wal), "the refused file was changed");
            }
        }
        assertTrue(refused > 60, refused + " refused");
        Files.write(killed.resolve("raft.db"), whole.get("raft.db"));
        Files.delete(wal);
        for (int life = 0; life < 2; life++) {
            String problem = String.valueOf(assertThrows(
                            StoreException.class,
                            () -> SqliteStore.open(killed, OWNER).close())
                    .getMessage());
            assertTrue(problem.contains("expected at least 60 transactions, found 0"), problem);
        }
    }

    /** This does not need the file with the number of transactions, which a copy may lack. */
    @Test
    void refusesWrongByteBeforeIntactTransactions() throws StoreException, IOException {
        Path killed = directory.resolve("killed");
        leaveWriteAheadLog(killed);
        byte[] database = Files.readAllBytes(killed.resolve("raft.db"));
        byte[] written = Files.readAllBytes(killed.resolve("raft.db-wal"));
        Random random = new Random(4);
        for (int k = 0; k < 60; k++) {
            byte[] damaged = written.clone();
            int at = k < 32 ? k : random.nextInt(written.length * 9 / 10);
            damaged[at] ^= 1;
            Files.write(killed.resolve("raft.db"), database);
            Files.write(killed.resolve("raft.db-wal"), damaged);
            Files.deleteIfExists(killed.resolve("raft.db-saves"));
            StoreException refusal = assertThrows(
                    StoreException.class, () -> SqliteStore.open(killed, OWNER).close(), "byte " + at);
            assertTrue(String.valueOf(refusal.getMessage()).contains("is damaged at byte"), refusal::toString);
        }
    }

    /** A power failure may undo the last transaction before it is synced, and any write to a file that is not synced. */
    @Test
    void acceptsWriteAheadLogAfterPowerFailure() throws StoreException, IOException {
        Path killed = directory.resolve("killed");
        List<Entry> log = leaveWriteAheadLog(killed);
        Path wal = killed.resolve("raft.db-wal");
        byte[] written = Files.readAllBytes(wal);
        try (SaveCount count = new SaveCount(killed)) {
            assertEquals(60, SaveCount.read(killed.resolve(SaveCount.FILE)));
            count.write(59);
        }
        Files.write(wal, Arrays.copyOf(written, written.length - 100));
        try (SqliteStore store = SqliteStore.open(killed, OWNER)) {
            assertEquals(log.subList(0, 59), log(store));
        }
        for (byte[] lost : new byte[][] {{}, {1, 2, 3}, new byte[16]}) {
            Files.write(killed.resolve("raft.db-saves"), lost);
            SqliteStore.open(killed, OWNER).close();
        }
    }
}
