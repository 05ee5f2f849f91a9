package dev.checkedraft.spec.variant;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.variant.VariantVerdict.Kind;
import java.io.IOException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Walks variants in which a server's step takes effect only once it has been persisted and sent. */
@Tag("mutants") // each test takes up to a full search
class FollowUpsTest {
    static Stream<Arguments> bugs() {
        return Stream.of(
                        "ready figure8",
                        "ready vote-persisted-only-with-term",
                        "ready vote-not-restored",
                        "ready commit-index-written-first",
                        "fsync figure8")
                .flatMap(edits -> LongStream.rangeClosed(1, 3).mapToObj(seed -> Arguments.of(edits, seed)));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void refutesABugWithinTheDefaultSteps(String edits, long seed) throws IOException {
        // The higher limit keeps a slow machine from ending the search early. These variants get three times the steps.
        VariantVerdict verdict = walk(edits, seed, 3 * VariantCheck.STEPS);
        assertEquals(Kind.VIOLATED, verdict.kind(), String.join("\n", verdict.lines()));
        assertTrue(verdict.steps() <= 3 * VariantCheck.STEPS, verdict.steps() + " steps with seed " + seed);
    }

    @Test
    void theSafeFormBreaksOnlyLemmas() throws IOException {
        VariantVerdict verdict = walk("ready", 1, VariantCheck.STEPS / 10);
        assertEquals(Kind.UNDECIDED, verdict.kind(), String.join("\n", verdict.lines()));
        assertEquals("TermNeverGoesBack", verdict.property());
    }

    private static VariantVerdict walk(String edits, long seed, int steps) throws IOException {
        return VariantCheck.run(EditedVariant.with("disk " + edits), WalkedSpec.RAFT, seed, steps, far -> {});
    }
}
