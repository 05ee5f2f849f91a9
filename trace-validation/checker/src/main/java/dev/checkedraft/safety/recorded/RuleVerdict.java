package dev.checkedraft.safety.recorded;

import dev.checkedraft.safety.rules.Checked;
import dev.checkedraft.safety.rules.Rule;
import dev.checkedraft.trace.TraceLocation;
import java.util.List;
import java.util.stream.Stream;

/**
 * What the five rules say about a recorded run.
 *
 * @param violations the rules that are broken, in the order of their terms
 * @param unchecked what the recording is too incomplete to show
 * @param isUndecided whether the recording promises more than it lets the rules check
 */
public record RuleVerdict(List<Violation> violations, List<String> unchecked, boolean isUndecided, Checked checked) {
    /**
     * A line that breaks a rule.
     *
     * @param shownBy the other lines that show it, in their order
     * @param condition what would make it no violation; empty if nothing would
     */
    public record Violation(Rule rule, Line at, List<Line> shownBy, String condition) {
        Violation(Rule rule, Line at, List<Line> shownBy) {
            this(rule, at, shownBy, "");
        }

        Violation unless(String what) {
            return new Violation(rule, at, shownBy, what);
        }
    }

    /**
     * A line of the recording, and what it says.
     *
     * @param time empty if the line has none
     */
    public record Line(TraceLocation where, String time, String text) {
        /** The text, with the time. */
        public String timed() {
            return time.isEmpty() ? text : text + " (time " + time + ")";
        }

        @Override
        public String toString() {
            return where + ": " + timed();
        }
    }

    /** The verdict on a recording that could not be read. */
    public static RuleVerdict notChecked(String why) {
        return new RuleVerdict(List.of(), List.of(why), true, new Checked());
    }

    public boolean isBroken() {
        return !violations.isEmpty();
    }

    /** Whether the recording shows that all rules are kept. */
    public boolean isKept() {
        return violations.isEmpty() && unchecked.isEmpty();
    }

    /** This verdict on a recording of which a part was not checked. */
    public RuleVerdict without(String part) {
        return new RuleVerdict(
                violations, Stream.concat(Stream.of(part), unchecked.stream()).toList(), true, checked);
    }
}
