package dev.checkedraft.server;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.HardState;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.core.Ready;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Collects what has changed since the last {@link Save}, and tells the {@link Gate} which changes are fences. */
final class Journal {
    private static final long UNCHANGED = Long.MAX_VALUE;

    private final Gate gate;
    private final boolean isOpened;

    // The state that the next Save leads to, and the number of the last.
    private long number;
    private Save.Base base;
    private HardState hardState;
    private long promise;
    private long lastIndex;

    private boolean isDue = false;

    /** Whether the next Save has all entries after the base, whatever earlier ones had. */
    private boolean isWhole;

    private long changedFrom = UNCHANGED;

    /** Mostly it is the only one, and need not be copied from the log again. */
    private @Nullable LogChange lastChange = null;

    Journal(Settings settings, Save state, Gate gate) {
        this.gate = gate;
        isOpened = settings.isOpened();
        number = state.number;
        base = state.base();
        hardState = state.hardState;
        promise = state.promise;
        lastIndex = state.lastIndex();
        // A caller that moves from records to a table gets the whole log once.
        isWhole = number == 0 || (isOpened && state.isOfStart);
    }

    /** Each start saves something. The caller then also syncs what a killed process has left in the page cache. */
    void started() {
        isDue = true;
        fence();
    }

    /** Holds the server's packets back until all changes so far are durable. */
    void fence() {
        gate.fenceAt(lastNumber());
    }

    void stepped(Ready ready, boolean leads) {
        HardState changed = ready.hardState();
        if (changed != null) {
            hardState = changed;
            isDue = true;
            fence();
        }
        LogChange log = ready.log();
        if (log != null) {
            isDue = true;
            // A leader's step appends one entry.
            if (log.from() <= lastIndex || (leads && log.entries().get(0).isNoOp())) {
                fence();
            }
            changedFrom = Math.min(changedFrom, log.from());
            lastChange = log;
            lastIndex = log.from() + log.entries().size() - 1;
        }
    }

    /** @param longest the longest promise that may be open now, or be made before the next restart */
    void promised(long longest) {
        if (longest != promise) {
            promise = longest;
            isDue = true;
            fence();
        }
    }

    /** A snapshot from a leader has replaced the whole log. */
    void installed(Prefix prefix, StoredSnapshot snapshot) {
        compacted(prefix, snapshot);
        lastIndex = prefix.index();
        isWhole = true;
        fence();
    }

    /** @param prefix what need not be saved any more. For a started server, that is all up to the snapshot */
    void compacted(Prefix prefix, StoredSnapshot snapshot) {
        base = new Save.Base(base.owner(), base.hasRejoined(), prefix, snapshot);
        isDue = true;
        isWhole |= !isOpened;
    }

    /** More of the log need not be saved. That alone is not worth a Save. */
    void trimmed(Prefix prefix) {
        if (isOpened) {
            base = new Save.Base(base.owner(), base.hasRejoined(), prefix, base.snapshot());
        }
    }

    /** The number of the Save that has, or will have, all changes so far. */
    long lastNumber() {
        return isDue ? number + 1 : number;
    }

    /** Whether there is a Save to take. */
    boolean hasOutput() {
        return isDue && !gate.isSaving();
    }

    /** Returns all that has changed since the last Save; null if nothing has, or if that one is not durable yet. */
    @Nullable
    Save take(GuardedNode core) {
        if (!hasOutput()) {
            return null;
        }
        long from = isWhole ? base.prefix().index() + 1 : Math.min(changedFrom, lastIndex + 1);
        LogChange log = lastChange;
        if (log == null || isWhole || log.from() != from) {
            List<Entry> entries = core.entriesFrom(from);
            log = new LogChange(from, entries);
        }
        Save save = new Save(++number, isOpened || isWhole ? base : null, hardState, promise, log, !isOpened);
        isDue = false;
        isWhole = false;
        changedFrom = UNCHANGED;
        lastChange = null;
        gate.saving(save);
        return save;
    }
}
