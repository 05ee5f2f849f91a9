package dev.checkedraft.drive.port;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The values that clients propose. Schedules encode them as single words: {@code v7} stands for itself, {@code
 * v7+quotes} for v7 followed by characters that a port may fail to preserve, and {@code v7+number} for text that a port
 * may take for a number and store in another form.
 */
public final class TestValues {
    private static final Map<String, String> ODD = new LinkedHashMap<>();

    static {
        ODD.put("unicode", " \u00e9 \u03bb \u65e5\u672c \ud834\udd1e \ud83d\ude00");
        ODD.put("quotes", " \" ' ` \\ \\\" \\n ${x} %s </x>");
        ODD.put("lines", "\n second\r\n\tthird\n");
        ODD.put("controls", "\u0000\u0001\u001b\u007f\u0085\u2028\ufeff");
        ODD.put("blanks", "  \u00a0 ");
        ODD.put("long", "xxxxxxxx\u65e5".repeat(9_000));
    }

    /** Values that stand alone, since any other character in them would hide the bug. */
    private static final Map<String, String> ALONE = new LinkedHashMap<>();

    static {
        ALONE.put("number", "007");
        ALONE.put("exponent", "1e3");
        ALONE.put("null", "null");
        ALONE.put("true", "true");
        ALONE.put("json", "{\"b\":1.0, \"a\":[null]}");
        ALONE.put("blank", " ");
        ALONE.put("newline", "\n");
        // The last letter and its accent look the same as a single character.
        ALONE.put("accents", " \tcafe\u0301");
    }

    /** The kinds of unusual values that may occur often. */
    public static final List<String> OFTEN = often();

    private TestValues() {}

    private static List<String> often() {
        List<String> kinds = new ArrayList<>(ODD.keySet());
        kinds.remove("long");
        kinds.addAll(ALONE.keySet());
        return List.copyOf(kinds);
    }

    /** The value for a word of a schedule. */
    static String text(String word) {
        int plus = word.indexOf('+');
        String kind = word.substring(plus + 1);
        if (plus < 0) {
            return word;
        } else if (ALONE.containsKey(kind)) {
            return ALONE.getOrDefault(kind, word);
        }
        return ODD.containsKey(kind) ? word.substring(0, plus) + ODD.get(kind) : word;
    }
}
