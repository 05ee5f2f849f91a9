package dev.checkedraft.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.port.Extra;
import dev.checkedraft.port.FullPort;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.schedule.Schedule;
import example.EmbeddedRaft;
import example.ListNodeAdapter;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A test that requests an optional feature does not claim to have tested it, unless a run used it. */
class FeatureUseTest {
    private static final ConformOptions FEW =
            ConformOptions.DEFAULT.withRuns(2, 100).withNodes(3).withWorkers(1);

    /** Declares every feature, but keeps the interface's empty methods. */
    private static final class Idle extends EmbeddedRaft {
        @Override
        public List<String> abilities() {
            return Extra.NAMES;
        }
    }

    @ParameterizedTest
    @EnumSource
    void unusedFeatureIsUndecidedOrUnobservable(Extra feature) {
        ConformReport report = Conformance.drive(Idle::new, FEW.withExtras(Set.of(feature)));
        boolean isObservable =
                Set.of(Extra.MEMBERS, Extra.READS, Extra.SNAPSHOTS).contains(feature);
        assertEquals(
                isObservable ? ConformReport.Verdict.UNDECIDED : ConformReport.Verdict.CONFORMS,
                report.verdict(),
                report::text);
        assertEquals(
                !isObservable,
                report.details().stream().anyMatch(line -> line.endsWith("cannot observe them: " + feature.label())),
                report.details()::toString);
    }

    @Test
    void usedFeatureConforms() {
        Conformance.drive(ListNodeAdapter::new, FEW.withExtras(Set.of(Extra.READS)))
                .mustConform();
    }

    private static FullPort failsToCompact() {
        FullPort port = new JavaPort();
        return (FullPort) Proxy.newProxyInstance(
                FullPort.class.getClassLoader(), new Class<?>[] {FullPort.class}, (self, method, arguments) -> {
                    if (method.getName().equals("compact")) {
                        throw new IllegalStateException("cannot compact");
                    }
                    return method.invoke(port, arguments);
                });
    }

    @Test
    void replayEnablesTheFeaturesOfItsSchedule() {
        Schedule schedule = Schedule.parse("nodes 1\nwith snapshots\ntimeout n1\ncompact n1");
        Conformance.replay(JavaPort::new, FEW, schedule).mustConform();
        ConformReport report = Conformance.replay(FeatureUseTest::failsToCompact, FEW, schedule);
        assertTrue(report.text().contains("cannot compact"), report::text);
    }

    @Test
    void generatedScheduleNamesItsFeatures() {
        Schedule schedule = Schedules.forPort(JavaPort::new, FEW.withExtras(Set.of(Extra.PRE_VOTE, Extra.READS)))
                .generator(1)
                .next(new Random(1))
                .value();
        assertEquals(List.of("prevote", "reads"), schedule.setup().options());
        ConformReport report = Conformance.replay(JavaPort::new, FEW, schedule).mustConform();
        assertEquals(schedule.size(), report.schedule().size());
    }
}
