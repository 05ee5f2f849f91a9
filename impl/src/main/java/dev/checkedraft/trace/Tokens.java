package dev.checkedraft.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HexFormat;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The tokens of a line of JSON. They come from Jackson, which can say what is wrong with a line, or else straight from its
 * bytes, which is twice as fast. Then anything invalid or rare, such as a negative number, throws an exception that says
 * nothing more.
 */
final class Tokens {
    /** The maximum length of a key or a number, in characters. */
    static final int MAX_LENGTH = 100;

    private static final long BEYOND_INT = Integer.MAX_VALUE + 1L;

    private final @Nullable JsonParser jackson;
    private final byte[] bytes;
    private final int end;
    private int at;

    /** Null before the first token, and after the last. */
    @Nullable
    JsonToken current;

    /** Where the current value begins, and whether it is a string or key whose end has not been looked for. */
    private int from;

    private boolean isOpen;
    private long number;

    /** A bit for each container around the position, the innermost one lowest: 1 for an object. */
    private int containers;

    Tokens(JsonParser jackson) {
        this.jackson = jackson;
        bytes = new byte[0];
        end = 0;
    }

    /** Reads one value, which is nested less than 32 deep, from a range. */
    Tokens(byte[] bytes, int start, int length) {
        jackson = null;
        this.bytes = bytes;
        at = start;
        end = start + length;
    }

    private static IOException rare() {
        return new IOException("left to Jackson");
    }

    /** Advances to the next token. */
    @Nullable
    JsonToken next() throws IOException {
        if (jackson != null) {
            current = jackson.nextToken();
            return current;
        } else if (isOpen) {
            closeString();
        }
        JsonToken last = current;
        int next = read();
        boolean isKey = (containers & 1) == 1 && last != JsonToken.FIELD_NAME;
        if (last != null && last != JsonToken.FIELD_NAME && next == (isKey ? '}' : ']')) {
            containers >>>= 1;
            current = isKey ? JsonToken.END_OBJECT : JsonToken.END_ARRAY;
            return current;
        } else if (last != null && last != JsonToken.START_OBJECT && last != JsonToken.START_ARRAY) {
            next = next == (last == JsonToken.FIELD_NAME ? ':' : ',') ? read() : 0;
        }
        if (next == '"') {
            from = at;
            isOpen = true;
            current = isKey ? JsonToken.FIELD_NAME : JsonToken.VALUE_STRING;
        } else {
            current = otherValue(isKey ? 0 : next);
        }
        return current;
    }

    /**
     * Within an object, advances past the next key to its value, and returns the position of the key among some names. For
     * anything but such a key after at most one space, and directly before its colon, returns -1, and does not advance.
     */
    int toValueOf(Names names, int likely) throws IOException {
        byte[] line = bytes;
        int next = at;
        if (isOpen || next + 2 >= end || (current != JsonToken.START_OBJECT && line[next++] != ',')) {
            return -1;
        }
        next += line[next] == ' ' ? 1 : 0;
        int position = line[next++] == '"' ? names.find(line, next, end - 1, likely) : -1;
        if (position < 0 || line[next += names.length(position)] != ':') {
            return -1;
        }
        at = next + 1;
        int first = read();
        from = at;
        isOpen = first == '"';
        current = isOpen ? JsonToken.VALUE_STRING : otherValue(first);
        return position;
    }

    /** The next byte that is no space; 0 at the end. */
    private int read() {
        while (at < end) {
            byte next = bytes[at++];
            if (next != ' ' && next != '\t') {
                return next;
            }
        }
        return 0;
    }

    private JsonToken otherValue(int first) throws IOException {
        from = at - 1;
        if (first >= '0' && first <= '9') {
            at--;
            boolean hasLeadingZero = digits() > 1 && first == '0';
            boolean hasFraction = at < end && bytes[at] == '.';
            at += hasFraction ? 1 : 0;
            if (hasLeadingZero || (hasFraction && digits() == 0) || at - from > MAX_LENGTH) {
                throw rare();
            }
            return hasFraction ? JsonToken.VALUE_NUMBER_FLOAT : JsonToken.VALUE_NUMBER_INT;
        } else if (first == '{' || first == '[') {
            containers = (containers << 1) | (first == '{' ? 1 : 0);
            return first == '{' ? JsonToken.START_OBJECT : JsonToken.START_ARRAY;
        }
        JsonToken literal =
                first == 't' ? JsonToken.VALUE_TRUE : first == 'f' ? JsonToken.VALUE_FALSE : JsonToken.VALUE_NULL;
        byte[] word = literal.asByteArray();
        for (int k = 1; k < word.length; k++) {
            if (first != word[0] || at == end || bytes[at++] != word[k]) {
                throw rare();
            }
        }
        return literal;
    }

    /** Reads digits into {@link #number}, and counts them. */
    private int digits() {
        int start = at;
        int next = start;
        long value = 0;
        for (int digit; next < end && (digit = bytes[next] - '0') >= 0 && digit <= 9; next++) {
            value = value < BEYOND_INT ? 10 * value + digit : value;
        }
        number = value;
        at = next;
        return next - start;
    }

    /** Goes past the end of the current string or key, and returns its text. */
    private String closeString() throws IOException {
        int next = from;
        boolean isPlain = true;
        for (byte its; next < end && (its = bytes[next]) != '"'; next += its == '\\' ? 2 : 1) {
            isPlain &= its >= ' ' && its != '\\'; // the bytes of other characters than ASCII are negative
        }
        if (next >= end || (current == JsonToken.FIELD_NAME && (!isPlain || next - from > MAX_LENGTH))) {
            throw rare();
        }
        at = next + 1;
        isOpen = false;
        String text = new String(bytes, from, next - from, UTF_8);
        return isPlain ? text : unescaped(text);
    }

    private static String unescaped(String text) throws IOException {
        StringBuilder plain = new StringBuilder(text.length());
        for (int k = 0; k < text.length(); ) {
            char next = text.charAt(k++);
            int escape = next == '\\' ? "u\"\\/bfnrt".indexOf(text.charAt(k++)) : 0;
            if (next < ' ' || next == 0xFFFD || escape < 0) { // that character replaces invalid UTF-8
                throw rare();
            } else if (next != '\\' || escape > 0) {
                plain.append(escape > 0 ? "u\"\\/\b\f\n\r\t".charAt(escape) : next);
                continue;
            }
            try {
                plain.append((char) HexFormat.fromHexDigits(text, k, k + 4));
                k += 4;
            } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
                throw rare();
            }
        }
        return plain.toString();
    }

    /** The text of the current key or scalar. */
    String text() throws IOException {
        if (jackson != null) {
            return jackson.getText();
        }
        boolean isString = current == JsonToken.VALUE_STRING || current == JsonToken.FIELD_NAME;
        return isString ? closeString() : new String(bytes, from, at - from, UTF_8);
    }

    /** The position of the current string among some names; -1 if it is none of them. */
    int indexIn(Names names) throws IOException {
        int position = jackson == null ? names.find(bytes, from, end, 0) : -1;
        if (position < 0) {
            return names.all.indexOf(text());
        }
        at = from + names.length(position);
        isOpen = false;
        return position;
    }

    /** The current number if it is an integer; one beyond the range of an int stays beyond it. */
    long integer() throws IOException {
        return jackson == null ? number : (long) jackson.getValueAsDouble();
    }

    /** Whether the current number is NaN or infinite. */
    boolean isNaN() throws IOException {
        return jackson != null && jackson.isNaN();
    }

    /** Where the current token begins in its line, if it is from Jackson. */
    int offset() {
        return jackson == null ? 0 : (int) jackson.currentTokenLocation().getByteOffset();
    }

    /** Whether the bytes have nothing after the current token, which is not from Jackson. */
    boolean isAtEnd() {
        return at == end;
    }
}
