package dev.checkedraft.host.table;

import dev.checkedraft.host.service.Table;
import java.nio.charset.StandardCharsets;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Validates the text of commands, rows and replies, which must survive storage and transmission unchanged. */
public final class Texts {
    private Texts() {}

    /** Why a text cannot be stored: it is too long, or has an unpaired surrogate. Null if it can be stored. */
    public static @Nullable String problem(String text) {
        if (text.length() > Table.MAX_LENGTH) {
            return StoredTexts.tooLong(text.length());
        }
        // A copy is faster to scan: the JIT compiler optimizes a loop over charAt poorly if only a few of the
        // process's strings are beyond Latin-1.
        char[] chars = text.toCharArray();
        for (int k = 0; k < chars.length; k++) {
            if (Character.isSurrogate(chars[k])) {
                if (Character.isBmpCodePoint(Character.codePointAt(chars, k))) {
                    // UTF-8 encoding would replace it, so the disk and the other nodes would have a different text.
                    return StoredTexts.loneSurrogate(k);
                }
                k++;
            }
        }
        return null;
    }

    /** An exception's message, made storable: truncated to the maximum length, with unpaired surrogates replaced. */
    public static String message(@Nullable String message) {
        String text = String.valueOf(message);
        byte[] bytes =
                text.substring(0, Math.min(text.length(), Table.MAX_LENGTH)).getBytes(StandardCharsets.UTF_8);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
