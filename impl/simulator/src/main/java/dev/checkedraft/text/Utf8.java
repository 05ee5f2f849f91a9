package dev.checkedraft.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Checks that bytes are UTF-8 text, and says in an error message what they are instead. */
public final class Utf8 {
    public static final String OTHER_ENCODING =
            "expected UTF-8, found another encoding (iconv -f ENCODING -t UTF-8 rewrites it)";

    /** The number of bytes at the start of a file that show its format. */
    private static final int SAMPLE = 64;

    /** Compressed formats other than gzip, by their first bytes. */
    private static final Map<String, String> COMPRESSED = Map.of(
            "(\u00b5/\u00fd", "a zstd file: unpack it with zstd -dc",
            "\u00fd7zX", "an xz file: unpack it with xz -dc",
            "BZh", "a bzip2 file: unpack it with bzip2 -dc",
            "PK\3\4", "a zip file: unpack it with unzip -p");

    /** ASCII characters in UTF-16 or UTF-32. */
    private static final Pattern WIDE = Pattern.compile("([^\0]\0){2}[^\0]|([^\0]\0{3}){2}");

    private Utf8() {}

    public static boolean isValid(byte[] bytes, int from, int length) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, from, length));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    /** Describes a file that starts with these bytes, with a remedy; null if the file may be UTF-8 text. */
    static @Nullable String describeOtherFormat(byte[] bytes) {
        String start = new String(bytes, 0, Math.min(bytes.length, SAMPLE), StandardCharsets.ISO_8859_1);
        for (Map.Entry<String, String> format : COMPRESSED.entrySet()) {
            if (start.startsWith(format.getKey())) {
                return format.getValue();
            }
        }
        return WIDE.matcher(start).find()
                ? "UTF-16 or UTF-32 without a byte order mark (iconv -f ENCODING -t UTF-8 rewrites it)"
                : null;
    }
}
