package dev.checkedraft.spec.proof.code;

import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalizes Java source by removing comments and layout, mainly for checksums. The source must compile. */
final class Tokens {
    /**
     * Matches a Unicode escape, or a doubled backslash, whose second half cannot start an escape. Java replaces escapes
     * before it tokenizes, so an escape can end a comment.
     */
    private static final Pattern ESCAPE = Pattern.compile("\\\\\\\\|\\\\u+(\\p{XDigit}{4})");

    private static final String COMMENT = "//[^\\r\\n]*|/\\*.*?\\*/";
    private static final String LITERAL =
            "\"\"\"(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'";

    /** The operators that must stay single tokens, because {@code + +} and {@code - -} are also valid Java. */
    private static final String OPERATOR = "\\+\\+|--";

    private static final Pattern TOKEN = Pattern.compile(
            "(" + COMMENT + ")|" + LITERAL + "|\\p{javaJavaIdentifierPart}+|" + OPERATOR + "|\\S", Pattern.DOTALL);

    private Tokens() {}

    /** The tokens of this Java source, separated by single spaces. */
    static String of(String java) {
        String plain = ESCAPE.matcher(java).replaceAll(escape -> {
            String digits = escape.group(1);
            return Matcher.quoteReplacement(
                    digits == null ? escape.group() : String.valueOf((char) Integer.parseInt(digits, 16)));
        });
        StringJoiner tokens = new StringJoiner(" ");
        TOKEN.matcher(plain)
                .results()
                .filter(token -> token.group(1) == null)
                .forEach(token -> tokens.add(token.group().replace("\r\n", "\n")));
        return tokens.toString();
    }
}
