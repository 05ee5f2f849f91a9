package dev.checkedraft.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;

/** Generates {@link StorageContract} workloads whose indexes, terms, batch sizes and lengths cross powers of two. */
final class Workloads {
    private static final int MAX_STEPS = 40;

    private Workloads() {}

    static Arbitrary<String> any() {
        Arbitrary<Integer> count = sizes(4, 7, 12);
        Arbitrary<Integer> bytes = sizes(40, 13, 20);
        Arbitrary<String> replace = count.map(lost -> "replace " + lost);
        // Only before all other steps can the log's very first entry be overwritten.
        Arbitrary<String> opening = Arbitraries.frequencyOf(
                Tuple.of(2, Arbitraries.just("")), Tuple.of(1, replace.map(text -> "; " + text)));
        Arbitrary<String> overwrite = step("overwrite", count, bytes);
        // The next Save often deletes any leftover entries, so only an immediate restart shows them.
        Arbitrary<String> overwriteMany = Combinators.combine(overwrite, count, Arbitraries.of("", "; restart 0 1"))
                .as((prefix, lost, restart) -> prefix + " " + lost + restart);
        Arbitrary<String> step = Arbitraries.frequencyOf(
                Tuple.of(12, Arbitraries.of("elect", "vote", "voters")),
                Tuple.of(18, step("restart", Arbitraries.of(0, 0, 0, 1, 2, 3, 4, 5, 6), Arbitraries.of(1, 1, 1, 2, 8))),
                Tuple.of(12, count.map(kept -> "compact " + kept)),
                Tuple.of(18, step("append", count, bytes)),
                Tuple.of(8, step("trickle", sizes(4, 6, 8), bytes)),
                Tuple.of(15, step("truncate", count, bytes)),
                Tuple.of(4, overwrite),
                Tuple.of(8, overwriteMany),
                Tuple.of(4, replace),
                Tuple.of(7, step("install", count, count)));
        // Huge appends are slow, so they come last, where the store loads them only once.
        Arbitrary<String> huge = Arbitraries.frequency(
                Tuple.of(10, ""), Tuple.of(1, "; append 65537 0"), Tuple.of(1, "; append 1 16777217"));
        // jqwik shrinks the arguments in order, so the slow step is removed first.
        return Combinators.combine(
                        huge,
                        step("start", belowBoundary(7, 12, 40, 100), belowBoundary(3, 5, 9)),
                        opening,
                        step.list().ofMaxSize(MAX_STEPS).withSizeDistribution(RandomDistribution.uniform()))
                .as((last, start, first, steps) ->
                        Stream.concat(Stream.of(start + first), steps.stream()).collect(Collectors.joining("; "))
                                + last)
                .withoutEdgeCases();
    }

    /** Zero, or a number shortly before an integer type overflows or a decimal number gains a digit. */
    private static Arbitrary<Long> belowBoundary(Integer... distances) {
        Arbitrary<Long> boundary = Arbitraries.of(
                0L, 0L, 0L, 1L << 7, 1L << 8, 1L << 15, 1L << 16, 100_000_000L, 1L << 31, 1L << 32, 1L << 53);
        return Combinators.combine(boundary, Arbitraries.of(distances))
                .as((limit, distance) -> Math.max(0, limit - distance));
    }

    /**
     * Sizes that are small or next to a power of two. Powers up to {@code usualBits} are three times as likely as the
     * higher ones, up to {@code maxBits}.
     */
    private static Arbitrary<Integer> sizes(int small, int usualBits, int maxBits) {
        List<Integer> values = new ArrayList<>();
        for (int bits = 1; bits <= maxBits; bits++) {
            int power = 1 << bits;
            for (int weight = bits <= usualBits ? 3 : 1; weight > 0; weight--) {
                values.addAll(List.of(power - 1, power, power + 1, bits * weight % small, bits % 3));
            }
        }
        // jqwik shrinks toward the beginning of the list.
        return Arbitraries.of(values.stream().sorted().toList());
    }

    private static Arbitrary<String> step(String name, Arbitrary<? extends Number> x, Arbitrary<? extends Number> y) {
        return Combinators.combine(x, y).as((first, second) -> name + " " + first + " " + second);
    }
}
