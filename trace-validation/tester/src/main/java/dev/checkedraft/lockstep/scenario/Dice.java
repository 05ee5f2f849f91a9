package dev.checkedraft.lockstep.scenario;

import dev.checkedraft.core.SplitMix64;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The random choices of a scenario. They are the same on every JDK. */
public final class Dice {
    private final Random random;

    public Dice(long seed) {
        random = new Random(SplitMix64.mix(seed));
    }

    long any() {
        return random.nextLong();
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    /** A number below a bound, which is below 3 in half of the cases. */
    int mostlyLow(int bound) {
        return below(oneIn(2) ? Math.min(3, bound) : bound);
    }

    public boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    @SafeVarargs
    final <T> T oneOf(T... choices) {
        return choices[below(choices.length)];
    }

    <T> T among(List<T> choices) {
        return choices.get(below(choices.size()));
    }

    <T> List<T> shuffled(List<T> items) {
        List<T> left = new ArrayList<>(items);
        List<T> shuffled = new ArrayList<>();
        while (!left.isEmpty()) {
            shuffled.add(left.remove(below(left.size())));
        }
        return shuffled;
    }

    /** One item or more, in any order. */
    <T> List<T> some(List<T> items) {
        return shuffled(items).subList(0, 1 + Math.max(below(items.size()), below(items.size())));
    }
}
