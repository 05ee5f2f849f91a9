package dev.checkedraft.validate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Plants unsafe false reports in traces of the Java core. AnyRaft.tla allows more than Raft.tla, but must reject all of
 * them.
 */
class PlantedViolationsTest {
    private static final int EACH = 12;
    private static final int SERVERS = 3;
    private static final TraceHeader HEADER = TestRuns.header(SERVERS);

    @ParameterizedTest
    @EnumSource
    void rejectsEveryViolationAtItsLine(PlantedViolation violation) {
        int planted = 0;
        for (int seed = 1; planted < EACH; seed++) {
            List<TraceEvent> events = new ArrayList<>(TestRuns.events(seed, SERVERS, 500));
            int at = violation.plant(events, new Random(seed));
            if (at < 0) {
                continue;
            }
            planted++;
            Verdict.Diverged verdict =
                    assertInstanceOf(Verdict.Diverged.class, validate(events), violation + " of seed " + seed);
            assertEquals(
                    at + 2,
                    verdict.divergence().where().line(),
                    violation + " of seed " + seed + ": " + events.get(at));
        }
    }

    private static Verdict validate(List<TraceEvent> events) {
        TraceValidator validator = TraceValidator.open(HEADER, ValidatorOptions.DEFAULT.anyRaft(), "trace");
        for (TraceEvent event : events) {
            if (!validator.feed(event)) {
                break;
            }
        }
        return validator.verdict();
    }
}
