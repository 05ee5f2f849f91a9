package dev.checkedraft.host.table;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A copy-on-write view of a node's rows at one moment, from which a snapshot is sent while commands are applied. */
public final class FrozenRows {
    private final NavigableMap<String, String> current;
    private final Consumer<FrozenRows> onClose;

    /**
     * The original value of each row that has changed since the view was created; empty for a row that did not exist.
     */
    private final NavigableMap<String, Optional<String>> originals = new TreeMap<>();

    private long retainedBytes = 0;

    FrozenRows(NavigableMap<String, String> current, Consumer<FrozenRows> onClose) {
        this.current = current;
        this.onClose = onClose;
    }

    void changed(String name, @Nullable String before, @Nullable String now) {
        Optional<String> original = originals.get(name);
        if (original == null) {
            originals.put(name, Optional.ofNullable(before));
            retainedBytes += NodeRows.bytes(name, before);
        } else if (original.equals(Optional.ofNullable(now))) {
            // The row is back to its original state. Keeping it would leak every row that is added and then removed.
            originals.remove(name);
            retainedBytes -= NodeRows.bytes(name, now);
        }
    }

    /**
     * The first row of the view whose name sorts after {@code name}; null if there is none. Pass "" for the first row.
     */
    public Map.@Nullable Entry<String, String> after(String name) {
        String last = name;
        while (true) {
            Map.Entry<String, String> row = current.higherEntry(last);
            Map.Entry<String, Optional<String>> original = originals.higherEntry(last);
            if (original == null || (row != null && row.getKey().compareTo(original.getKey()) < 0)) {
                return row;
            } else if (original.getValue().isPresent()) {
                return Map.entry(original.getKey(), original.getValue().get());
            }
            last = original.getKey();
        }
    }

    /** About how much memory the old values take, in bytes. */
    public long retainedBytes() {
        return retainedBytes;
    }

    /** Frees the old values. The view must not be read afterwards. */
    public void close() {
        onClose.accept(this);
        originals.clear();
        retainedBytes = 0;
    }
}
