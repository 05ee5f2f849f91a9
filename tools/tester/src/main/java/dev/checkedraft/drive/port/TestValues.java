package dev.checkedraft.drive.port;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Edge-case values for proposals, which schedules encode as single tokens. {@code v7} is literal, {@code v7+quotes}
 * appends characters that a port may fail to preserve, and {@code v7+number} is text that a port may mistake for a
 * number.
 */
public final class TestValues {
    private static final Map<String, String> SUFFIXES = new LinkedHashMap<>();

    static {
        SUFFIXES.put("unicode", " \u00e9 \u03bb \u65e5\u672c \ud834\udd1e \ud83d\ude00");
        SUFFIXES.put("quotes", " \" ' ` \\ \\\" \\n ${x} %s </x>");
        SUFFIXES.put("lines", "\n second\r\n\tthird\n");
        SUFFIXES.put("controls", "\u0000\u0001\u001b\u007f\u0085\u2028\ufeff");
        SUFFIXES.put("blanks", "  \u00a0 ");
        SUFFIXES.put("long", "xxxxxxxx\u65e5".repeat(9_000));
    }

    /** Values that replace the whole token instead of being appended, since a prefix would hide the bug. */
    private static final Map<String, String> STANDALONE = new LinkedHashMap<>();

    static {
        STANDALONE.put("number", "007");
        STANDALONE.put("exponent", "1e3");
        STANDALONE.put("null", "null");
        STANDALONE.put("true", "true");
        STANDALONE.put("json", "{\"b\":1.0, \"a\":[null]}");
        STANDALONE.put("blank", " ");
        STANDALONE.put("newline", "\n");
        // A combining accent, which Unicode normalization would change.
        STANDALONE.put("accents", " \tcafe\u0301");
    }

    /** The kinds of edge-case values that are cheap enough to use often. */
    public static final List<String> FREQUENT_KINDS = frequentKinds();

    private TestValues() {}

    private static List<String> frequentKinds() {
        List<String> kinds = new ArrayList<>(SUFFIXES.keySet());
        kinds.remove("long");
        kinds.addAll(STANDALONE.keySet());
        return List.copyOf(kinds);
    }

    /** Expands a schedule's token to its value. */
    static String expand(String token) {
        int plus = token.indexOf('+');
        String kind = token.substring(plus + 1);
        if (plus < 0) {
            return token;
        }
        String suffix = SUFFIXES.get(kind);
        return suffix == null ? STANDALONE.getOrDefault(kind, token) : token.substring(0, plus) + suffix;
    }
}
