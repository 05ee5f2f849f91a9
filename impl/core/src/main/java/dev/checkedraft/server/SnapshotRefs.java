package dev.checkedraft.server;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Reference-counts the application's snapshots by name, and reports those that can be deleted. */
final class SnapshotRefs {
    private static final class Ref {
        final long index;
        int refCount = 0;

        Ref(long index) {
            this.index = index;
        }
    }

    /** The snapshots not yet reported as unused, in registration order. Reference counts are never negative. */
    private final Map<String, Ref> refs = new LinkedHashMap<>();

    private boolean mayHaveUnused = false;

    /**
     * Rejects a name that is still in use for a different index, since the application has probably overwritten that
     * snapshot.
     */
    void check(long index, String name) {
        Ref other = refs.get(Names.checked(name));
        if (other != null && other.index != index) {
            throw new IllegalArgumentException("the server still needs the snapshot " + name + " of index "
                    + other.index + ": give the one of index " + index + " a new name");
        }
    }

    /** Registers a snapshot. The next {@link Output} reports it as unused unless it has been retained by then. */
    void add(long index, String name) {
        refs.putIfAbsent(name, new Ref(index));
        mayHaveUnused = true;
    }

    void retain(@Nullable String name) {
        adjust(name, 1);
    }

    void release(@Nullable String name) {
        adjust(name, -1);
    }

    private void adjust(@Nullable String name, int delta) {
        Ref snapshot = name == null ? null : refs.get(name);
        if (snapshot != null) {
            snapshot.refCount += delta;
            mayHaveUnused |= snapshot.refCount == 0;
        }
    }

    boolean hasOutput() {
        return mayHaveUnused;
    }

    List<String> takeUnused() {
        if (!mayHaveUnused) {
            return List.of();
        }
        mayHaveUnused = false;
        List<String> unused = new ArrayList<>();
        refs.forEach((name, snapshot) -> {
            if (snapshot.refCount == 0) {
                unused.add(name);
            }
        });
        unused.forEach(refs::remove);
        return List.copyOf(unused);
    }
}
