package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.text.TextInput;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Writes and reads the values in a line. Each method that reads throws a {@link BadLineException} for other text. */
public final class Words {
    /** Stands for no bytes, and for the empty name. */
    public static final String EMPTY = "%";

    /** Stands for the empty list, and for no name at all. */
    public static final String NONE = "~";

    private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.ISO_8859_1);

    /** By character; -1 for one that is no hex digit. */
    private static final int[] DIGIT_VALUES =
            IntStream.range(0, 256).map(c -> Character.digit(c, 16)).toArray();

    private Words() {}

    /** Reads a number from 0 to 2^64 - 1. */
    public static long number(String word) {
        try {
            return Long.parseUnsignedLong(word);
        } catch (NumberFormatException e) {
            throw new BadLineException("a number", word);
        }
    }

    // HexFormat's methods for whole arrays are several times slower, and most of a lockstep run is hex.
    public static String hex(byte[] bytes) {
        byte[] digits = new byte[2 * bytes.length];
        for (int k = 0; k < bytes.length; k++) {
            digits[2 * k] = DIGITS[(bytes[k] >> 4) & 0xf];
            digits[2 * k + 1] = DIGITS[bytes[k] & 0xf];
        }
        return bytes.length == 0 ? EMPTY : new String(digits, StandardCharsets.ISO_8859_1);
    }

    public static byte[] bytes(String word) {
        byte[] digits = word.getBytes(StandardCharsets.ISO_8859_1);
        byte[] bytes = new byte[digits.length / 2];
        boolean isValid = digits.length % 2 == 0 || word.equals(EMPTY);
        for (int k = 0; k < bytes.length; k++) {
            int value = (DIGIT_VALUES[digits[2 * k] & 0xff] << 4) | DIGIT_VALUES[digits[2 * k + 1] & 0xff];
            isValid &= value >= 0;
            bytes[k] = (byte) value;
        }
        if (!isValid) {
            throw new BadLineException("bytes in hex", word);
        }
        return bytes;
    }

    public static String ofName(@Nullable String name) {
        return name == null ? NONE : escaped(name.getBytes(StandardCharsets.UTF_8));
    }

    static String escaped(byte[] bytes) {
        byte[] word = new byte[3 * bytes.length];
        int length = 0;
        for (byte next : bytes) {
            if (isPlain(next)) {
                word[length++] = next;
            } else {
                word[length++] = '%';
                word[length++] = DIGITS[(next >> 4) & 0xf];
                word[length++] = DIGITS[next & 0xf];
            }
        }
        return length == 0 ? EMPTY : new String(word, 0, length, StandardCharsets.ISO_8859_1);
    }

    private static boolean isPlain(int c) {
        return ('a' <= c && c <= 'z')
                || ('A' <= c && c <= 'Z')
                || ('0' <= c && c <= '9')
                || c == '-'
                || c == '_'
                || c == '.';
    }

    public static String name(String word) {
        byte[] bytes = unescaped(word);
        if (!TextInput.isUtf8(bytes, 0, bytes.length)) {
            throw new BadLineException("a name in UTF-8", word);
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] unescaped(String word) {
        byte[] bytes = new byte[word.length()];
        int length = 0;
        int next = word.equals(EMPTY) ? 1 : 0;
        while (next < word.length()) {
            char character = word.charAt(next);
            if (isPlain(character)) {
                bytes[length++] = (byte) character;
                next++;
            } else if (character == '%' && next + 3 <= word.length()) {
                bytes[length++] = bytes(word.substring(next + 1, next + 3))[0];
                next += 3;
            } else {
                throw new BadLineException("a name whose special bytes are escaped", word);
            }
        }
        return Arrays.copyOf(bytes, length);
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
            throw new BadLineException(count + " colon-separated values", word);
        }
        return parts;
    }
}
