package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.RaftState;
import dev.checkedraft.explain.TraceAssertions;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import dev.checkedraft.testkit.SimulatedCore;
import java.util.List;
import java.util.Map;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

/** The recipes of docs/PROPERTIES.md for tests of the core and the server. */
class RecipesTest {
    private static final String ELECTION = """
            nodes 3
            require all
            timeout n1
            deliver n1 n2 RequestVote
            deliver n2 n1 RequestVoteResponse
            """;

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedules.forCore(300);
    }

    @Property(tries = 50, shrinking = ShrinkingMode.FULL)
    void leaderOnlyAppends(@ForAll("schedules") Schedule schedule) {
        List<Map<String, RaftState>> states = SimulatedCore.run(schedule).states();
        for (int step = 1; step < states.size(); step++) {
            for (String node : states.get(step).keySet()) {
                RaftState before = states.get(step - 1).get(node); // null if the node was down
                RaftState after = states.get(step).get(node);
                if (before != null && before.isLeader() && after.isLeader()) {
                    assertEquals(
                            before.log(), after.log().subList(0, before.log().size()));
                    Statistics.collect(after.log().size() > before.log().size());
                }
            }
        }
        Statistics.coverage(appended -> appended.check(true).count(count -> count > 0));
    }

    static void assertRecovers(Schedule schedule) {
        SimulatedCore run = SimulatedCore.run(Schedule.parse(schedule.text() + "recover 400"));
        TraceAssertions.assertConformsStrictly(run.header(), run.trace());
    }

    @Provide
    Arbitrary<Schedule> extremes() {
        return Arbitraries.oneOf(
                Schedules.forCore(Schedule.parse("nodes 9\nseed 1"), 300),
                Schedules.forCore(Schedule.parse("nodes 3\nbase-term 2147483645"), 300),
                Schedules.forCore(Schedule.parse(ELECTION + "append n1 x 100"), 300));
    }

    @Tag("long") // 200 recoveries
    @Property(tries = 200, shrinking = ShrinkingMode.FULL)
    void handlesExtremes(@ForAll("extremes") Schedule schedule) {
        assertRecovers(schedule);
    }

    @Provide
    Arbitrary<Schedule> membershipChanges() {
        return Schedules.forCore(Schedule.parse("nodes 5\nvoters 3\nmax-entries 2\nseed 1"), 300);
    }

    @Tag("long") // 200 recoveries
    @Property(tries = 200, shrinking = ShrinkingMode.FULL)
    void changesMembership(@ForAll("membershipChanges") Schedule schedule) {
        assertRecovers(schedule);
    }

    @Provide
    Arbitrary<Schedule> servers() {
        return Arbitraries.oneOf(
                Schedules.forCore(Schedule.parse("nodes 5\nwith snapshots"), 400),
                Schedules.forCore(Schedule.parse("nodes 4\nvoters 3\nwith snapshots"), 400));
    }

    @Tag("long") // 200 recoveries
    @Property(tries = 200, shrinking = ShrinkingMode.FULL)
    void runsTheServer(@ForAll("servers") Schedule schedule) {
        assertRecovers(schedule);
    }

    @Example
    void isolatedLeaderLosesItsEntry() {
        SimulatedCore run = SimulatedCore.run(Schedule.parse(ELECTION + """
                propose n1 lost                       # no follower receives this entry
                timeout n2
                deliver n2 n3 RequestVote
                deliver n3 n2 RequestVoteResponse     # n2 leads term 2
                deliver n2 n1 AppendEntries
                """));
        List<Map<String, RaftState>> states = run.states();
        assertEquals(
                List.of(Entry.noOp(1), new Entry(1, "lost")),
                states.get(4).get("n1").log());
        assertEquals(List.of(Entry.noOp(2)), states.get(8).get("n1").log());
    }

    @Example
    void electionTimeoutsVary() {
        // The simulator compares the timeouts of nodes that hear nothing for 30 terms.
        SimulatedCore run =
                SimulatedCore.run(Schedule.parse("nodes 3\nrequire all\n" + "tick n1\ntick n2\n".repeat(700)));
        assertTrue(run.nodes().get(0).currentTerm() > 30);
    }
}
