package dev.checkedraft.cluster.disk;

import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** An in-memory store that survives restarts of its node. It does not support traces. */
public final class MemoryStore implements Store {
    private HardState hardState = HardState.INITIAL;
    private @Nullable Snapshot snapshot;
    private final List<Entry> log = new ArrayList<>();
    private long applied = 0;
    private Map<String, String> rows = new HashMap<>();

    @Override
    public DurableState state() {
        return new DurableState(hardState, snapshot, log);
    }

    @Override
    public Machine machine() {
        return new Machine(applied, Map.copyOf(rows));
    }

    @Override
    public @Nullable TraceTail traceTail() {
        return null;
    }

    @Override
    public void save(Changes changes) {
        HardState changed = changes.hardState();
        hardState = changed == null ? hardState : changed;
        Checkpoint checkpoint = changes.checkpoint();
        if (checkpoint != null) {
            int removed = checkpoint.isInstalled()
                    ? log.size()
                    : position(checkpoint.snapshot().index() + 1);
            log.subList(0, removed).clear();
            snapshot = checkpoint.snapshot();
            applied = checkpoint.applied();
            rows = checkpoint.isInstalled() ? new HashMap<>() : rows;
            checkpoint.rows().forEach((name, row) -> {
                if (row == null) {
                    rows.remove(name);
                } else {
                    rows.put(name, row);
                }
            });
        }
        for (LogChange change : changes.log()) {
            log.subList(position(change.from()), log.size()).clear();
            log.addAll(change.entries());
        }
    }

    private int position(long index) {
        return (int) (index - (snapshot == null ? 0 : snapshot.index()) - 1);
    }

    @Override
    public void close() {}
}
