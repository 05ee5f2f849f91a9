package dev.checkedraft.safety.recorded;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.TestRuns;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.validate.PlantedViolation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Plants one false report in a long trace of the core, whose other events keep the rules. */
class PlantedViolationGradesTest {
    private static final int EACH = 20;

    @ParameterizedTest
    @CsvSource({"COMMIT_OF_LEADER, 20", "ENTRY_LOST, 5", "ACKNOWLEDGED, 0"})
    void neverOnlyDeviates(PlantedViolation violation, int leastUnsafe) {
        int planted = 0;
        int unsafe = 0;
        int incomplete = 0;
        for (int seed = 1; planted < EACH; seed++) {
            List<TraceEvent> events = new ArrayList<>(TestRuns.events(seed, 3, 1000));
            if (violation.plant(events, new Random(seed)) >= 0) {
                planted++;
                RuleVerdict verdict = CorrectRunsTest.check(TestRuns.header(3), events, false);
                unsafe += verdict.isBroken() ? 1 : 0;
                incomplete += verdict.isBroken() || verdict.isKept() ? 0 : 1;
            }
        }
        assertTrue(
                unsafe >= leastUnsafe && unsafe + incomplete == EACH,
                unsafe + " unsafe, " + incomplete + " incomplete");
    }
}
