package dev.checkedraft.report.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.tlc.SpecEvaluator;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An edited spec exempts only the runs with the longest logs from trace validation. */
class CheckedRunsTest {
    private static List<Plan> tooLong(TraceSpec spec) {
        return LongStream.rangeClosed(1, RunPart.LIMITS.runs())
                .mapToObj(RunPart.LIMITS::plan)
                .filter(plan -> CheckedRuns.isTooLongToValidate(plan, spec))
                .toList();
    }

    @Test
    void shippedSpecValidatesEveryRun() {
        assertEquals(List.of(), tooLong(TraceSpec.BUILT_IN));
    }

    @Test
    @Tag("long") // parses the spec, and simulates 65,000 proposals
    void editedSpecLeavesAFewRunsToTheSafetyChecks() {
        List<Plan> plans =
                tooLong(TraceSpec.BUILT_IN.with("Raft", SpecEvaluator.raft().replace("IF a > b", "IF a >= b")));
        assertTrue(!plans.isEmpty() && plans.size() <= 5, plans.size() + " runs");
        CheckedRun run = CheckedRun.withoutValidation(plans.get(0));
        assertNull(run.failure());
        assertEquals(0, run.events());
    }
}
