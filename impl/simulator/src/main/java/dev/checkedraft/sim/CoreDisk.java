package dev.checkedraft.sim;

import dev.checkedraft.core.Config;
import dev.checkedraft.core.DurableState;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Ready;
import dev.checkedraft.safety.Property;
import dev.checkedraft.safety.SafetyViolation;
import dev.checkedraft.schedule.DeepCopies;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The simulated disk of a core node. It holds exactly what each {@link Ready} asked to persist. */
final class CoreDisk implements Server.Disk {
    private final Config config;
    private final @Nullable DeterminismChecker determinism;
    private HardState hardState;
    private final List<Entry> log;

    /** @param checksDeterminism whether to compare the node with a copy of itself */
    CoreDisk(Setup setup, int node, boolean checksDeterminism) {
        config = setup.config(node);
        determinism = checksDeterminism ? new DeterminismChecker() : null;
        DurableState initial = setup.durableState();
        hardState = initial.hardState();
        log = new ArrayList<>(initial.log());
    }

    @Override
    public void write(Object record, long step) {
        Ready ready = (Ready) record;
        if (!ready.mustPersist()) {
            return;
        }
        HardState changed = ready.hardState();
        hardState = changed == null ? hardState : changed;
        LogChange change = ready.log();
        if (change != null) {
            long kept = change.from() - 1;
            if (kept > log.size()) {
                String what = "cannot overwrite a log of " + log.size() + " entries from index " + change.from();
                throw new SafetyViolation(Property.PERSISTED, step, what, null);
            }
            log.subList(Math.toIntExact(kept), log.size()).clear();
            log.addAll(change.entries());
        }
    }

    @Override
    public Server start(long step) {
        return new CoreServer(config, DeepCopies.of(new DurableState(hardState, null, log)), determinism, step);
    }
}
