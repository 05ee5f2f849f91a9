package example;

import dev.checkedraft.explain.TraceAssertions;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import dev.checkedraft.testkit.SimulatedCore;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** Under any faults, the core and the server follow the spec. Once the faults end, a leader emerges and commits. */
class ClustersTest {
    @Provide
    Arbitrary<Schedule> clusters() {
        return Arbitraries.oneOf(
                Schedules.forCore(300), // 1 to 7 nodes
                Schedules.forCore(Schedule.parse("nodes 5\nvoters 3"), 300), // membership changes
                Schedules.forCore(Schedule.parse("nodes 3\nwith snapshots"), 300), // the full server
                Schedules.forCore(Schedule.parse("nodes 5\nvoters 3\nwith snapshots"), 300)); // both
    }

    @Property(tries = 200, shrinking = ShrinkingMode.FULL)
    void followsTheSpecAndRecovers(@ForAll("clusters") Schedule schedule) {
        SimulatedCore run = SimulatedCore.run(Schedule.parse(schedule.text() + "recover 400"));
        TraceAssertions.assertConformsStrictly(run.header(), run.trace());
    }
}
