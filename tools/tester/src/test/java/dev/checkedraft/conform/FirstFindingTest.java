package dev.checkedraft.conform;

import static dev.checkedraft.conform.mutants.EditableRaft.Edit.THROWS;
import static dev.checkedraft.conform.mutants.EditableRaft.Edit.VOTES_TWICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.mutants.EditableRaft;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A test in the user's JVM prints its first finding before it searches and shrinks. */
class FirstFindingTest {
    private static final ConformOptions OPTIONS =
            ConformOptions.DEFAULT.withWorkers(1).withPatience(PortingKit.PATIENCE, Duration.ofMillis(100));

    private final PrintStream original = System.err;
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void captureStandardError() {
        System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    @AfterEach
    void restoreStandardError() {
        System.setErr(original);
    }

    private String printed() {
        return err.toString(StandardCharsets.UTF_8);
    }

    /** The only schedule that was printed. */
    private Schedule printedSchedule() {
        String[] parts = printed().split("with this text:\n", -1);
        assertEquals(2, parts.length, this::printed);
        return Schedule.parse(parts[1].split("conform: ", 2)[0]);
    }

    @Test
    void printsAScheduleThatFailsBeforeItSearches() {
        Conformance.drive(() -> new EditableRaft(true, VOTES_TWICE), OPTIONS);
        assertTrue(printed().startsWith("conform: first finding: "), this::printed);
        assertTrue(printed().indexOf("with this text") < printed().indexOf("shrinking"), this::printed);

        Schedule schedule = printedSchedule();
        err.reset();
        ConformReport again = Conformance.redrive(() -> new EditableRaft(true, VOTES_TWICE), OPTIONS, schedule);
        assertEquals(ConformReport.Verdict.DOES_NOT_CONFORM, again.verdict());
        assertEquals("", printed(), "a property has thousands of replays");
    }

    @Test
    @Tag("planted") // runs until data is lost
    void printsTheScheduleOfTheFirstFindingThatFailsTheTest() {
        Conformance.drive(() -> new EditableRaft(true, VOTES_TWICE), OPTIONS.withFailOn(Grade.LOSES_DATA));
        assertEquals("loses-data", printedSchedule().findings().getFirst().grade());
    }

    @Test
    void generatorPrintsOnlyItsFailure() {
        ScheduleGenerator generator = ScheduleGenerator.forExisting(() -> new EditableRaft(true, THROWS), OPTIONS);
        assertThrows(AssertionError.class, () -> LongStream.range(0, 20).forEach(generator::generate));
        assertEquals("died", printedSchedule().findings().getFirst().name());
    }

    @Test
    void doesNotSearchAfterAFailedSmokeTest() {
        ConformReport report = Conformance.drive(() -> new EditableRaft(true, THROWS), OPTIONS);
        assertEquals(Grade.DIES, report.grade());
        assertTrue(printed().contains("a typo"), this::printed);
        assertFalse(printed().contains("searching"), this::printed);
    }
}
