package dev.checkedraft.report.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.replay.AlteredSpec;
import dev.checkedraft.replay.Evidence;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.sim.search.RunPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An edited spec exempts only the runs with the longest logs from trace validation. */
class CheckedRunsTest {
    private static final TraceSpec EDITED =
            TraceSpec.BUILT_IN.with("Raft", AlteredSpec.original().replace("IF a > b", "IF a >= b"));

    private static List<Plan> tooLong(TraceSpec spec) {
        return LongStream.rangeClosed(1, RunPart.LIMITS.runs())
                .mapToObj(RunPart.LIMITS::plan)
                .filter(plan -> CheckedRun.isTooLongToValidate(plan.beginning(), spec))
                .toList();
    }

    @Test
    void shippedSpecValidatesEveryRun() {
        assertEquals(List.of(), tooLong(TraceSpec.BUILT_IN));
    }

    @Test
    @Tag("long") // parses the spec, and simulates 65,000 proposals
    void editedSpecLeavesAFewRunsToTheSafetyChecks() {
        List<Plan> plans = tooLong(EDITED);
        assertTrue(!plans.isEmpty() && plans.size() <= 5, plans.size() + " runs");
        CheckedRun run = CheckedRun.withoutValidation(plans.get(0));
        assertNull(run.failure());
        assertEquals(0, run.events());
    }

    @Test
    @Tag("long") // parses the spec
    void reproducesASafetyViolationWithoutValidation() {
        Schedule schedule = Schedule.parse("nodes 3\ntimeout n1\nappend n1 v 3000\nrecover 1\n");
        CheckedRun run = CheckedRun.of(schedule);
        assertNotNull(run.failure());
        assertTrue(run.events() > 0);
        CheckedRun again = run.reproduce(schedule, EDITED);
        assertEquals(run.failure(), again.failure());
        assertEquals(0, again.events());
    }

    @Test
    void workloadIsUndecidedIfNoRunWasValidated() throws IOException {
        Summary summary = new Summary();
        summary.ran(new CheckedRuns(RunPart.LIMITS, 1, 2, 1, new TreeMap<>(), Evidence.NONE, null, List.of(), null, 0));
        assertFalse(summary.isPartMissing());
        summary.ran(new CheckedRuns(RunPart.LIMITS, 1, 1, 1, new TreeMap<>(), Evidence.NONE, null, List.of(), null, 0));
        assertTrue(summary.isPartMissing());
    }

    @Test
    void pageNamesTheRunsThatWereNotValidated(@TempDir Path dir) throws IOException {
        Summary summary = new Summary();
        summary.ran(
                new CheckedRuns(RunPart.LIMITS, 1, 10, 2, new TreeMap<>(), Evidence.NONE, null, List.of(), null, 0));
        summary.write(dir.resolve("verify.html"), "raft verify", true);
        String page = Files.readString(dir.resolve("verify.html"));
        assertTrue(page.contains("Not checked: Trace validation of 2 runs") && !page.contains("every run"), page);
    }
}
