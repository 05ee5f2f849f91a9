package dev.checkedraft.host.table;

import dev.checkedraft.host.service.Table;
import java.nio.charset.StandardCharsets;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks the text that gets into logs, tables and messages. */
public final class Texts {
    private Texts() {}

    /** Says why a text cannot be kept; null if it can. */
    public static @Nullable String problem(String text) {
        if (text.length() > Table.MAX_LENGTH) {
            return StoredTexts.tooLong(text.length());
        }
        for (int k = 0; k < text.length(); k++) {
            if (Character.isSurrogate(text.charAt(k))) {
                if (Character.isBmpCodePoint(text.codePointAt(k))) {
                    // On disk and in other nodes, it would be another character.
                    return StoredTexts.loneSurrogate(k);
                }
                k++;
            }
        }
        return null;
    }

    /** The message of an exception, made fit to be kept. */
    public static String message(@Nullable String message) {
        String text = String.valueOf(message);
        byte[] bytes =
                text.substring(0, Math.min(text.length(), Table.MAX_LENGTH)).getBytes(StandardCharsets.UTF_8);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
