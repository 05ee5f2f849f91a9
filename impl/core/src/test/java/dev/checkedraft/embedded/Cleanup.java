package dev.checkedraft.embedded;

import dev.checkedraft.core.SplitMix64;
import java.util.List;
import java.util.Random;

/** Decides when a test caller deletes the records and rows that it may delete: at once, late and in any order, or never. */
public final class Cleanup {
    private final Random random;
    private final double chance;

    private Cleanup(Random random, double chance) {
        this.random = random;
        this.chance = chance;
    }

    static Cleanup prompt() {
        return new Cleanup(new Random(0), 1);
    }

    public static Cleanup draw(long seed) {
        Random random = new Random(SplitMix64.mix(seed));
        return new Cleanup(random, List.of(1.0, 0.5, 0.1, 0.0).get(random.nextInt(4)));
    }

    /** Asked after each write, for each record or row that is free. */
    public boolean deletesNow() {
        return random.nextDouble() < chance;
    }
}
