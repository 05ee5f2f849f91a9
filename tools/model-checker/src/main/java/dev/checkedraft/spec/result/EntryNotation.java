package dev.checkedraft.spec.result;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Abbreviates the log entries in printed TLA+ values to {@code value@term}, the notation of all reports. */
public final class EntryNotation {

    private static final String VALUE = "(?<value>\\w+|\"[^\"\\\\]*\"|\\{[^\\]|]*})";
    private static final String TERM = "(?<term>\\d+)";
    private static final Pattern TERM_FIRST = Pattern.compile("\\[term \\|-> " + TERM + ", value \\|-> " + VALUE + "]");
    private static final Pattern VALUE_FIRST =
            Pattern.compile("\\[value \\|-> " + VALUE + ", term \\|-> " + TERM + "]");

    private EntryNotation() {}

    /** Replaces each entry record in the text, so that {@code [term |-> 2, value |-> NoOp]} becomes {@code no-op@2}. */
    public static String abbreviate(String text) {
        return abbreviate(TERM_FIRST, abbreviate(VALUE_FIRST, text));
    }

    private static String abbreviate(Pattern entry, String text) {
        return entry.matcher(text).replaceAll(match -> {
            String value = value(String.valueOf(match.group("value")));
            return Matcher.quoteReplacement(value + "@" + match.group("term"));
        });
    }

    private static String value(String text) {
        return text.equals("NoOp") ? "no-op" : text.replaceFirst("^\"(\\w+)\"$", "$1");
    }
}
