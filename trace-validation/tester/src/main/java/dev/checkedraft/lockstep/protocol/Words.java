package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.text.TextInput;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Writes and reads the values in a line. Each method that reads throws a {@link BadLineException} for other text. */
public final class Words {
    /** Stands for no bytes, and for the empty name. */
    public static final String EMPTY = "%";

    /** Stands for the empty list, and for no name at all. */
    public static final String NONE = "~";

    private static final HexFormat HEX = HexFormat.of();

    private Words() {}

    /** Reads a number from 0 to 2^64 - 1. */
    public static long number(String word) {
        try {
            return Long.parseUnsignedLong(word);
        } catch (NumberFormatException e) {
            throw new BadLineException("a number", word);
        }
    }

    public static String hex(byte[] bytes) {
        return bytes.length == 0 ? EMPTY : HEX.formatHex(bytes);
    }

    public static byte[] bytes(String word) {
        try {
            return word.equals(EMPTY) ? new byte[0] : HEX.parseHex(word);
        } catch (IllegalArgumentException e) {
            throw new BadLineException("bytes in hex", word);
        }
    }

    public static String ofName(@Nullable String name) {
        return name == null ? NONE : escaped(name.getBytes(StandardCharsets.UTF_8));
    }

    static String escaped(byte[] bytes) {
        StringBuilder word = new StringBuilder();
        for (byte next : bytes) {
            if (isPlain(next)) {
                word.append((char) next);
            } else {
                word.append('%').append(HEX.toHexDigits(next));
            }
        }
        return bytes.length == 0 ? EMPTY : word.toString();
    }

    private static boolean isPlain(int character) {
        return character > 0
                && character < 128
                && (Character.isLetterOrDigit(character) || "-_.".indexOf(character) >= 0);
    }

    public static String name(String word) {
        byte[] bytes = unescaped(word);
        if (!TextInput.isUtf8(bytes, 0, bytes.length)) {
            throw new BadLineException("a name in UTF-8", word);
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] unescaped(String word) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int next = word.equals(EMPTY) ? 1 : 0;
        while (next < word.length()) {
            if (isPlain(word.charAt(next))) {
                bytes.write(word.charAt(next));
                next++;
            } else if (word.charAt(next) == '%' && next + 3 <= word.length()) {
                bytes.writeBytes(bytes(word.substring(next + 1, next + 3)));
                next += 3;
            } else {
                throw new BadLineException("a name whose special bytes are escaped", word);
            }
        }
        return bytes.toByteArray();
    }

    public static String list(Collection<String> words) {
        return words.isEmpty() ? NONE : String.join(",", words);
    }

    public static <T> String list(Collection<T> values, Function<T, String> word) {
        StringJoiner list = new StringJoiner(",").setEmptyValue(NONE);
        for (T value : values) {
            list.add(word.apply(value));
        }
        return list.toString();
    }

    public static List<String> items(String list) {
        return list.equals(NONE) ? List.of() : List.of(list.split(",", -1));
    }

    public static List<String> names(String list) {
        return items(list).stream().map(Words::name).toList();
    }

    /** Splits a value such as {@code 7:2a} into so many parts. */
    public static List<String> parts(String word, int count) {
        List<String> parts = List.of(word.split(":", -1));
        if (parts.size() != count) {
            throw new BadLineException(count + " values with colons between them", word);
        }
        return parts;
    }
}
