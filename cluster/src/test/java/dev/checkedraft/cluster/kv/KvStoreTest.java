package dev.checkedraft.cluster.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.core.Entry;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KvStoreTest {
    private final KvStore store = new KvStore();
    private long index = 0;

    private CommandResult apply(KvWrite command) {
        return store.apply(++index, new Entry(1, command.encoded()));
    }

    @Test
    void appliesRepeatedRequestOnce() {
        apply(KvWrite.openSession());
        CommandResult first = apply(new KvWrite(Op.PUT, 1, 1, "a", null, "1"));
        apply(new KvWrite(Op.PUT, 0, 0, "a", null, "2"));
        assertEquals(first, apply(new KvWrite(Op.PUT, 1, 1, "a", null, "1")));
        assertEquals("2", store.get("a"));
        assertEquals(200, apply(new KvWrite(Op.DELETE, 1, 2, "a", null, null)).status());
        assertNull(store.get("a"));
        assertEquals(409, apply(new KvWrite(Op.PUT, 1, 1, "a", null, "1")).status());
        assertEquals(410, apply(new KvWrite(Op.PUT, 9, 1, "a", null, "1")).status());
        assertNull(store.get("a"));
    }

    /** A late duplicate of a compare-and-set that failed must fail, too, even if it would succeed by now. */
    @Test
    void repeatsFailure() {
        apply(KvWrite.openSession());
        KvWrite taken = new KvWrite(Op.CAS, 1, 1, "lock", "free", "mine");
        CommandResult failed = apply(taken);
        assertEquals(CommandResult.applied(2, false), failed);
        apply(new KvWrite(Op.PUT, 0, 0, "lock", null, "free"));
        assertEquals(failed, apply(taken));
        assertEquals("free", store.get("lock"));
    }

    /**
     * A store that is restored from saved changes or from all rows behaves like the original, including its sessions.
     */
    @Test
    void restoresStoreFromRows() {
        Random random = new Random(1);
        Map<String, String> saved = new HashMap<>();
        KvStore other = new KvStore();
        int dropped = 0;
        for (int k = 0; k < KvStore.MAX_SESSIONS + 20_000; k++) {
            long session = random.nextInt(4) == 0 ? 0 : 1 + random.nextInt(300);
            KvWrite command = k < KvStore.MAX_SESSIONS - 100 || random.nextInt(20) == 0
                    ? KvWrite.openSession()
                    : new KvWrite(
                            Op.DELETE,
                            session,
                            session == 0 ? 0 : 1 + random.nextInt(3),
                            "k" + random.nextInt(50),
                            null,
                            null);
            if (command.op() == Op.DELETE && random.nextBoolean()) {
                command = new KvWrite(Op.PUT, session, command.seq(), command.key(), null, "v" + k);
            }
            Entry entry = new Entry(1, command.encoded());
            CommandResult outcome = store.apply(++index, entry);
            assertEquals(outcome, other.apply(index, entry), "seed 1, entry " + index);
            dropped += outcome.status() == 410 ? 1 : 0;
            if (random.nextInt(3000) == 0) {
                store.takeChanges().forEach((name, row) -> {
                    if (row == null) {
                        saved.remove(name);
                    } else {
                        saved.put(name, row);
                    }
                });
                assertEquals(store.rows(), saved);
                assertEquals(store.size(), saved.size());
                other.load(index, saved);
                assertEquals(store.bytes(), other.bytes());
            }
        }
        assertTrue(dropped > 10, dropped + " requests of dropped sessions");
    }

    /**
     * Nodes save their stores at different times, restart, and install each other's snapshots. That must not affect
     * which sessions are dropped.
     */
    @Test
    void dropsSameSessionsOnAllNodes() {
        Random random = new Random(2);
        List<KvStore> stores = new ArrayList<>();
        for (int k = 0; k < 4; k++) {
            stores.add(new KvStore(5));
        }
        for (long entry = 1; entry <= 3_000; entry++) {
            long session = Math.max(1, entry - random.nextInt(30));
            KvWrite command = random.nextInt(3) == 0
                    ? KvWrite.openSession()
                    : new KvWrite(Op.PUT, session, 1 + random.nextInt(3), "k" + random.nextInt(5), null, "v" + entry);
            for (KvStore each : stores) {
                each.apply(entry, new Entry(1, command.encoded()));
            }
            if (random.nextInt(4) == 0) {
                stores.get(1).takeChanges();
            }
            if (random.nextInt(20) == 0) {
                KvStore restarted = new KvStore(5);
                restarted.load(entry, stores.get(1).rows());
                stores.set(2, restarted);
                stores.get(3).load(entry, stores.get(random.nextInt(3)).rows());
            }
            for (KvStore each : stores) {
                assertEquals(stores.get(0).rows(), each.rows(), "seed 2, entry " + entry);
                assertEquals(stores.get(0).digest(), each.digest(), "seed 2, entry " + entry);
            }
        }
    }

    @Test
    void digestIsEqualForEqualRows() {
        KvStore other = new KvStore();
        assertEquals(store.digest(), other.digest());
        apply(new KvWrite(Op.PUT, 0, 0, "a", null, "b"));
        long digest = store.digest();
        other.load(1, Map.of("key ab", ""));
        assertNotEquals(digest, other.digest());
        other.load(1, Map.of("key a", "b"));
        assertEquals(digest, other.digest());
        apply(new KvWrite(Op.PUT, 0, 0, "a", null, "c"));
        assertNotEquals(digest, store.digest());
        apply(new KvWrite(Op.DELETE, 0, 0, "a", null, null));
        assertEquals(new KvStore().digest(), store.digest());
    }

    @Test
    void refusesInvalidRows() {
        for (Map<String, String> rows :
                List.of(Map.of("x", "1"), Map.of("ses 1", "1 2"), Map.of("ses x", "1 2 200 {}"))) {
            assertThrows(IllegalArgumentException.class, () -> new KvStore().load(1, rows));
        }
    }

    @Test
    void comparesAndSetsExistingAndMissingKeys() {
        assertEquals(
                "{\"index\":1,\"changed\":false}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", "1", "2")).json());
        assertEquals(
                "{\"index\":2,\"changed\":true}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", null, "2")).json());
        assertEquals(
                "{\"index\":3,\"changed\":false}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", null, "3")).json());
        assertEquals(
                "{\"index\":4,\"changed\":true}",
                apply(new KvWrite(Op.CAS, 0, 0, "a", "2", null)).json());
        assertNull(store.get("a"));
    }

    @Test
    void dropsLeastRecentlyUsedSession() {
        for (int k = 0; k < KvStore.MAX_SESSIONS; k++) {
            apply(KvWrite.openSession());
        }
        assertEquals(200, apply(new KvWrite(Op.PUT, 1, 1, "a", null, "1")).status());
        apply(KvWrite.openSession());
        assertEquals(200, apply(new KvWrite(Op.PUT, 1, 2, "a", null, "1")).status());
        assertEquals(410, apply(new KvWrite(Op.PUT, 2, 1, "a", null, "1")).status());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "null",
                "{}{}",
                "{\"op\":\"put\",\"key\":\"a\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":1}",
                "{\"op\":\"put\",\"key\":\"\",\"value\":\"1\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"expect\":\"2\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"session\":1}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"session\":-1,\"seq\":1}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"session\":99999999999999999999,\"seq\":1}",
                "{\"op\":\"put\",\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"}",
                "{\"op\":\"put\",\"key\":\"\\ud800\",\"value\":\"1\"}",
                "{\"op\":\"session\",\"key\":\"a\"}",
                "{\"op\":\"drop\",\"key\":\"a\"}",
                "{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\",\"more\":1}"
            })
    void refusesInvalidCommands(String json) {
        assertThrows(IllegalArgumentException.class, () -> KvWrite.parse(json.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void limitsCommandLength() {
        KvWrite most = new KvWrite(Op.PUT, 0, 0, "a", null, "\u0001".repeat(676));
        assertEquals(most, KvWrite.parse(most.encoded().getBytes(StandardCharsets.UTF_8)));
        assertThrows(IllegalArgumentException.class, () -> new KvWrite(Op.PUT, 0, 0, "a", null, "\u0001".repeat(680)));
        assertThrows(IllegalArgumentException.class, () -> new KvWrite(Op.PUT, 0, 0, "k".repeat(257), null, ""));
    }
}
