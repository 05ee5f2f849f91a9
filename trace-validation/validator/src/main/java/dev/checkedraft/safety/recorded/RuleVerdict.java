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
 * What the five rules say about a recorded run.
 *
 * @param violations the rules that are broken, in the order of their terms
 * @param unchecked what the recording is too incomplete to show
 * @param isUndecided false if nothing is unchecked but what the header itself declares to be missing
 */
public record RuleVerdict(List<Violation> violations, List<String> unchecked, boolean isUndecided, Checked checked) {
    /** The condition of a violation in a trace that needs the whole record. */
    public static final String UNLESS_GAP = "unless lines are missing or repeated";

    /**
     * A line that breaks a rule.
     *
     * @param shownBy the other lines that show it, in their order
     * @param needsWholeRecord whether it holds only if no line is missing or repeated
     */
    public record Violation(Rule rule, Line at, List<Line> shownBy, boolean needsWholeRecord)
            implements Acceptance.Graded {
        Violation(Rule rule, Line at, List<Line> shownBy) {
            this(rule, at, shownBy, false);
        }

        Violation ifWhole() {
            return new Violation(rule, at, shownBy, true);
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
     * A line of the recording, and what it says.
     *
     * @param time empty if the line has none
     * @param event null in a log of messages, and where it is not remembered
     */
    public record Line(
            TraceLocation where,
            String time,
            String text,
            @Nullable TraceEvent event) {
        /** The text, with the time. */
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

    /** Whether the recording shows that all rules are kept. */
    public boolean isKept() {
        return violations.isEmpty() && unchecked.isEmpty();
    }

    /** This verdict on a recording of which a part was not checked. */
    RuleVerdict without(String part) {
        return new RuleVerdict(
                violations, Stream.concat(Stream.of(part), unchecked.stream()).toList(), true, checked);
    }
}
