package example;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.testkit.Schedules;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

class ListNodeTest {
    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT;

    @Example
    @Tag("long") // 500 runs
    void conforms() {
        Conformance.drive(ListNodeAdapter::new, OPTIONS).mustConform();
    }

    @Provide
    Arbitrary<Schedule> schedules() {
        return Schedules.forExisting(ListNodeAdapter::new, OPTIONS);
    }

    @Property(tries = 1000, shrinking = ShrinkingMode.FULL)
    @Tag("long") // a late fsync loses data in only a few of 1,000 runs
    void keepsEveryAppliedValue(@ForAll("schedules") Schedule schedule) {
        ConformReport report = Conformance.redrive(ListNodeAdapter::new, OPTIONS, schedule);
        report.mustConform();
        Statistics.collect(report.totals().applied() > 0);
        Statistics.coverage(applied -> applied.check(true).count(count -> count > 0));
    }
}
