package dev.checkedraft.text;

import java.text.Normalizer;

/**
 * Escapes untrusted text for terminals, reports and pages. Invisible characters and those that change the text direction are
 * written as Java escapes, such as {@code \}{@code u202e}. Combining accents are escaped too if the text is not in Unicode normal
 * form C, because two different texts would otherwise look the same.
 */
public final class PrintableText {
    private PrintableText() {}

    /** Escapes a text, including line ends and tabs. */
    public static String of(String text) {
        return escaped(text, "");
    }

    /** Escapes a text, except for line ends and tabs. */
    public static String lines(String text) {
        return escaped(text, "\n\t");
    }

    private static String escaped(String text, String allowed) {
        int first = 0;
        while (first < text.length() && text.charAt(first) >= ' ' && text.charAt(first) <= '~') {
            first++;
        }
        if (first == text.length()) {
            return text;
        }
        boolean isComposed = Normalizer.isNormalized(text, Normalizer.Form.NFC);
        StringBuilder escaped = new StringBuilder(text.length() + 16).append(text, 0, first);
        for (int k = first; k < text.length(); k += Character.charCount(text.codePointAt(k))) {
            int c = text.codePointAt(k);
            boolean isHiddenAccent = !isComposed && Character.getType(c) == Character.NON_SPACING_MARK;
            if ((isVisible(c) && !isHiddenAccent) || allowed.indexOf(c) >= 0) {
                escaped.appendCodePoint(c);
            } else {
                for (char unit : Character.toChars(c)) {
                    escaped.append(String.format("\\u%04x", (int) unit));
                }
            }
        }
        return escaped.toString();
    }

    private static boolean isVisible(int c) {
        return switch (Character.getType(c)) {
            case Character.CONTROL,
                    Character.FORMAT,
                    Character.LINE_SEPARATOR,
                    Character.PARAGRAPH_SEPARATOR,
                    Character.SURROGATE,
                    Character.PRIVATE_USE,
                    Character.UNASSIGNED -> false;
            case Character.SPACE_SEPARATOR -> c == ' ';
            // Variation selectors and Hangul fillers.
            default -> !(c >= 0xFE00 && c <= 0xFE0F) && c < 0xE0000 && c != 0x115F && c != 0x1160 && c != 0x3164;
        };
    }

    /**
     * A part of a text, with dots in place of what is omitted. Never splits a character.
     *
     * @param from the start index; {@code to} is the end index, exclusive. Both may lie outside the text
     */
    public static String part(String text, int from, int to) {
        int begin = Math.max(0, from);
        int end = Math.min(text.length(), to);
        if (begin > 0 && begin < text.length() && Character.isLowSurrogate(text.charAt(begin))) {
            begin--;
        }
        if (end > begin && end < text.length() && Character.isLowSurrogate(text.charAt(end))) {
            end++;
        }
        return (begin > 0 ? "..." : "") + text.substring(begin, end) + (end < text.length() ? "..." : "");
    }
}
