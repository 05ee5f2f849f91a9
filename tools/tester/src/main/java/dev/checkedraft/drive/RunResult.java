package dev.checkedraft.drive;

import dev.checkedraft.port.Answer;
import dev.checkedraft.port.Failure;
import dev.checkedraft.schedule.Decision;
import dev.checkedraft.schedule.LinkedSchedule;
import dev.checkedraft.schedule.LinkedSchedule.Item;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.schedule.Setup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of a run.
 *
 * @param schedule the executed steps
 * @param records the effects of each step
 * @param failure the worst finding that the user has not listed as known; null if there is none
 * @param checker holds the run's trace and its coverage
 * @param conversations the input and output of each process
 * @param answers a port's answers in order, for the determinism check
 */
public record RunResult(
        LinkedSchedule schedule,
        List<StepRecord> records,
        @Nullable Failure failure,
        SpecChecker checker,
        List<Conversation> conversations,
        List<StepAnswer> answers,
        RunContext context) {

    /** A port's answer, with the number of its step; 0 for the initial start. */
    public record StepAnswer(int step, Answer answer) {}

    public Setup setup() {
        return schedule.setup();
    }

    public List<Item> steps() {
        return schedule.items();
    }

    /** The executed steps in the form to save or print. */
    public Schedule savedSchedule() {
        return new Schedule(
                setup(), records.stream().map(StepRecord::savedDecision).toList());
    }

    /** Describes each step in one line. */
    public List<String> stepTexts() {
        return lines().stream().map(StepRecord.Line::text).toList();
    }

    /** The steps, formatted for a report. */
    public List<StepRecord.Line> lines() {
        Map<Integer, Integer> firstDeliverySteps = new HashMap<>();
        history().duplicateDeliveries().forEach((event, first) -> firstDeliverySteps.put(event.step(), first));
        return IntStream.range(0, records.size())
                .mapToObj(k -> records.get(k).line(firstDeliverySteps.getOrDefault(k + 1, 0)))
                .toList();
    }

    /** The schedule with each progress check up to step {@code last} replaced by the decisions that it made. */
    public LinkedSchedule withChecksExpanded(int last) {
        List<Item> items = new ArrayList<>();
        boolean followsCheck = false;
        for (int k = 0; k < records.size(); k++) {
            boolean expands = k < last && records.get(k).isCheck();
            followsCheck |= expands;
            if (!followsCheck) {
                items.add(steps().get(k));
                continue;
            }
            // A check has sent some of the messages, so refer to them by number instead of by their sending step.
            for (Decision decision :
                    expands ? records.get(k).substeps : List.of(steps().get(k).decision())) {
                items.add(new Item(StepRecord.FIRST_FAULTLESS_ID + items.size(), decision));
            }
        }
        return schedule.with(items);
    }

    public RunCounts counts() {
        return context.counts();
    }

    public RunHistory history() {
        return context.history();
    }

    public RunFindings findings() {
        return context.findings();
    }

    /** Returns this result cut off after the step of a finding, which becomes its failure. */
    public RunResult upTo(Failure finding) {
        int end = Math.min(finding.step(), records.size());
        return new RunResult(
                schedule.with(steps().subList(0, end)),
                records.subList(0, end),
                finding,
                checker,
                conversations,
                answers,
                context);
    }

    public RunResult with(@Nullable Failure other) {
        return new RunResult(schedule, records, other, checker, conversations, answers, context);
    }
}
