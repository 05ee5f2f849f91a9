package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import dev.checkedraft.testkit.SimulatedCore;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.statistics.Statistics;

/** A property with a fault and an assertion of its own. */
class LeaderCrashTest {
    @Provide
    Arbitrary<Schedule> schedules() {
        return Arbitraries.oneOf(
                Schedules.forCore(300), Schedules.forCore(Schedule.parse("nodes 5\nwith snapshots"), 400));
    }

    @Property(tries = 100, shrinking = ShrinkingMode.FULL)
    void committedEntriesSurvive(@ForAll("schedules") Schedule schedule) {
        Map<String, RaftState> before = SimulatedCore.run(schedule).states().get(schedule.size());
        List<String> leaders = before.keySet().stream()
                .filter(node -> before.get(node).isLeader() && before.get(node).commitIndex() > 0)
                .toList();
        Statistics.collect(!leaders.isEmpty());
        Statistics.coverage(hasLeader -> hasLeader.check(true).count(count -> count > 0));
        if (leaders.isEmpty()) {
            return;
        }
        RaftState leader = before.get(leaders.get(0));
        List<Entry> committed = leader.log().subList(0, (int) leader.commitIndex());

        Schedule crash = Schedule.parse(schedule.text() + "crash " + leaders.get(0) + "\nrecover 2000");
        for (RaftState node :
                SimulatedCore.run(crash).states().get(crash.size()).values()) {
            assertEquals(committed, node.log().subList(0, committed.size()));
        }
    }
}
