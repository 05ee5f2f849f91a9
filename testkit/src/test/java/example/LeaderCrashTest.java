package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftNode;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import dev.checkedraft.testkit.SimulatedCore;
import java.util.List;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;

/** A property with a fault and an assertion of its own. */
class LeaderCrashTest {
    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedules.forCore(300);
    }

    @Property(tries = 100, shrinking = ShrinkingMode.FULL)
    void committedEntriesSurvive(@ForAll("schedules") Schedule schedule) {
        List<RaftNode> leaders = SimulatedCore.run(schedule).nodes().stream()
                .filter(node -> node.isLeader() && node.commitIndex() > 0)
                .toList();
        Assume.that(!leaders.isEmpty());
        RaftNode leader = leaders.get(0);
        List<Entry> committed = leader.log().subList(0, (int) leader.commitIndex());

        Schedule crash = Schedule.parse(schedule.text() + "crash " + leader.id() + "\nrecover 2000");
        for (RaftNode node : SimulatedCore.run(crash).nodes()) {
            assertEquals(committed, node.log().subList(0, committed.size()));
        }
    }
}
