package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.ShortRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that whenever {@code --strict} reaches a verdict on a partial trace, the default mode does, too. */
class DefaultDecidesTest {
    private static Verdict validate(ShortRuns.PartialTrace run, ValidatorOptions options) {
        TraceValidator validator = TraceValidator.open(run.header(), options, "trace");
        for (TraceEvent event : run.events()) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }

    private static void check(long first, int runs) {
        ValidatorOptions options = ValidatorOptions.DEFAULT;
        int accepted = 0;
        int diverged = 0;
        for (long seed = first; seed < first + runs; seed++) {
            ShortRuns.PartialTrace run = ShortRuns.run(seed);
            Verdict strict = validate(run, options);
            if (strict instanceof Verdict.Undecided) {
                continue;
            }
            Verdict any = validate(run, options.anyRaft());
            String what = "seed " + seed + ": " + strict + "\n" + any;
            if (strict instanceof Verdict.Accepted) {
                assertInstanceOf(Verdict.Accepted.class, any, what);
                accepted++;
            } else if (!(any instanceof Verdict.Accepted)) {
                assertInstanceOf(Verdict.Diverged.class, any, what);
                diverged++;
            }
        }
        assertTrue(accepted > runs / 4 && diverged > runs / 20, accepted + " accepted, " + diverged + " diverged");
    }

    @Test
    void defaultDecidesWheneverStrictDoes() {
        check(1, 200);
    }

    @Test
    @Tag("long") // minutes: ten thousand runs
    void defaultDecidesWheneverStrictDoesInManyRuns() {
        check(1_000, 10_000);
    }
}
