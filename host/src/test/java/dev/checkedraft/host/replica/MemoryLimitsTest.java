package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.host.service.RaftException.Reason;
import dev.checkedraft.host.snapshot.MemoryLimits;
import dev.checkedraft.host.table.Assignments;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that a node refuses rows before its memory is full, and that it keeps few entries. */
class MemoryLimitsTest {
    private static final long HEAP = 32 << 20;
    private static final String VALUE = "v".repeat(3_500);

    private TestCluster cluster;

    private void start(String letters) {
        cluster = new TestCluster(letters, id -> new Assignments());
        cluster.limits = MemoryLimits.of(HEAP);
        cluster.start();
    }

    private @Nullable Reason write(String command) {
        return cluster.await(cluster.write("a", command)).reason();
    }

    @Test
    void refusesRowsUntilSomeAreRemoved() {
        start("a");
        int rows = 0;
        while (write("k" + rows + "=" + VALUE) == null) {
            rows++;
        }
        assertTrue(rows > 1_000 && rows * 3_500L < HEAP / 3, rows + " rows");
        assertEquals(Reason.FULL, write("other=" + VALUE));
        assertEquals(Reason.FULL, write("k0=short"));
        assertNull(write("k0="));
        assertNull(write("k0=short"));
        assertEquals(rows, cluster.node("a").status().rows());
    }

    @Test
    void keepsFewEntriesForFollowerThatIsDownAndSendsItRows() {
        start("abc");
        cluster.crash("c");
        cluster.run(NodeSettings.MAX_ELECTION_TIMEOUT);
        for (int k = 0; k < 2_000; k++) {
            assertNull(write("k" + k % 100 + "=" + VALUE + k));
        }
        for (String id : List.of("a", "b")) {
            int kept = cluster.store(id).state().entries().size();
            assertTrue(kept * 3_500L < HEAP / 8, id + " keeps " + kept + " entries");
        }
        cluster.start("c", false);
        cluster.run(30);
        assertEquals(
                cluster.node("a").state().rows().all(),
                cluster.node("c").state().rows().all());
    }
}
