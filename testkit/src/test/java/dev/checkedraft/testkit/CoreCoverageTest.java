package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.sim.Milestone;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.sim.search.RandomSchedules.Plan;
import dev.checkedraft.trace.TraceSink;
import java.util.List;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/** The schedules of the core's properties reach commits, leader changes and each kind of fault often enough. */
class CoreCoverageTest {
    private static final int RUNS = 500;

    private static List<RunOutcome> runs(LongFunction<Plan> plans) {
        List<RunOutcome> runs = new Random(1)
                .longs(RUNS)
                .mapToObj(seed -> plans.apply(seed).run(TraceSink.NONE))
                .toList();
        runs.forEach(run -> assertEquals(FaultsTest.STEPS, run.schedule().size()));
        assertEquals(
                7,
                runs.stream()
                        .map(run -> run.schedule().setup().nodes())
                        .distinct()
                        .count(),
                "cluster sizes");
        return runs;
    }

    private static double percent(List<RunOutcome> runs, Milestone milestone, LongPredicate count) {
        return 100.0
                * runs.stream()
                        .filter(run -> count.test(run.reached().count(milestone)))
                        .count()
                / runs.size();
    }

    private static void assertReached(List<RunOutcome> runs, Milestone milestone, double least) {
        double percent = percent(runs, milestone, count -> count > 0);
        assertTrue(percent >= least, milestone + " in " + percent + "% of the runs");
    }

    @Test
    void runsWithNetworkFaults() {
        List<RunOutcome> runs = runs(FaultsTest::withNetworkFaults);
        assertTrue(percent(runs, Milestone.LEADER, count -> count == 1) > 5);
        assertTrue(percent(runs, Milestone.LEADER, count -> count >= 3) > 20);
        assertReached(runs, Milestone.COMMIT, 50);
        assertReached(runs, Milestone.TRUNCATION, 5);
        assertReached(runs, Milestone.MAJORITY_REFUSED, 5);
        assertReached(runs, Milestone.ELECTION_LOST, 1);
        assertReached(runs, Milestone.LEADER_DEPOSED, 20);
        assertReached(runs, Milestone.STALE_MESSAGE, 40);
        assertReached(runs, Milestone.REPEATED_MESSAGE, 40);
        assertReached(runs, Milestone.OVERTAKING, 40);
    }

    @Test
    void runsWithAllFaults() {
        List<RunOutcome> runs = runs(seed -> Plan.of(seed, FaultsTest.STEPS));
        for (Milestone milestone : Milestone.values()) {
            assertReached(runs, milestone, least(milestone));
        }
    }

    /** The minimum percentage of runs that must reach a milestone. */
    private static double least(Milestone milestone) {
        return switch (milestone) {
            // Other parts of raft verify reach these.
            case SLICE,
                    LATE_MESSAGE,
                    MANY_VOTE_REQUESTS,
                    LONG_LOG,
                    HIGH_TERM,
                    TERM_LIMIT,
                    LOG_LIMIT,
                    VOTERS_CHANGED,
                    RECOVERY -> 0;
            // These need options, which the core does not have.
            case READ,
                    QUORUM_LOST,
                    TRANSFER,
                    COMPACTED,
                    INSTALLED,
                    VOTE_REQUEST_IGNORED,
                    APPEND_RESPONSE_IGNORED,
                    COMMIT_WITHHELD -> 0;
            // These need the nodes of a cluster.
            case DISK_REPLACED, MACHINE_REPAIRED, RESTORED, TERM_WENT_BACK, NEW_CLUSTER, PARTIAL_TURN -> 0;
            case WRITE_FORWARDED, READ_FORWARDED, WRITE_FORWARDED_AGAIN, WRITE_REFUSED, WRITE_UNDONE -> 0;
            case ELECTION_LOST -> 2;
            case MAJORITY_REFUSED -> 5;
            case CRASH_BEFORE_PERSISTING, CRASH_BEFORE_SENDING, TRUNCATION -> 10;
            case CUT, DROP, CRASH -> 20;
            case RESTART -> 50;
            case ELECTION, LEADER, VOTE_GRANTED -> 85;
            default -> 30;
        };
    }
}
