package dev.checkedraft.host.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.NodeIdentity;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A term that is too high would let a node forward a write again while its first attempt can still commit. */
class RecentLogTest {
    private final RecentLog log = new RecentLog();

    private void save(long... terms) {
        List<Entry> entries =
                Arrays.stream(terms).mapToObj(term -> new Entry(term, "")).toList();
        log.saved(new NodeIdentity("c", "a", List.of("a")).stateOf(new DurableState(new HardState(9, null), entries)));
    }

    private List<Long> terms() {
        return IntStream.range(0, 5).mapToObj(log::termUpTo).toList();
    }

    @Test
    void forgetsTheTermsOfReplacedEntries() {
        save(1, 1, 3, 5);
        assertEquals(List.of(0L, 1L, 1L, 3L, 5L), terms());
        save(1, 2);
        assertEquals(List.of(0L, 1L, 2L, 2L, 2L), terms());
        log.installed();
        assertEquals(Collections.nCopies(5, 0L), terms());
    }

    /** A follower may still have to apply the commands that this node has only in a snapshot. */
    @Test
    void commandsEndNoEarlierThanTheSnapshot() {
        Snapshot snapshot = new Snapshot(7, 1, Voters.of(List.of("a")));
        log.saved(new NodeIdentity("c", "a", List.of("a"))
                .stateOf(new DurableState(new HardState(9, null), snapshot, List.of())));
        assertEquals(7, log.endOfCommands());
    }
}
