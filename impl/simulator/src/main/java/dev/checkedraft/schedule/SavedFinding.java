package dev.checkedraft.schedule;

import java.util.List;

/**
 * A finding that a schedule was saved for, from a {@code finding} line. If the tester's replay of the schedule passes,
 * it searches for this finding in similar runs.
 *
 * @param grade the finding's grade as {@code --fail-on} spells it, such as {@code loses-data}
 * @param name the finding's name as {@code --known} spells it, such as {@code HandleAppendEntries: commitIndex}
 */
public record SavedFinding(String grade, String name) {
    private static final List<String> GRADES = List.of("loses-data", "unsafe", "dies", "stalls", "deviates");

    public SavedFinding {
        if (!GRADES.contains(grade)) {
            throw new IllegalArgumentException(
                    "expected one of the grades " + String.join(", ", GRADES) + ", found \"" + grade + "\"");
        }
        if (name.isBlank() || name.chars().anyMatch(c -> c < ' ' || c == '#')) {
            throw new IllegalArgumentException("a finding's name must be one line without '#', not \"" + name + "\"");
        }
    }

    /** The line in a schedule, such as {@code finding loses-data DifferentValues}. */
    public String text() {
        return "finding " + grade + " " + name;
    }
}
