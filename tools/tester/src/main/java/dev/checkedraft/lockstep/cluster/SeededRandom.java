package dev.checkedraft.lockstep.cluster;

import dev.checkedraft.core.SplitMix64;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** A seeded source of random choices, which gives the same sequence on every JDK. */
public final class SeededRandom {
    private final Random random;

    public SeededRandom(long seed) {
        random = new Random(SplitMix64.mix(seed));
    }

    public long nextLong() {
        return random.nextLong();
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    /** A number below the bound, biased so that at least half of the results are below 3. */
    public int mostlyLow(int bound) {
        return below(oneIn(2) ? Math.min(3, bound) : bound);
    }

    public boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    @SafeVarargs
    public final <T> T oneOf(T... choices) {
        return choices[below(choices.length)];
    }

    public <T> T pick(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    public <T> List<T> shuffled(List<T> items) {
        List<T> remaining = new ArrayList<>(items);
        List<T> shuffled = new ArrayList<>();
        while (!remaining.isEmpty()) {
            shuffled.add(remaining.remove(below(remaining.size())));
        }
        return shuffled;
    }

    /** A random non-empty subset, in random order. */
    public <T> List<T> nonEmptySubset(List<T> items) {
        List<T> shuffled = shuffled(items);
        int least = below(items.size());
        return shuffled.subList(0, 1 + Math.max(least, below(items.size())));
    }
}
