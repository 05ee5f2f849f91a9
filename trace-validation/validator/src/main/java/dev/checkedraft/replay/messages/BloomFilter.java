package dev.checkedraft.replay.messages;

import dev.checkedraft.replay.tlc.PackedMessage;

/** A fixed-size set of 64-bit hashes, with false positives but no false negatives. */
final class BloomFilter {
    /** 16 MiB, which gives a false positive rate of 1 in 500 at 10,000,000 members. */
    private static final int MOST_WORDS = 1 << 21;

    private static final int PROBES = 7;

    private final long[] bits;

    /** Creates a filter of at most this many bytes, but at least 8 kB. */
    BloomFilter(long bytes) {
        bits = new long[Integer.highestOneBit(Math.clamp(bytes / Long.BYTES, 1 << 10, MOST_WORDS))];
    }

    void add(long hash) {
        long step = step(hash);
        for (int k = 0; k < PROBES; k++, hash += step) {
            bits[word(hash)] |= 1L << hash;
        }
    }

    boolean mayContain(long hash) {
        long step = step(hash);
        for (int k = 0; k < PROBES; k++, hash += step) {
            if ((bits[word(hash)] & (1L << hash)) == 0) {
                return false;
            }
        }
        return true;
    }

    private int word(long hash) {
        return (int) (hash >>> 6) & (bits.length - 1);
    }

    private static long step(long hash) {
        return PackedMessage.mix(hash, 0x5DEECE66DL) | 1;
    }
}
