package dev.checkedraft.conform;

import dev.checkedraft.core.Action;
import dev.checkedraft.drive.Conversation;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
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
 * @param findings the findings that are not known, the worst first, whether or not they fail the test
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
        Failure.@Nullable Kind kind,
        List<Finding> findings) {
    /**
     * Something that is wrong with the implementation, with a schedule that shows it.
     *
     * @param name the name for {@link ConformOptions#withKnown}
     * @param run the number of the run in which it was found, or after which a search found it; 0 for a replay
     * @param text one line, which begins with the grade
     * @param details further lines: the evidence, and the likely cause
     * @param steps a description of each step of the schedule
     * @param replayable null if it was found before the first step
     */
    public record Finding(
            Grade grade,
            String name,
            int run,
            String text,
            List<String> details,
            List<String> steps,
            @Nullable Schedule replayable) {
        public Finding {
            details = List.copyOf(details);
            steps = List.copyOf(steps);
        }
    }

    /** Creates a report without findings. */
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
            @Nullable TraceHeader header,
            Failure.@Nullable Kind kind) {
        this(
                verdict,
                run,
                text,
                details,
                schedule,
                events,
                replayable,
                conversations,
                asked,
                totals,
                header,
                kind,
                List.of());
    }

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
        findings = List.copyOf(findings);
    }

    /** The grade of the worst finding; null if there is none, or if the test has failed for a reason without a grade. */
    public @Nullable Grade grade() {
        if (verdict == Verdict.DOES_NOT_CONFORM && kind == null) {
            return Grade.DEVIATES; // wrong timeouts may only show in all runs together
        }
        boolean hasGrade = !findings.isEmpty()
                && (verdict == Verdict.CONFORMS || text.endsWith(findings.get(0).text()));
        return hasGrade ? findings.get(0).grade() : null;
    }

    /** The findings other than the one in {@link #text}. */
    public List<Finding> otherFindings() {
        return findings.stream()
                .filter(finding -> !text.endsWith(finding.text()))
                .toList();
    }

    ConformReport withFindings(List<Finding> all) {
        boolean accepts = verdict == Verdict.CONFORMS && !all.isEmpty();
        String line = accepts ? text.replaceFirst("^conforms", "conforms apart from accepted findings") : text;
        return new ConformReport(
                verdict,
                run,
                line,
                details,
                schedule,
                events,
                replayable,
                conversations,
                asked,
                totals,
                header,
                kind,
                all);
    }

    /** This report with additional details. */
    ConformReport withDetails(List<String> more) {
        List<String> all = new ArrayList<>(details);
        all.addAll(more);
        return new ConformReport(
                verdict,
                run,
                text,
                all,
                schedule,
                events,
                replayable,
                conversations,
                asked,
                totals,
                header,
                kind,
                findings);
    }

    /** The full report, line by line: verdict, reason and schedule, then the same for the other findings. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(text));
        details.forEach(line -> lines.add("  " + line));
        if (!schedule.isEmpty()) {
            lines.add("");
            lines.add("The schedule:");
        }
        addSteps(lines, schedule);
        for (Finding other : otherFindings()) {
            boolean isInSchedule = other.steps().equals(schedule);
            String withoutGrade = other.text().substring(other.grade().label().length() + 2);
            if (isInSchedule && details.stream().anyMatch(line -> line.endsWith(withoutGrade))) {
                continue; // it is shown as a cause
            }
            lines.add("");
            lines.add("also found: " + other.text());
            other.details().forEach(line -> lines.add("  " + line));
            addSteps(lines, isInSchedule ? List.of() : other.steps());
        }
        return lines;
    }

    /** The most ticks in a row that are listed although nothing happens. */
    private static final int MAX_IDLE_TICKS = 3;

    private static void addSteps(List<String> lines, List<String> steps) {
        for (int k = 0; k < steps.size(); k++) {
            int end = k;
            while (end < steps.size() && steps.get(end).endsWith("'s clock ticks")) {
                end++;
            }
            boolean folds = end - k > MAX_IDLE_TICKS;
            String step = folds ? "clocks tick without effect, up to step " + end : steps.get(k);
            lines.add(String.format(Locale.ROOT, "%4d  %s", k + 1, step));
            k = folds ? end - 1 : k;
        }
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
            String call = header == null ? "replay(nodes" : "redrive(servers";
            lines.add("To run it again, call Conformance." + call + ", options, Schedule.parse(text)) with this text:");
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
