package dev.checkedraft.delivery;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.validate.VariantValidator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.RandomDistribution;
import net.jqwik.api.Tuple;

/**
 * A trace of three servers of the core, which may have one wrong line.
 *
 * @param line the index of the damaged line; the header has index 0
 */
public record SampleTrace(long seed, Damage damage, int line) {
    public enum Damage {
        NONE,
        REMOVED,
        REPEATED,
        IMPOSSIBLE,
        MALFORMED
    }

    /** An event that no step matches in any of these traces. */
    public static final String IMPOSSIBLE = "{\"event\":\"Restart\",\"node\":\"n2\",\"state\":{\"currentTerm\":99}}";

    /** Half of the traces are undamaged. */
    public static Arbitrary<SampleTrace> any() {
        return Combinators.combine(
                        Arbitraries.longs().between(1, 20),
                        Arbitraries.frequencyOf(
                                Tuple.of(2, Arbitraries.just(Damage.NONE)), Tuple.of(3, Arbitraries.of(Damage.class))),
                        Arbitraries.integers().between(1, 40).withDistribution(RandomDistribution.uniform()))
                .as(SampleTrace::new);
    }

    /** The header and this many events of a correct run, without their line ends. */
    public static List<String> correct(long seed, int events) {
        byte[] text = VariantValidator.lines(TestRuns.header(3), TestRuns.events(seed, 3, events));
        return new String(text, StandardCharsets.UTF_8).lines().toList();
    }

    public List<String> lines() {
        List<String> lines = new ArrayList<>(correct(seed, 100));
        switch (damage) {
            case NONE -> {}
            case REMOVED -> lines.remove(line);
            case REPEATED -> lines.add(line, lines.get(line));
            case IMPOSSIBLE -> lines.add(line, IMPOSSIBLE);
            case MALFORMED -> lines.add(line, "{\"event\":\"Restart\"]");
        }
        return lines;
    }
}
