package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.FailureLog.FailedRun;
import dev.checkedraft.core.Entry;
import dev.checkedraft.core.LogChange;
import dev.checkedraft.drive.RunResult;
import dev.checkedraft.drive.StepRecord;
import dev.checkedraft.port.Answer;
import dev.checkedraft.port.JavaPort;
import dev.checkedraft.port.Port;
import dev.checkedraft.port.PortLines;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.Schedule;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShrinkerTest {
    /** A port that applies a wrong first entry when it gets the value "x", so that only a commit before it is needed. */
    private static Port corruptsItsFirstEntry() {
        JavaPort port = new JavaPort();
        return (Port) Proxy.newProxyInstance(
                JavaPort.class.getClassLoader(), JavaPort.class.getInterfaces(), (proxy, method, arguments) -> {
                    Object result = method.invoke(port, arguments);
                    boolean errs = method.getName().equals("propose") && arguments[0].equals("x");
                    return errs && result instanceof Answer answer && answer.error() == null
                            ? answer.applying(new LogChange(1, List.of(new Entry(1, "wrong"))))
                            : result;
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "with prevote\n"})
    void violationShowsTheInputsOfAProgressCheck(String features) throws InterruptedException {
        Schedule schedule =
                Schedule.parse("nodes 3\n" + features + "recover 600\npropose n1 x\npropose n2 x\npropose n3 x");
        ConformOptions options = ConformOptions.DEFAULT;
        try (TestCluster cluster = TestCluster.ofPort(PortLines.pipes(ShrinkerTest::corruptsItsFirstEntry), options)) {
            RunResult run = cluster.replay(LinkedSchedule.of(schedule), /* fresh= */ false);
            assertEquals(Grade.LOSES_DATA, run.failure().grade(), run.failure()::toString);

            RunResult shrunk =
                    new Shrinker(cluster, new FailedRun(1, run.failure(), run), 300_000, line -> {}).shrink();
            assertFalse(shrunk.records().stream().anyMatch(StepRecord::isCheck), shrunk.stepTexts()::toString);
            assertTrue(shrunk.steps().size() < 30, shrunk.stepTexts()::toString);
            Schedule saved = Schedule.parse(shrunk.schedule().schedule().text());
            assertEquals(
                    Grade.LOSES_DATA,
                    Conformance.replay(ShrinkerTest::corruptsItsFirstEntry, options, saved)
                            .grade());
        }
    }
}
