package dev.checkedraft.core;

/** The SplitMix64 generator (Steele, Lea, Flood, 2014), identical on every JDK. */
public final class SplitMix64 {
    /** The increment of the generator's state from one number to the next. */
    public static final long STEP = 0x9e3779b97f4a7c15L;

    private SplitMix64() {}

    /** Returns the number that the generator yields from state {@code x}. Every input bit affects all output bits. */
    public static long mix(long x) {
        long z = x + STEP;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }
}
