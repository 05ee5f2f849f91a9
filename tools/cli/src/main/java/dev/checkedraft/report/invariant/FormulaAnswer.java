package dev.checkedraft.report.invariant;

import dev.checkedraft.schedule.Schedule;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The result for one of a user's formulas: proved, refuted, undecided or invalid.
 *
 * @param exit the exit code for this formula alone
 * @param headline the result in one line
 * @param details the reasons
 * @param schedule a run of the core that refutes the formula; null if none is known
 */
public record FormulaAnswer(
        int exit,
        String headline,
        List<String> details,
        @Nullable Schedule schedule) {

    FormulaAnswer(int exit, String headline, List<String> details) {
        this(exit, headline, details, null);
    }

    /** The headline, with the details indented below it. */
    public String text() {
        StringBuilder text = new StringBuilder(headline);
        details.forEach(line -> text.append(line.isEmpty() ? "\n" : "\n  " + line));
        return text.toString();
    }
}
