package dev.checkedraft.spec.invariant;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A user's text, without the lines that make it a module. It has nothing that the parser would accept and no check would
 * look at, such as a theorem.
 *
 * @param body has its words in the same lines and columns as the text
 * @param hasNames whether it begins with a definition, and not with a formula
 */
record FormulaText(String body, boolean hasNames) {
    /** With this, and a line of = at its end, a file opens in an editor. */
    private static final Pattern HEAD =
            Pattern.compile("\\s*+(-{4,}\\s*MODULE\\s+\\w+\\s*-{4,})?\\s*+(EXTENDS\\b(\\s*\\w+\\s*,){0,50}\\s*\\w+)?");

    private static final Pattern END = Pattern.compile("={4}[=\\s]*");
    private static final Pattern DEFINITIONS =
            Pattern.compile("[\\s-]*+(RECURSIVE\\b|\\w+\\s*(\\([^()]*\\)|\\[[^\\]]*])?\\s*==)");

    private static final Pattern STATEMENT = Pattern.compile("\\b(THEOREM|LEMMA|PROPOSITION|COROLLARY|AXIOM|ASSUME"
            + "|ASSUMPTION|USE|HIDE|VARIABLES?|CONSTANTS?|INSTANCE|LOCAL|MODULE)\\b");

    /**
     * Reads a text.
     *
     * @throws IllegalArgumentException if a part of it would be ignored; the message has its place
     */
    static FormulaText of(String given, String source) {
        String text = given.replace("\r\n", "\n").replace('\r', '\n').replace("\uFEFF", "");
        String code = code(text);
        Matcher head = HEAD.matcher(code);
        int from = head.lookingAt() ? head.end() : 0;
        int to = code.length();
        Matcher end = END.matcher(code);
        if (end.find()) {
            if (end.end() < code.length()) {
                throw new IllegalArgumentException(place(source, code, end.end())
                        + ": this is after the ==== that ends the module: move it up, or make it a comment");
            }
            to = end.start();
        }
        Matcher statement = STATEMENT.matcher(code).region(from, to);
        if (statement.find()) {
            throw new IllegalArgumentException(place(source, code, statement.start()) + ": " + statement.group()
                    + " is not supported: write only definitions, such as Name == formula, over the variables and"
                    + " constants of the spec");
        }
        String rest = code.substring(from, to);
        return new FormulaText(
                code.substring(0, from).replaceAll("\\S", " ") + text.substring(from, to),
                rest.isBlank() || DEFINITIONS.matcher(rest).lookingAt());
    }

    private static String place(String source, String text, int index) {
        return source + ":" + text.substring(0, index + 1).lines().count();
    }

    /** The text with spaces for its comments, which may be nested, and for what is in its strings. */
    private static String code(String text) {
        StringBuilder code = new StringBuilder(text);
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) == '"') {
                int end = endOfString(text, at + 1);
                blank(code, at + 1, end);
                at = end + 1;
            } else if (text.startsWith("(*", at) || text.startsWith("\\*", at)) {
                int end = endOfComment(text, at);
                blank(code, at, end);
                at = end;
            } else {
                at++;
            }
        }
        return code.toString();
    }

    private static int endOfString(String text, int from) {
        int at = from;
        while (at < text.length() && text.charAt(at) != '"' && text.charAt(at) != '\n') {
            at += text.charAt(at) == '\\' ? 2 : 1;
        }
        return Math.min(at, text.length());
    }

    private static int endOfComment(String text, int from) {
        if (text.charAt(from) == '\\') {
            int end = text.indexOf('\n', from);
            return end < 0 ? text.length() : end;
        }
        int at = from + 2;
        int depth = 1;
        while (depth > 0 && at < text.length()) {
            int change = text.startsWith("(*", at) ? 1 : text.startsWith("*)", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        }
        return at;
    }

    private static void blank(StringBuilder text, int from, int to) {
        for (int at = from; at < to; at++) {
            if (text.charAt(at) != '\n') {
                text.setCharAt(at, ' ');
            }
        }
    }
}
