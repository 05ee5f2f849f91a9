package dev.checkedraft.text;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.Voters;

/**
 * Formats an entry as value and term for reports: {@code x@2}, {@code no-op@2} for a leader's no-op, or {@code
 * {a,b}@2} for a configuration.
 */
public final class EntryText {
    private static final int MAX_LENGTH = 40;

    private EntryText() {}

    /**
     * Formats an entry, with a long value cut short. A value that could be misread, such as one with a trailing blank,
     * is quoted: {@code "x "@2}.
     */
    public static String of(Entry entry) {
        String value = entry.value();
        return value.length() <= MAX_LENGTH
                ? whole(entry)
                : quoted(PrintableText.part(value, 0, MAX_LENGTH)) + "@" + entry.term();
    }

    /** Formats an entry with its complete value. */
    public static String whole(Entry entry) {
        Voters voters = entry.voters();
        if (voters != null) {
            return voters + "@" + entry.term();
        }
        String value = entry.value();
        boolean isPlain = !value.equals("no-op")
                && value.codePoints().allMatch(c -> Character.isLetterOrDigit(c) || "-_.:/=".indexOf(c) >= 0);
        return (entry.isNoOp() ? "no-op" : isPlain ? value : quoted(value)) + "@" + entry.term();
    }

    /**
     * Quotes text: in single quotes if it contains a double quote but no single quote, and otherwise in double quotes.
     */
    private static String quoted(String text) {
        char quote = text.indexOf('"') >= 0 && text.indexOf('\'') < 0 ? '\'' : '"';
        return quote + PrintableText.of(text) + quote;
    }
}
