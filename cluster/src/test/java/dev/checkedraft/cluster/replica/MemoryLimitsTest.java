package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.disk.MemoryStore;
import dev.checkedraft.host.disk.StoreException;
import dev.checkedraft.cluster.kv.KvWrite;
import dev.checkedraft.cluster.kv.KvWrite.Op;
import dev.checkedraft.cluster.kv.KvStore;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.core.Config;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a node refuses values before its memory is full. */
class MemoryLimitsTest {
    private static final long HEAP = 32 << 20;

    private final KvStore machine = new KvStore();
    private final Replica replica;

    MemoryLimitsTest() throws StoreException {
        replica = new Replica(
                new Config("n1", List.of("n1"), 10, 20, 3, 60, 1),
                new MemoryStore(),
                null,
                new Replica.Parts(machine, new PendingReads(), MemoryLimits.of(HEAP)),
                message -> {},
                new Metrics());
    }

    private int send(Op op, String key, String value) throws StoreException {
        List<Integer> statuses = new ArrayList<>();
        KvWrite command = new KvWrite(op, 0, 0, key, null, value);
        replica.turn(List.of(new Input.Write(command, result -> statuses.add(result.status()))));
        while (statuses.isEmpty()) {
            replica.turn(List.of());
        }
        return statuses.get(0);
    }

    @Test
    void refusesValuesUntilKeysAreDeleted() throws StoreException {
        while (!replica.core().isLeader()) {
            replica.turn(List.of(new Input.Tick()));
        }
        String value = "v".repeat(3_500);
        int keys = 0;
        while (send(Op.PUT, "k" + keys, value) == 200) {
            keys++;
        }
        assertTrue(keys > 1_000 && keys * 3_500L < HEAP / 3, keys + " keys");
        assertEquals(507, send(Op.CAS, "other", value));
        assertEquals(507, send(Op.PUT, "k0", "short"));
        assertEquals(200, send(Op.CAS, "k0", null));
        assertEquals(200, send(Op.DELETE, "k0", null));
        assertEquals(200, send(Op.PUT, "k0", "short"));
        assertEquals(keys, machine.keys());
    }
}
