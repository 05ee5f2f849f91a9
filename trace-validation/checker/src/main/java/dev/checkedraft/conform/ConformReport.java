package dev.checkedraft.conform;

import dev.checkedraft.core.Action;
import dev.checkedraft.drive.Conversation;
import dev.checkedraft.port.Failure;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of a conformance test.
 *
 * @param verdict whether the implementation conforms
 * @param run the number of the failed run; 0 if none failed
 * @param text the verdict as one line of text
 * @param details further lines: the reason for a failure, or the evidence for the verdict
 * @param schedule a description of each step of the failed run; empty if none failed
 * @param events the events of the failed run; the last one may not be a step of the spec
 * @param replayable the schedule of the failed run; null if none failed, or it failed before its first step
 * @param conversations the input and output of each process in the failed run; empty if none failed
 * @param asked the name of the node that received the last input of the failed run; empty if none failed
 * @param header the header for a trace of these events; null if the schedule's setup determines it
 * @param kind the kind of failure; null if none failed
 */
public record ConformReport(
        Verdict verdict,
        int run,
        String text,
        List<String> details,
        List<String> schedule,
        List<TraceEvent> events,
        @Nullable Schedule replayable,
        List<Conversation> conversations,
        String asked,
        Totals totals,
        @Nullable TraceHeader header,
        Failure.@Nullable Kind kind) {
    /** Creates a report without the kind of failure. */
    public ConformReport(
            Verdict verdict,
            int run,
            String text,
            List<String> details,
            List<String> schedule,
            List<TraceEvent> events,
            @Nullable Schedule replayable,
            List<Conversation> conversations,
            String asked,
            Totals totals,
            @Nullable TraceHeader header) {
        this(verdict, run, text, details, schedule, events, replayable, conversations, asked, totals, header, null);
    }

    /** Creates a report for a schedule whose setup determines the header of the trace. */
    public ConformReport(
            Verdict verdict,
            int run,
            String text,
            List<String> details,
            List<String> schedule,
            List<TraceEvent> events,
            @Nullable Schedule replayable,
            List<Conversation> conversations,
            String asked,
            Totals totals) {
        this(verdict, run, text, details, schedule, events, replayable, conversations, asked, totals, null);
    }

    /** Creates a report without the processes' input and output. */
    public ConformReport(
            Verdict verdict,
            int run,
            String text,
            List<String> details,
            List<String> schedule,
            List<TraceEvent> events,
            @Nullable Schedule replayable,
            Totals totals) {
        this(verdict, run, text, details, schedule, events, replayable, List.of(), "", totals);
    }

    public ConformReport {
        events = List.copyOf(events);
        details = List.copyOf(details);
        schedule = List.copyOf(schedule);
        conversations = List.copyOf(conversations);
    }

    /** This report with additional details. */
    ConformReport withDetails(List<String> more) {
        List<String> all = new ArrayList<>(details);
        all.addAll(more);
        return new ConformReport(
                verdict, run, text, all, schedule, events, replayable, conversations, asked, totals, header, kind);
    }

    /** The full report, line by line: verdict, reason and schedule. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(text));
        details.forEach(line -> lines.add("  " + line));
        if (!schedule.isEmpty()) {
            lines.add("");
            lines.add("The schedule:");
        }
        for (int k = 0; k < schedule.size(); k++) {
            lines.add(String.format(Locale.ROOT, "%4d  %s", k + 1, schedule.get(k)));
        }
        return lines;
    }

    /**
     * Asserts that the port conforms, for use in tests. The error contains the full report and the schedule to
     * reproduce it.
     *
     * @throws AssertionError if the port does not conform, or the result is undecided
     */
    public ConformReport mustConform() {
        if (verdict == Verdict.CONFORMS) {
            return this;
        }
        List<String> lines = new ArrayList<>(lines());
        if (replayable != null) {
            lines.add("");
            lines.add("To run it again, call Conformance.replay(nodes, options, Schedule.parse(text)) with this text:");
            lines.add(replayable.text());
        }
        throw new AssertionError(String.join("\n", lines));
    }

    public enum Verdict {
        /** The spec allows everything that the implementation did. */
        CONFORMS,
        /** The implementation did something wrong, such as a step that the spec does not allow. */
        DOES_NOT_CONFORM,
        /** The command did not start a process that answers. */
        NOT_STARTED,
        /** Too little was tested, or a limit was reached. */
        UNDECIDED
    }

    /**
     * Totals over all runs.
     *
     * @param repeated the number of runs repeated to compare the answers
     * @param events the number of events replayed, by action
     * @param checked the number of events in which each state field was compared
     */
    public record Totals(
            long runs,
            long steps,
            long repeated,
            long crashes,
            long kills,
            long applied,
            Map<Action, Long> events,
            Map<String, Long> checked,
            double seconds) {
        /** The total number of events. */
        public long allEvents() {
            return events.values().stream().mapToLong(Long::longValue).sum();
        }
    }
}
