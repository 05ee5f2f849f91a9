package dev.checkedraft.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compaction rebuilds the header of a {@link Save} outside the kernel, and must keep all that restricts voting. */
class SaveHeaderTest {
    @Test
    void keepsVoteLeaseAndDiskLossInRecordsAndTables() {
        ServerBuilder builder =
                RaftServer.builder("a", List.of("a")).tailBytes(0).leases(() -> 0, Duration.ofNanos(7), Duration.ZERO);
        Save empty = builder.create();
        Save.Base base = empty.base();
        Save.Base rejoined = new Save.Base(base.owner(), true, base.prefix(), base.snapshot());
        RaftServer server = builder.open(empty.with(rejoined, empty.log), 0);
        server.campaign();
        server.saved(server.takeOutput().save());
        server.compact(server.takeOutput().appliedIndex(), "s");
        Save save = server.takeOutput().save();

        for (Save recovered : List.of(Save.sum(List.of(save.encode())), Save.of(save.header(), List.of()))) {
            assertEquals("s", recovered.snapshot());
            assertEquals(new HardState(1, "a"), recovered.hardState);
            assertEquals(7, recovered.promise);
            assertTrue(recovered.base().hasRejoined());
        }
    }

    /** The kernel writes no such header, but the format allows it, and ports decode it. */
    @Test
    void decodesMoreEntriesThanOneListHolds() {
        Save empty = RaftServer.builder("a", List.of("a")).create();
        Save save = empty.with(empty.base(), new LogChange(1L << 40, List.of()));
        assertEquals(save.lastIndex(), Save.decode(save.encode()).lastIndex());
    }
}
