package dev.checkedraft.report;

import dev.checkedraft.safety.recorded.RuleVerdict;
import dev.checkedraft.safety.rules.Grade;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Words what the five rules say about a run, as text and as JSON. */
public record Grading(RuleVerdict verdict) {
    /** The label of a trace that diverges, and is too incomplete for the rules to say more. */
    public static final String INCOMPLETE = "incomplete";

    /** The most lines shown as evidence, and the most reasons why something was not checked. */
    private static final int MAX_LINES = 8;

    /** {@code unsafe}, {@code deviates} or {@link #INCOMPLETE}. */
    public String label() {
        if (verdict instanceof RuleVerdict.Kept kept) {
            return kept.unchecked().isEmpty() ? Grade.DEVIATES.label() : INCOMPLETE;
        }
        return Grade.UNSAFE.label();
    }

    /** The exit code for a diverged trace if only unsafe ones fail. */
    int exit() {
        if (verdict instanceof RuleVerdict.Kept kept) {
            return kept.unchecked().isEmpty() ? ExitCode.OK : ExitCode.UNDECIDED;
        }
        return ExitCode.FAILED;
    }

    /** The grade of a diverged trace on one line. */
    public String line() {
        if (verdict instanceof RuleVerdict.Broken broken) {
            return label() + ": " + broken.at();
        }
        return label()
                + (exit() == ExitCode.OK
                        ? ": the whole trace keeps the five rules from which safety is proved. It may still show a bug"
                        : ": no rule is certainly broken, but the trace does not show that all are kept");
    }

    /** The evidence for a violation, or what was not checked, as indented lines that each follow a line break. */
    String details(String indent) {
        List<String> lines = new ArrayList<>();
        if (verdict instanceof RuleVerdict.Broken broken) {
            broken.shownBy().stream().limit(MAX_LINES).forEach(line -> lines.add("shown by " + line));
            lines.add("breaks " + broken.rule().label() + ": " + broken.rule().statement());
        }
        unchecked().forEach(what -> lines.add("not checked: " + what));
        return lines.isEmpty() ? "" : "\n" + indent + String.join("\n" + indent, lines);
    }

    private List<String> unchecked() {
        return verdict instanceof RuleVerdict.Kept kept
                ? kept.unchecked().stream().limit(MAX_LINES).toList()
                : List.of();
    }

    /** The key {@code violation} or {@code unchecked} of a report in JSON. */
    Map<String, Object> fields() {
        if (!(verdict instanceof RuleVerdict.Broken broken)) {
            return Map.of("unchecked", unchecked());
        }
        Map<String, Object> violation = fields(broken.at());
        violation.put("rule", broken.rule().label());
        violation.put("shownBy", broken.shownBy().stream().map(Grading::fields).toList());
        return Map.of("violation", violation);
    }

    private static Map<String, Object> fields(RuleVerdict.Line line) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("file", line.where().file());
        fields.put("line", line.where().line());
        fields.put("text", line.text());
        return fields;
    }
}
