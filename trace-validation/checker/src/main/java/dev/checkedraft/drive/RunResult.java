package dev.checkedraft.drive;

import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Failure;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.Setup;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of a run.
 *
 * @param schedule the steps that applied, the failing one last
 * @param records the record of each step
 * @param failure why the run does not conform; null if it does
 * @param checker has the events of the run, and what was checked in them
 * @param conversations the input and output of each process
 * @param answers all answers of a deterministic port to steps and starts, in order
 */
public record RunResult(
        LinkedSchedule schedule,
        List<StepRecord> records,
        @Nullable Failure failure,
        SpecChecker checker,
        List<Conversation> conversations,
        List<Answer> answers,
        RunCounts counts) {

    public Setup setup() {
        return schedule.setup();
    }

    public List<Item> steps() {
        return schedule.items();
    }

    /** Describes each step in one line. */
    public List<String> stepTexts() {
        return records.stream().map(StepRecord::text).toList();
    }

    /** The same result with another failure. */
    public RunResult with(@Nullable Failure other) {
        return new RunResult(schedule, records, other, checker, conversations, answers, counts);
    }
}
