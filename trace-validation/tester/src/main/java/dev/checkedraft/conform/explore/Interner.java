package dev.checkedraft.conform.explore;

import dev.checkedraft.core.SplitMix64;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * Assigns consecutive numbers to distinct values, and stores a fingerprint of each value under every renaming of
 * servers.
 */
@SuppressWarnings("ExtendsObject") // not redundant: for the Checker Framework, it makes T non-null
final class Interner<T extends Object> {
    private final List<Renaming> renamings;
    private final BiFunction<Renaming, T, T> rename;
    private final Map<T, Integer> numbers = new HashMap<>();
    private final List<T> values = new ArrayList<>();
    private long[] fingerprints = new long[1024];

    Interner(List<Renaming> renamings, BiFunction<Renaming, T, T> rename) {
        this.renamings = renamings;
        this.rename = rename;
    }

    int of(T value) {
        Integer known = numbers.get(value);
        if (known != null) {
            return known;
        }
        int number = values.size();
        numbers.put(value, number);
        values.add(value);
        int from = number * renamings.size();
        if (from + renamings.size() > fingerprints.length) {
            fingerprints = Arrays.copyOf(fingerprints, 2 * fingerprints.length + renamings.size());
        }
        for (int k = 0; k < renamings.size(); k++) {
            fingerprints[from + k] =
                    fingerprint(rename.apply(renamings.get(k), value).toString());
        }
        return number;
    }

    boolean has(T value) {
        return numbers.containsKey(value);
    }

    T get(int number) {
        return values.get(number);
    }

    int size() {
        return values.size();
    }

    long fingerprint(int number, int renaming) {
        return fingerprints[number * renamings.size() + renaming];
    }

    /**
     * A 64-bit hash of a text: FNV-1a, finished with SplitMix64. Records print all their components in a fixed order.
     */
    private static long fingerprint(String text) {
        long hash = 0xcbf29ce484222325L;
        for (int k = 0; k < text.length(); k++) {
            hash = (hash ^ text.charAt(k)) * 0x100000001b3L;
        }
        return SplitMix64.mix(hash);
    }
}
