package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.TraceEvent;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import java.util.stream.Stream;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result of checking a recording against the five rules of RaftMessages.tla.
 *
 * @param violations the violations, in term order
 * @param unchecked descriptions of what the recording is too incomplete to check
 * @param isUndecided whether {@code unchecked} goes beyond what the header itself declares to be missing
 * @param checked how many elections, commits and reads were checked
 */
public record RuleVerdict(List<Violation> violations, List<String> unchecked, boolean isUndecided, Checked checked) {
    /**
     * The caveat that reports add to a violation that {@linkplain Violation#needsWholeRecord needs the whole record}.
     */
    public static final String UNLESS_GAP = "unless lines are missing or repeated";

    /**
     * A violation of one rule.
     *
     * @param at the line that violates the rule
     * @param shownBy the other lines that serve as evidence, in reading order
     * @param needsWholeRecord whether the violation is certain only if no line is missing or duplicated
     */
    public record Violation(Rule rule, Line at, List<Line> shownBy, boolean needsWholeRecord)
            implements Acceptance.Graded {
        Violation(Rule rule, Line at, List<Line> shownBy) {
            this(rule, at, shownBy, false);
        }

        /** This violation, marked as certain only if no line is missing or duplicated. */
        Violation ifWhole() {
            return new Violation(rule, at, shownBy, true);
        }

        /** This violation with a further line of evidence, which may help to find the cause. */
        Violation alsoShownBy(Line line) {
            return new Violation(
                    rule, at, Stream.concat(shownBy.stream(), Stream.of(line)).toList(), needsWholeRecord);
        }

        /** Describes this violation as a mere possibility: its line violates a rule unless the condition holds. */
        String unless(String condition) {
            return at.where() + ", which violates a rule unless " + condition + ": " + at.timed();
        }

        @Override
        public String name() {
            return rule.label();
        }

        @Override
        public Grade grade() {
            return Grade.UNSAFE;
        }
    }

    /**
     * A line of the recording, with a description of what it shows.
     *
     * @param time the line's timestamp; empty if it has none
     * @param event the line's event; null in a message log, or if the event was not retained
     */
    public record Line(
            TraceLocation where,
            String time,
            String text,
            @Nullable TraceEvent event) {
        /** The description, followed by the timestamp if there is one. */
        public String timed() {
            return time.isEmpty() ? text : text + " (time " + time + ")";
        }

        @Override
        public String toString() {
            return where + ": " + timed();
        }
    }

    public boolean isBroken() {
        return !violations.isEmpty();
    }

    /** Whether everything was checked, and no rule is violated. */
    public boolean isKept() {
        return violations.isEmpty() && unchecked.isEmpty();
    }

    /** This verdict, made undecided because the described part of the recording was not checked. */
    public RuleVerdict without(String part) {
        return new RuleVerdict(
                violations, Stream.concat(Stream.of(part), unchecked.stream()).toList(), true, checked);
    }
}
