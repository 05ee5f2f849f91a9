package dev.checkedraft.sim.search;

import dev.checkedraft.core.SplitMix64;
import java.util.List;

/** A seeded random number generator that gives the same numbers on every JDK. */
public final class Rng {
    private long state;

    public Rng(long seed) {
        this.state = seed;
    }

    long next() {
        long next = SplitMix64.mix(state);
        state += SplitMix64.STEP;
        return next;
    }

    /** Returns a number from 0 to {@code bound - 1}. */
    public int below(int bound) {
        return (int) (((next() >>> 32) * bound) >>> 32);
    }

    /** Returns true with the given probability. */
    public boolean chance(double probability) {
        return probability > 0 && (next() >>> 11) * 0x1.0p-53 < probability;
    }

    /** Returns one of the options, each with the same probability. */
    @SafeVarargs
    public final <T> T oneOf(T... options) {
        return options[below(options.length)];
    }

    /** Returns one of the elements, each with the same probability. */
    public <T> T pick(List<T> elements) {
        return elements.get(below(elements.size()));
    }
}
