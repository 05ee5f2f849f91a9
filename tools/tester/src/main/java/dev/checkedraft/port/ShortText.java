package dev.checkedraft.port;

import dev.checkedraft.text.PrintableText;
import java.util.regex.Pattern;

/** Shortens text from an implementation under test, so that it fits on one line of a report. */
public final class ShortText {
    private static final Pattern CONTROL = Pattern.compile("\\p{Cc}");

    private ShortText() {}

    /** Truncates text to 80 characters, and replaces control characters. */
    public static String of(String text) {
        return of(text, 80);
    }

    /** Truncates text to the given length, and replaces control characters. */
    public static String of(String text, int max) {
        String printable = CONTROL.matcher(text).replaceAll(" ");
        return printable.length() <= max ? printable : PrintableText.part(printable, 0, max - 3);
    }
}
