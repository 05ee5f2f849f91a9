package dev.checkedraft.sim;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.core.Ready;
import dev.checkedraft.core.Snapshot;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.DeepCopies;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The disk of a node of the core. It has exactly what each {@link Ready} said to persist. If the node has options, it
 * also has the state machine's data of the last snapshot.
 */
final class CoreDisk implements Server.Disk {
    /**
     * A record of a step, or of a snapshot that the server made.
     *
     * @param data the state machine's data in the snapshot; empty if there is no snapshot
     */
    record Saved(@Nullable Ready step, @Nullable Snapshot snapshot, List<Entry> data) {}

    private final Config config;
    private final boolean hasOptions;
    private final @Nullable DeterminismChecker determinism;
    private HardState hardState;
    private @Nullable Snapshot snapshot = null;
    private List<Entry> data = List.of();
    private final List<Entry> log;

    /** @param checksDeterminism whether to compare the node with a copy of itself */
    CoreDisk(Setup setup, int node, boolean checksDeterminism) {
        config = setup.config(node);
        hasOptions = !setup.options().isEmpty();
        determinism = checksDeterminism ? new DeterminismChecker() : null;
        DurableState initial = setup.durableState();
        hardState = initial.hardState();
        log = new ArrayList<>(initial.log());
    }

    @Override
    public void write(Object record, long step) {
        Saved saved = (Saved) record;
        Ready ready = saved.step();
        if (ready != null && !ready.mustPersist()) {
            return;
        }
        Snapshot next = saved.snapshot();
        if (next != null) {
            // A leader's snapshot replaces the whole log, the server's own snapshot only its beginning.
            long removed = ready == null ? next.index() - snapshotIndex() : log.size();
            log.subList(0, (int) removed).clear();
            snapshot = next;
            data = saved.data();
        }
        if (ready == null) {
            return;
        }
        HardState changed = ready.hardState();
        hardState = changed == null ? hardState : changed;
        LogChange change = ready.log();
        if (change != null) {
            long kept = change.from() - 1 - snapshotIndex();
            if (kept > log.size()) {
                String what =
                        "a log of " + log.size() + " entries cannot be changed from index " + change.from() + " on";
                throw new SafetyViolation(Property.PERSISTED, step, what, null);
            }
            log.subList(Math.toIntExact(kept), log.size()).clear();
            log.addAll(change.entries());
        }
    }

    private long snapshotIndex() {
        return snapshot == null ? 0 : snapshot.index();
    }

    @Override
    public Server start(long step) {
        DurableState durable = DeepCopies.of(new DurableState(hardState, snapshot, log));
        return hasOptions
                ? new OptionsServer(RaftNode.restart(config, durable), data)
                : new CoreServer(config, durable, determinism, step);
    }
}
