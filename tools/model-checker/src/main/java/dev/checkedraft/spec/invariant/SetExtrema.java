package dev.checkedraft.spec.invariant;

import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lets a formula use or define Min and Max of a set, as the original Raft spec does. TLA+ has no overloading, and
 * Raft.tla's operators take two numbers, so uses with one argument are renamed to MIN and MAX. The names keep their length,
 * so columns do not shift.
 */
final class SetExtrema {
    /** The default definitions of MIN and MAX, for a text that uses them without defining them. */
    static final Map<String, String> DEFINITIONS = Map.of(
            "MIN", "MIN(s_) == CHOOSE x_ \\in s_ : \\A y_ \\in s_ : x_ <= y_",
            "MAX", "MAX(s_) == CHOOSE x_ \\in s_ : \\A y_ \\in s_ : x_ >= y_");

    private static final String STRING_OR_COMMENT = "\"(?:\\\\.|[^\"\\\\\\n])*+\"|\\\\\\*[^\\n]*|\\(\\*(?s:.*?)\\*\\)";
    private static final Pattern CALL = Pattern.compile(STRING_OR_COMMENT + "|(?<![\\w!])(Min|Max)(?=\\s*\\()");
    private static final Pattern PUNCTUATION = Pattern.compile(STRING_OR_COMMENT + "|<<|>>|[()\\[\\]{},]");

    private SetExtrema() {}

    /** Renames each Min and Max that has one argument, unless the text uses the new name itself. */
    static String renamed(String text) {
        return CALL.matcher(text).replaceAll(call -> {
            String name = call.group().toUpperCase(Locale.ROOT);
            boolean isRenamed = call.group(1) != null
                    && hasOneArgument(text, call.end())
                    && !Pattern.compile("\\b" + name + "\\b").matcher(text).find();
            return isRenamed ? name : "$0";
        });
    }

    private static boolean hasOneArgument(String text, int from) {
        Matcher token = PUNCTUATION.matcher(text).region(from, text.length());
        int depth = 0;
        while (token.find()) {
            depth += switch (token.group()) {
                case "(", "[", "{", "<<" -> 1;
                case ")", "]", "}", ">>" -> -1;
                default -> 0;
            };
            if (depth == 0 || (depth == 1 && token.group().equals(","))) {
                return depth == 0;
            }
        }
        return false;
    }
}
