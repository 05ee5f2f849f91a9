package example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import dev.checkedraft.trace.TraceEvent;
import java.util.Map;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

class TinyRaftTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT;

    @Example
    @Tag("long") // 500 runs
    void conforms() {
        Conformance.check(TinyRaft::new, OPTIONS).mustConform();
    }

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedules.forPort(TinyRaft::new, OPTIONS);
    }

    @Property(tries = 100, shrinking = ShrinkingMode.FULL)
    @Tag("long") // checks each step of 300 runs
    void conformsUnderAnySchedule(@ForAll("schedules") Schedule schedule) {
        ConformReport report = Conformance.replay(TinyRaft::new, OPTIONS, schedule);
        report.mustConform();
        Statistics.collect(report.totals().applied() > 0);
        Statistics.coverage(applied -> applied.check(true).count(count -> count > 0));
    }

    @Example
    void rejectsCandidateWithStaleLog() {
        Schedule saved = Schedule.parse("""
                nodes 2
                require all
                timeout n1
                deliver n1 n2 RequestVote 1
                deliver n2 n1 RequestVoteResponse 1
                timeout n2
                deliver n2 n1 RequestVote 1
                """);
        ConformReport report = Conformance.replay(TinyRaft::new, OPTIONS, saved).mustConform();
        TraceEvent last = report.events().get(report.events().size() - 1);
        assertEquals(Map.of("term", 2L, "voteGranted", false), last.sent());
    }
}
