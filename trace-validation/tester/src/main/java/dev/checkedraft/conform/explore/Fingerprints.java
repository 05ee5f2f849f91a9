package dev.checkedraft.conform.explore;

/**
 * The set of visited states, stored as 64-bit hashes in an open-addressing table. The probability that any two of n
 * states share a hash is below n*n / 3.7e19.
 */
final class Fingerprints {
    /** The slots of the hash table. 0 marks an empty slot, so the fingerprint 0 is stored as 1. */
    private long[] table = new long[1 << 16];

    private int size = 0;

    int size() {
        return size;
    }

    /** Adds a fingerprint; returns false if it was already present. */
    boolean add(long fingerprint) {
        long value = fingerprint == 0 ? 1 : fingerprint;
        if (2 * size > table.length) {
            long[] old = table;
            table = new long[2 * old.length];
            for (long kept : old) {
                if (kept != 0) {
                    table[slot(kept)] = kept;
                }
            }
        }
        int slot = slot(value);
        if (table[slot] == value) {
            return false;
        }
        table[slot] = value;
        size++;
        return true;
    }

    private int slot(long value) {
        int slot = (int) (value ^ (value >>> 32)) & (table.length - 1);
        while (table[slot] != 0 && table[slot] != value) {
            slot = (slot + 1) & (table.length - 1);
        }
        return slot;
    }
}
