package dev.checkedraft.spec.proof.code;

import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Java without its comments and its layout. The text must compile. */
final class Tokens {
    /** An escape is replaced before anything else, so it may end a comment. It follows an even number of backslashes. */
    private static final Pattern ESCAPE = Pattern.compile("\\\\\\\\|\\\\u+(\\p{XDigit}{4})");

    private static final String COMMENT = "//[^\\r\\n]*|/\\*.*?\\*/";
    private static final String LITERAL =
            "\"\"\"(?:[^\"\\\\]++|\\\\.|\"(?!\"\"))*+\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|'(?:[^'\\\\]++|\\\\.)*+'";

    /** The operators whose parts could also stand beside each other. */
    private static final String OPERATOR = "\\+\\+|--";

    private static final Pattern TOKEN = Pattern.compile(
            "(" + COMMENT + ")|" + LITERAL + "|\\p{javaJavaIdentifierPart}+|" + OPERATOR + "|\\S", Pattern.DOTALL);

    private Tokens() {}

    /** The tokens, with one space between them. */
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
