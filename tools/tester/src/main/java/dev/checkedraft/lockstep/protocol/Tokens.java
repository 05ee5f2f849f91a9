package dev.checkedraft.lockstep.protocol;

import dev.checkedraft.text.Utf8;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Encodes and decodes the lockstep protocol's values. Decoding invalid text throws a {@link BadLineException}. */
public final class Tokens {
    /** The token for an empty byte array or name. */
    public static final String EMPTY = "%";

    /** The token for an empty list or a null name. */
    public static final String NONE = "~";

    private static final byte[] DIGITS = "0123456789abcdef".getBytes(StandardCharsets.ISO_8859_1);

    /** The value of each character as a hex digit; -1 if it is not one. */
    private static final int[] DIGIT_VALUES =
            IntStream.range(0, 256).map(c -> Character.digit(c, 16)).toArray();

    private Tokens() {}

    /** Reads a number from 0 to 2^64 - 1. */
    public static long number(String token) {
        try {
            return Long.parseUnsignedLong(token);
        } catch (NumberFormatException e) {
            throw new BadLineException("a number", token);
        }
    }

    // HexFormat's array methods are several times slower, and hex conversion dominates a lockstep run.
    public static String hex(byte[] bytes) {
        byte[] digits = new byte[2 * bytes.length];
        for (int k = 0; k < bytes.length; k++) {
            digits[2 * k] = DIGITS[(bytes[k] >> 4) & 0xf];
            digits[2 * k + 1] = DIGITS[bytes[k] & 0xf];
        }
        return bytes.length == 0 ? EMPTY : new String(digits, StandardCharsets.ISO_8859_1);
    }

    public static byte[] bytes(String token) {
        byte[] digits = token.getBytes(StandardCharsets.ISO_8859_1);
        byte[] bytes = new byte[digits.length / 2];
        boolean isValid = digits.length % 2 == 0 || token.equals(EMPTY);
        for (int k = 0; k < bytes.length; k++) {
            int value = (DIGIT_VALUES[digits[2 * k] & 0xff] << 4) | DIGIT_VALUES[digits[2 * k + 1] & 0xff];
            isValid &= value >= 0;
            bytes[k] = (byte) value;
        }
        if (!isValid) {
            throw new BadLineException("bytes in hex", token);
        }
        return bytes;
    }

    /** Percent-encodes a name, such as a server's or a snapshot's. The inverse is {@link #name}. */
    public static String ofName(@Nullable String name) {
        return name == null ? NONE : escaped(name.getBytes(StandardCharsets.UTF_8));
    }

    static String escaped(byte[] bytes) {
        byte[] token = new byte[3 * bytes.length];
        int length = 0;
        for (byte next : bytes) {
            if (isPlain(next)) {
                token[length++] = next;
            } else {
                token[length++] = '%';
                token[length++] = DIGITS[(next >> 4) & 0xf];
                token[length++] = DIGITS[next & 0xf];
            }
        }
        return length == 0 ? EMPTY : new String(token, 0, length, StandardCharsets.ISO_8859_1);
    }

    private static boolean isPlain(int c) {
        return ('a' <= c && c <= 'z')
                || ('A' <= c && c <= 'Z')
                || ('0' <= c && c <= '9')
                || c == '-'
                || c == '_'
                || c == '.';
    }

    public static String name(String token) {
        byte[] bytes = unescaped(token);
        if (!Utf8.isValid(bytes, 0, bytes.length)) {
            throw new BadLineException("a name in UTF-8", token);
        }
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static byte[] unescaped(String token) {
        byte[] bytes = new byte[token.length()];
        int length = 0;
        int next = token.equals(EMPTY) ? 1 : 0;
        while (next < token.length()) {
            char character = token.charAt(next);
            if (isPlain(character)) {
                bytes[length++] = (byte) character;
                next++;
            } else if (character == '%' && next + 3 <= token.length()) {
                bytes[length++] = bytes(token.substring(next + 1, next + 3))[0];
                next += 3;
            } else {
                throw new BadLineException("a name whose special bytes are escaped", token);
            }
        }
        return Arrays.copyOf(bytes, length);
    }

    public static String list(Collection<String> tokens) {
        return tokens.isEmpty() ? NONE : String.join(",", tokens);
    }

    public static <T> String list(Collection<T> values, Function<T, String> token) {
        StringJoiner list = new StringJoiner(",").setEmptyValue(NONE);
        for (T value : values) {
            list.add(token.apply(value));
        }
        return list.toString();
    }

    public static List<String> items(String list) {
        return list.equals(NONE) ? List.of() : List.of(list.split(",", -1));
    }

    public static List<String> names(String list) {
        return items(list).stream().map(Tokens::name).toList();
    }

    /** Splits a value such as {@code 7:2a} into exactly {@code count} parts. */
    public static List<String> parts(String token, int count) {
        List<String> parts = List.of(token.split(":", -1));
        if (parts.size() != count) {
            throw new BadLineException(count + " colon-separated values", token);
        }
        return parts;
    }
}
