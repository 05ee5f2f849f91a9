package dev.checkedraft.conform.explore;

import dev.checkedraft.core.SplitMix64;
import tlc2.util.LongObjTable;

/**
 * Caches the results of a function of two non-negative ints. The keys are not boxed, because an exploration uses the
 * table at every step.
 */
@SuppressWarnings("ExtendsObject") // not redundant: for the Checker Framework, it makes T non-null
final class PairTable<T extends Object> {
    interface PairFunction<T> {
        T apply(int first, int second);
    }

    private final LongObjTable values = new LongObjTable(1 << 10);

    /** The value for a pair, computed on first use. The function may itself use this table. */
    @SuppressWarnings("unchecked") // only values of T are stored
    T computeIfAbsent(int first, int second, PairFunction<T> function) {
        Object cached = values.get(key(first, second));
        if (cached != null) {
            return (T) cached;
        }
        T value = function.apply(first, second);
        put(first, second, value);
        return value;
    }

    void put(int first, int second, T value) {
        values.put(key(first, second), value);
    }

    /** The table hashes only a key's low bits, so mix the pair. Different pairs still have different keys. */
    private static long key(int first, int second) {
        return SplitMix64.mix(((long) first << 32) | second);
    }
}
