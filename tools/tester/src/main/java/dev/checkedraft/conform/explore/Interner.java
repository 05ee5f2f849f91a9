package dev.checkedraft.conform.explore;

import dev.checkedraft.core.SplitMix64;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Assigns consecutive IDs to distinct values, so that the {@link Explorer} can store states as ints. For symmetry
 * reduction, it also stores a fingerprint of each value under every {@link Renaming} of the servers.
 */
@SuppressWarnings("ExtendsObject") // not redundant: for the Checker Framework, it makes T non-null
final class Interner<T extends Object> {
    private final List<Renaming> renamings;
    private final BiFunction<Renaming, T, T> rename;
    private final Map<T, Integer> ids = new HashMap<>();
    private final List<T> values = new ArrayList<>();
    private long[] fingerprints = new long[1024];

    Interner(List<Renaming> renamings, BiFunction<Renaming, T, T> rename) {
        this.renamings = renamings;
        this.rename = rename;
    }

    int intern(T value) {
        Integer existing = ids.get(value);
        if (existing != null) {
            return existing;
        }
        int id = values.size();
        ids.put(value, id);
        values.add(value);
        int offset = id * renamings.size();
        if (offset + renamings.size() > fingerprints.length) {
            fingerprints = Arrays.copyOf(fingerprints, 2 * fingerprints.length + renamings.size());
        }
        for (int k = 0; k < renamings.size(); k++) {
            fingerprints[offset + k] =
                    fingerprint(rename.apply(renamings.get(k), value).toString());
        }
        return id;
    }

    boolean has(T value) {
        return ids.containsKey(value);
    }

    T get(int id) {
        return values.get(id);
    }

    int size() {
        return values.size();
    }

    long fingerprint(int id, int renaming) {
        return fingerprints[id * renamings.size() + renaming];
    }

    /** Hashes a value's text with FNV-1a and SplitMix64. The text is unique, since records print all components. */
    private static long fingerprint(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int k = 0; k < text.length(); k++) {
            hash = (hash ^ text.charAt(k)) * 0x100000001b3L;
        }
        return SplitMix64.mix(hash);
    }
}
