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

    private static final String UNREPORTED = " (not reported, so unchanged)";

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

    /** This difference in a field that the trace does not report after each event. */
    Difference unreported() {
        return new Difference(field, spec, trace + UNREPORTED);
    }

    /** This difference for a user whose server reports its whole state, of which only changes were traced. */
    Difference reported() {
        return new Difference(field, spec, trace.replace(UNREPORTED, " (unchanged)"));
    }

    /** The state field or message field, without the server or index in its name. */
    String baseField() {
        return field.startsWith("matchIndex.") || field.startsWith("log") ? field.replaceAll("[.\\[].*", "") : field;
    }

    @Override
    public String toString() {
        return field + ": spec " + spec + ", trace " + trace;
    }
}
