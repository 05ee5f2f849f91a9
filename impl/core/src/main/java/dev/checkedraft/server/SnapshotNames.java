package dev.checkedraft.server;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Counts the uses of the caller's snapshots, and tells it which ones have none left. */
final class SnapshotNames {
    private static final class Known {
        final long index;
        int uses = 0;

        Known(long index) {
            this.index = index;
        }
    }

    /** The snapshots that no Output has listed as unused. */
    private final Map<String, Known> known = new LinkedHashMap<>();

    private boolean mayHaveUnused = false;

    /** Refuses the name of another snapshot that the server still needs: the caller has probably overwritten that. */
    void check(long index, String name) {
        Known other = known.get(Names.checked(name));
        if (other != null && other.index != index) {
            throw new IllegalArgumentException("the server still needs the snapshot " + name + " of index "
                    + other.index + ": give the one of index " + index + " a new name");
        }
    }

    /** Unless it is used before the next Output, that lists it as unused. */
    void add(long index, String name) {
        known.putIfAbsent(name, new Known(index));
        mayHaveUnused = true;
    }

    void use(@Nullable String name) {
        count(name, 1);
    }

    void release(@Nullable String name) {
        count(name, -1);
    }

    private void count(@Nullable String name, int change) {
        Known snapshot = name == null ? null : known.get(name);
        if (snapshot != null) {
            snapshot.uses += change;
            mayHaveUnused |= snapshot.uses == 0;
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
        known.forEach((name, snapshot) -> {
            if (snapshot.uses == 0) {
                unused.add(name);
            }
        });
        unused.forEach(known::remove);
        return List.copyOf(unused);
    }
}
