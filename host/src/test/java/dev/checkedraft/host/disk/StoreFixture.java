package dev.checkedraft.host.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.core.Voters;
import dev.checkedraft.host.disk.RowChange.Checkpoint;
import dev.checkedraft.host.disk.Store.Changes;
import dev.checkedraft.host.disk.Store.Machine;
import dev.checkedraft.host.disk.Store.TraceTail;
import dev.checkedraft.host.table.NodeRows;
import dev.checkedraft.server.Save;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

/** A directory and sample contents for the tests of {@link SqliteStore}. */
abstract class StoreFixture {
    static final List<String> MEMBERS = List.of("n1", "n2", "n3");
    static final NodeIdentity OWNER = new NodeIdentity("c", "n1", MEMBERS);

    static final DurableState STATE = new DurableState(
            new HardState(3, "n2"), List.of(new Entry(1, ""), new Entry(1, "first"), new Entry(3, "second")));

    static final TraceTail TAIL = new TraceTail(1, 700, 30, 12345);
    static final Snapshot SNAPSHOT = new Snapshot(2, 1, Voters.of(MEMBERS));

    @TempDir
    Path directory;

    SqliteStore open() throws StoreException {
        return SqliteStore.open(directory, OWNER);
    }

    static Changes changes(long term, List<Entry> log) {
        return new Changes(OWNER.stateOf(new DurableState(new HardState(term, null), log)), null, null);
    }

    static Save compacted(Snapshot snapshot, List<Entry> log) {
        return OWNER.stateOf(new DurableState(STATE.hardState(), snapshot, log));
    }

    /** A checkpoint in which all rows have changed. */
    static Checkpoint checkpoint(long applied, Map<String, String> rows) {
        return new Checkpoint(applied, rows, rows.size(), NodeRows.digestOf(rows));
    }

    static List<Entry> log(Store store) {
        return store.state().entries().stream()
                .map(entry -> new Entry(entry.term(), new String(entry.bytes(), StandardCharsets.UTF_8)))
                .toList();
    }

    void fill() throws StoreException {
        try (SqliteStore store = open()) {
            assertNull(store.state());
            store.save(changes(
                    1, List.of(new Entry(1, ""), new Entry(1, "first"), new Entry(1, "gone"), new Entry(1, "too"))));
            store.save(new Changes(OWNER.stateOf(STATE), TAIL, null));
        }
    }

    /** Saves a state machine that replaces the first two entries. */
    void compact() throws StoreException {
        fill();
        try (SqliteStore store = open()) {
            assertEquals(Machine.INITIAL, store.machine());
            store.save(new Changes(
                    compacted(SNAPSHOT, STATE.log().subList(2, 3)), TAIL, checkpoint(3, Map.of("a", "1", "b", "2"))));
        }
    }
}
