package dev.checkedraft.conform.explore;

import dev.checkedraft.core.SplitMix64;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Caches the results of a function of two non-negative ints. The keys are not boxed, because an exploration uses the
 * table at every step.
 */
@SuppressWarnings("ExtendsObject") // not redundant: for the Checker Framework, it makes T non-null
final class PairTable<T extends Object> {
    interface PairFunction<T> {
        T apply(int first, int second);
    }

    private long[] keys = new long[1 << 10];
    private @Nullable Object[] values = new Object[1 << 10];
    private int size = 0;

    /** The value for a pair, computed on first use. The function may itself use this table. */
    @SuppressWarnings("unchecked") // only values of T are stored
    T computeIfAbsent(int first, int second, PairFunction<T> function) {
        Object cached = values[slot(key(first, second))];
        if (cached != null) {
            return (T) cached;
        }
        T value = function.apply(first, second);
        put(first, second, value);
        return value;
    }

    void put(int first, int second, T value) {
        if (2 * size > keys.length) {
            long[] oldKeys = keys;
            @Nullable Object[] oldValues = values;
            keys = new long[2 * oldKeys.length];
            values = new Object[2 * oldKeys.length];
            for (int k = 0; k < oldKeys.length; k++) {
                if (oldValues[k] != null) {
                    set(oldKeys[k], oldValues[k]);
                }
            }
        }
        set(key(first, second), value);
        size++;
    }

    private void set(long key, @Nullable Object value) {
        int slot = slot(key);
        keys[slot] = key;
        values[slot] = value;
    }

    private int slot(long key) {
        int slot = (int) SplitMix64.mix(key) & (keys.length - 1);
        while (keys[slot] != key && values[slot] != null) {
            slot = (slot + 1) & (keys.length - 1);
        }
        return slot;
    }

    private static long key(int first, int second) {
        return ((long) first << 32) | second;
    }
}
