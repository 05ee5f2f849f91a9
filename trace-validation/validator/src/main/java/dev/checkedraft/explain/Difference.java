package dev.checkedraft.explain;

import dev.checkedraft.text.PrintableText;

/**
 * A field in which the spec and the trace differ.
 *
 * @param field the field, such as {@code commitIndex}, {@code matchIndex.n2}, {@code log[5]} or {@code sent.term}
 * @param spec its value after the spec's step
 * @param trace its value in the trace
 */
public record Difference(String field, String spec, String trace) {
    /** The length up to which texts are shown in full, in characters. */
    private static final int SHORT = 60;

    /** How many characters of a longer text are shown before the first difference. */
    private static final int BEFORE = 24;

    /** A difference between two texts. Long texts are cut to the part around the first difference. */
    static Difference between(String field, String spec, String trace) {
        if (spec.length() <= SHORT && trace.length() <= SHORT) {
            return new Difference(field, spec, trace);
        }
        int same = 0;
        while (same < Math.min(spec.length(), trace.length()) && spec.charAt(same) == trace.charAt(same)) {
            same++;
        }
        int from = same <= SHORT / 2 ? 0 : same - BEFORE;
        return new Difference(
                field, PrintableText.part(spec, from, from + SHORT), PrintableText.part(trace, from, from + SHORT));
    }

    /** This difference, with a note after the trace's value. */
    Difference withNote(String note) {
        return new Difference(field, spec, trace + note);
    }

    /** The field's name without a server or an index: {@code log} for {@code log[5]}. */
    String baseField() {
        return field.startsWith("matchIndex.") || field.startsWith("log") ? field.replaceAll("[.\\[].*", "") : field;
    }

    @Override
    public String toString() {
        return field + ": spec " + spec + ", trace " + trace;
    }
}
