package dev.checkedraft.conform;

import dev.checkedraft.core.Action;
import dev.checkedraft.drive.Conversation;
import dev.checkedraft.drive.StepRecord;
import dev.checkedraft.port.Failure;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.NoVerdictError;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceHeader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of a conformance test. Several components describe the <i>reported run</i>: the one that failed, or the
 * one that was replayed. They are empty or null if there is no such run.
 *
 * @param verdict whether the implementation conforms
 * @param run the number of the failed run; 0 if none failed
 * @param text the verdict as one line of text
 * @param details further lines: the reason for a failure, or the evidence for the verdict
 * @param schedule the reported run as text, with one description per step
 * @param events the trace events of the reported run; the last one may be the event that the spec does not allow
 * @param replayable the reported run as a schedule that can be replayed; null if it failed before its first step
 * @param conversations the input and output of each process in the reported run
 * @param asked the name of the node that received the last input of the reported run
 * @param totals the counts over all runs
 * @param header the header for a trace of these events; null for a port, where the schedule's setup determines it
 * @param kind the kind of the reported run's failure; null if no run failed, even if the statistics of all runs have a
 *     finding
 * @param findings the findings that the user has not listed as known, worst first, whether or not they fail the test
 * @param listing the steps of {@code schedule} in structured form, for printing and saving
 * @param eventSteps for each of {@code events}, the number of its step, or 0 if it precedes the first; empty if unknown
 * @param thrown what an implementation in this JVM threw in the worst finding that is a crash; null if there is none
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
        List<Finding> findings,
        List<StepRecord.Line> listing,
        List<Integer> eventSteps,
        @Nullable Throwable thrown) {
    /** Where a report shows a finding. */
    public enum Place {
        /** As the headline finding, which the verdict line describes. */
        FIRST,
        /** Within the details of the headline finding, as a related finding. */
        WITHIN_FIRST,
        /** Separately, with its own schedule. */
        APART
    }

    /**
     * A defect in the implementation, with a schedule that reproduces it.
     *
     * @param name the name for {@link ConformOptions#withKnown}
     * @param run the number of the run in which it was found, or after which a search found it; 0 if there is no such run
     * @param text one line, which begins with the grade
     * @param details further lines: the evidence, and the likely cause
     * @param steps a description of each step of the schedule
     * @param replayable the schedule; null for a finding before the first step, or in the statistics of all runs
     * @param listing the {@code steps} in structured form, for printing and saving
     */
    public record Finding(
            Grade grade,
            String name,
            int run,
            String text,
            List<String> details,
            List<String> steps,
            @Nullable Schedule replayable,
            List<StepRecord.Line> listing,
            Place place) {
        public Finding {
            details = List.copyOf(details);
            steps = List.copyOf(steps);
            listing = List.copyOf(listing);
        }
    }

    /** A report without a reported run. */
    static ConformReport withoutRun(Verdict verdict, String text, List<String> details, Totals totals) {
        return new ConformReport(
                verdict, 0, text, details, List.of(), List.of(), null, List.of(), "", totals, null, null, List.of(),
                List.of(), List.of(), null);
    }

    public ConformReport {
        events = List.copyOf(events);
        details = List.copyOf(details);
        schedule = List.copyOf(schedule);
        conversations = List.copyOf(conversations);
        findings = List.copyOf(findings);
        eventSteps = List.copyOf(eventSteps);
        listing = List.copyOf(listing);
    }

    /** The grade of the worst finding; null if there is none, or if the headline is an ungraded failure. */
    public @Nullable Grade grade() {
        if (verdict == Verdict.DOES_NOT_CONFORM && kind == null) {
            return Grade.DEVIATES; // only the election timeout statistics fail without a failed run
        }
        boolean hasGrade = !findings.isEmpty()
                && (verdict == Verdict.CONFORMS || findings.get(0).place() == Place.FIRST);
        return hasGrade ? findings.get(0).grade() : null;
    }

    /** The findings other than the headline finding, which {@link #text} describes. */
    public List<Finding> otherFindings() {
        return findings.stream()
                .filter(finding -> finding.place() != Place.FIRST)
                .toList();
    }

    ConformReport withDetails(List<String> more) {
        return withDetailsAndFindings(more, findings, thrown);
    }

    /** Returns a copy with details appended, and the findings replaced. */
    ConformReport withDetailsAndFindings(
            List<String> moreDetails, List<Finding> newFindings, @Nullable Throwable newThrown) {
        List<String> newDetails = new ArrayList<>(details);
        newDetails.addAll(moreDetails);
        return new ConformReport(
                verdict,
                run,
                text,
                newDetails,
                schedule,
                events,
                replayable,
                conversations,
                asked,
                totals,
                header,
                kind,
                newFindings,
                listing,
                eventSteps,
                newThrown);
    }

    /** The full report, line by line: verdict, reason and schedule, then the same for the other findings. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of(text));
        details.forEach(line -> lines.add("  " + line));
        if (!schedule.isEmpty()) {
            lines.add("");
            lines.add("The schedule:");
        }
        addNumberedSteps(lines, listing);
        for (Finding other : findings) {
            if (other.place() == Place.APART) {
                lines.add("");
                lines.add("also found: " + other.text());
                other.details().forEach(line -> lines.add("  " + line));
                addNumberedSteps(lines, other.steps().equals(schedule) ? List.of() : other.listing());
            }
        }
        return lines;
    }

    /** The listing folds more than this many consecutive ticks without effect into one line. */
    private static final int MAX_IDLE_TICKS = 3;

    /** A cycle of up to this many steps is folded if it repeats more than {@link #MAX_REPETITIONS} times. */
    private static final int MAX_CYCLE_LENGTH = 12;

    private static final int MAX_REPETITIONS = 3;

    private static void addNumberedSteps(List<String> lines, List<StepRecord.Line> steps) {
        int next = 0;
        while (next < steps.size()) {
            int idleEnd = next;
            while (idleEnd < steps.size() && steps.get(idleEnd).isIdle()) {
                idleEnd++;
            }
            boolean foldsTicks = idleEnd - next > MAX_IDLE_TICKS;
            String step = foldsTicks
                    ? "clocks tick without effect, up to step " + idleEnd
                    : steps.get(next).text();
            lines.add(String.format(Locale.ROOT, "%4d  %s", next + 1, step));
            next = foldsTicks ? idleEnd : foldCycle(lines, steps, next + 1);
        }
    }

    /**
     * If the steps from position {@code from} on keep repeating the steps just before, adds one line in their place.
     * Returns the position of the next step to print.
     */
    private static int foldCycle(List<String> lines, List<StepRecord.Line> steps, int from) {
        for (int length = 1; length <= Math.min(from, MAX_CYCLE_LENGTH); length++) {
            int times = countRepetitions(steps, from, length);
            if (times > MAX_REPETITIONS) {
                int end = from + times * length;
                lines.add(String.format(
                        Locale.ROOT,
                        "%4d  the sequence from step %d repeats %d more times, up to step %d",
                        from + 1,
                        from + 1 - length,
                        times,
                        end));
                return end;
            }
        }
        return from;
    }

    /** How many times in a row the {@code length} steps before position {@code from} repeat from there on. */
    private static int countRepetitions(List<StepRecord.Line> steps, int from, int length) {
        int end = from;
        while (end < steps.size() && steps.get(end).equals(steps.get(end - length))) {
            end++;
        }
        return (end - from) / length;
    }

    /**
     * Asserts that the implementation conforms, for use in tests. The error contains the full report and the schedule
     * to reproduce it. Its cause is {@link #thrown}. A pass prints what was and was not checked to standard error.
     *
     * @throws AssertionError if the implementation does not conform, or the result is undecided
     */
    public ConformReport mustConform() {
        if (verdict != Verdict.CONFORMS) {
            throw error();
        }
        PassOutput.print(this);
        return this;
    }

    /** The error for a report that does not conform. */
    AssertionError error() {
        List<String> lines = new ArrayList<>(lines());
        if (replayable != null) {
            lines.add("");
            lines.add(replayAdvice(header == null, replayable));
        }
        String message = String.join("\n", lines);
        return verdict == Verdict.UNDECIDED ? new NoVerdictError(message, thrown) : new AssertionError(message, thrown);
    }

    static String replayAdvice(boolean isPort, Schedule schedule) {
        return "To run it again, call Conformance." + (isPort ? "replay(nodes" : "redrive(servers")
                + ", options, Schedule.parse(text)) with this text:\n" + schedule.text();
    }

    /** The outcome of a conformance test. */
    public enum Verdict {
        /** The spec allows everything that the implementation did, apart from findings that the options accept. */
        CONFORMS,
        /** The implementation did something wrong, such as a step that the spec does not allow. */
        DOES_NOT_CONFORM,
        /** The process under test could not be started, or ended before its first answer. */
        NOT_STARTED,
        /** Too little was tested, or a limit was reached. */
        UNDECIDED
    }

    /**
     * Totals over all runs.
     *
     * @param repeated the number of runs that were repeated to check determinism
     * @param kills the number of crashes that killed the process
     * @param applied the number of entries that state machines applied
     * @param events the number of validated trace events, by spec action
     * @param checked for each state field, the number of events in which it was compared with the spec. {@code
     *     contents} counts the comparisons of state machines right after a snapshot or restart
     * @param counts what clients got, by the names that a JSON report uses, such as {@code committedProposals}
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
            Map<String, Long> counts,
            double seconds) {
        public Totals {
            events = Collections.unmodifiableMap(new LinkedHashMap<>(events));
            checked = Collections.unmodifiableMap(new LinkedHashMap<>(checked));
            counts = Collections.unmodifiableMap(new LinkedHashMap<>(counts));
        }

        /** The number of validated trace events, over all actions. */
        public long allEvents() {
            return events.values().stream().mapToLong(Long::longValue).sum();
        }
    }
}
