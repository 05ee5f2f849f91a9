package dev.checkedraft.trace;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.List;

/** The strings that a value in a trace may be. Recognizes them without creating a string for each occurrence. */
final class Names {
    final List<String> all;
    private final char[][] chars;

    Names(List<String> all) {
        this.all = all;
        chars = all.stream().map(String::toCharArray).toArray(char[][]::new);
    }

    /** The index of the string at the parser's position; -1 if it is another string. */
    int indexOf(JsonParser in) throws IOException {
        char[] value = in.getTextCharacters();
        int from = in.getTextOffset();
        int length = in.getTextLength();
        for (int k = 0; k < chars.length; k++) {
            if (chars[k].length == length && matches(chars[k], value, from)) {
                return k;
            }
        }
        return -1;
    }

    /** Compares backwards, because names differ at the end more often than at the beginning. */
    private static boolean matches(char[] name, char[] value, int from) {
        for (int k = name.length - 1; k >= 0; k--) {
            if (name[k] != value[from + k]) {
                return false;
            }
        }
        return true;
    }
}
