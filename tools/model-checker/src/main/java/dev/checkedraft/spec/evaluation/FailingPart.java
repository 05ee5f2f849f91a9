package dev.checkedraft.spec.evaluation;

import dev.checkedraft.spec.result.EntryNotation;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.spec.result.TlaValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The subformula that makes a formula false or undefined.
 *
 * @param text the part, as written
 * @param bound the values of the variables that the enclosing quantifiers bind, outermost first
 * @param operands if the part is a comparison, the values of its sides, by their text
 * @param error why the part has no truth value, in TLC's words; null if it is false
 */
public record FailingPart(
        Place place,
        String text,
        Map<String, TlaValue> bound,
        Map<String, TlaValue> operands,
        @Nullable String error) {
    private static final Pattern INFINITE = Pattern.compile("(?i)(enumera|cardinality).*\\b(Nat|Int|Seq)\\b");

    /** Whether the formula is false, as opposed to one that TLC could not evaluate. */
    public boolean isFalse() {
        return error == null;
    }

    /** Whether TLC failed only because it cannot enumerate an infinite set such as Nat, so the formula may still be true. */
    public boolean isOfInfiniteSet() {
        return error != null && INFINITE.matcher(error).find();
    }

    /** The failure in words: the part, and below it the values. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>(List.of((isFalse() ? "false: " : "undefined: ") + text));
        if (!bound.isEmpty()) {
            lines.add("  for " + equations(bound));
        }
        if (!operands.isEmpty()) {
            lines.add("  where " + equations(operands));
        }
        if (error != null) {
            lines.add("  TLC: " + error);
        }
        return lines;
    }

    /** Values by name, as in {@code i = n1, k = 2}. */
    public static String equations(Map<String, TlaValue> values) {
        StringJoiner text = new StringJoiner(", ");
        values.forEach((name, value) -> text.add(name + " = " + value));
        return EntryNotation.abbreviate(text.toString());
    }
}
