package dev.checkedraft.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.checkedraft.core.Entry;
import dev.checkedraft.core.MessageKind.FieldType;
import dev.checkedraft.text.LineReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads the usual lines of a log of messages several times as fast as {@link MessageParser}: valid messages in ASCII,
 * without escapes or nulls, with their keys in any order. It leaves all other lines to that parser.
 */
final class MessageScanner {
    /** The result of a method that does not find what it expects. */
    private static final int NONE = -1;

    private static final Word[] KEYS = quoted(MessageLine.FIELDS);
    private static final FieldType[] KEY_TYPES =
            MessageLine.FIELDS.stream().map(FieldType::of).toArray(FieldType[]::new);
    private static final Word[] TYPES =
            quoted(MessageLine.KINDS.stream().map(TraceMessage::label).toList());
    private static final Word[] FLAGS = {new Word("false"), new Word("true")};
    private static final Word[] ENTRY_KEYS = quoted(List.of("term", "value"));
    private static final Word[] SIZE_KEYS = quoted(List.of("length", "lastTerm"));

    private final Word[] servers;
    private final int maxEntries;
    private final MessageLine fields;

    /** For each type, and each key before, the key that came next in the last such line. */
    private final int[][] nextKeys = new int[TYPES.length][KEYS.length + 1];

    private byte[] bytes = new byte[0];
    private int at;
    private int end;
    private int lastType;

    /** A text that is compared eight bytes at a time. */
    private static final class Word {
        final int length;
        private final long[] parts;
        private final long lastMask;

        Word(String text) {
            length = text.length();
            parts = new long[(length + Long.BYTES - 1) / Long.BYTES];
            byte[] padded = Arrays.copyOf(text.getBytes(ISO_8859_1), Long.BYTES * parts.length);
            Arrays.setAll(parts, k -> LineReader.eightBytes(padded, Long.BYTES * k));
            lastMask = -1L >>> (Byte.SIZE * (padded.length - length));
        }

        /** Also false at the very end of the buffer. */
        boolean isAt(byte[] line, int from, int to) {
            int last = parts.length - 1;
            if (from + length > to || from + length + Long.BYTES > line.length) {
                return false;
            }
            for (int k = 0; k < last; k++) {
                if (LineReader.eightBytes(line, from + Long.BYTES * k) != parts[k]) {
                    return false;
                }
            }
            return (LineReader.eightBytes(line, from + Long.BYTES * last) & lastMask) == parts[last];
        }
    }

    MessageScanner(List<String> servers, TraceLimits limits) {
        this.servers = quoted(servers);
        maxEntries = limits.logEntries();
        fields = new MessageLine(servers);
    }

    private static Word[] quoted(List<String> names) {
        return names.stream().map(name -> new Word('"' + name + '"')).toArray(Word[]::new);
    }

    /** The message in the current line; null if the line is not a usual one. */
    @Nullable
    LoggedMessage message(LineReader lines) {
        bytes = lines.buffer();
        at = lines.start();
        end = at + lines.length();
        fields.clear();
        if (!skip('{')) {
            return null;
        }
        int key = KEYS.length;
        do {
            int[] next = nextKeys[lastType];
            int before = key;
            key = oneOf(KEYS, next[before]);
            if (key == NONE || !skip(':') || !field(key)) {
                return null;
            }
            next[before] = key;
        } while (skip(','));
        return skip('}') && at == end && fields.problem() == null ? fields.message() : null;
    }

    private boolean field(int key) {
        FieldType type = KEY_TYPES[key];
        int value;
        if (type == FieldType.NUMBER) {
            value = number();
        } else if (type == FieldType.ENTRIES) {
            Object entries = skip('[') ? entries() : size();
            return entries != null && fields.setEntries(entries);
        } else if (type == FieldType.TYPE) {
            value = oneOf(TYPES, lastType);
            lastType = Math.max(value, 0);
        } else {
            value = oneOf(type == FieldType.SERVER ? servers : FLAGS, 0);
        }
        return value != NONE && fields.set(key, value);
    }

    private @Nullable List<Entry> entries() {
        if (skip(']')) {
            return List.of();
        }
        List<Entry> entries = new ArrayList<>(2);
        do {
            Entry entry = entry();
            if (entry == null) {
                return null;
            }
            entries.add(entry);
        } while (skip(','));
        return skip(']') ? entries : null;
    }

    private @Nullable Entry entry() {
        int term = NONE;
        String value = null;
        for (int k = 0; k < 2; k++) {
            int key = skip(k == 0 ? '{' : ',') ? oneOf(ENTRY_KEYS, k) : NONE;
            if (key == NONE || !skip(':')) {
                return null;
            } else if (key == 0) {
                term = number();
            } else {
                value = string();
            }
        }
        return term > 0 && value != null && skip('}') ? new Entry(term, value) : null;
    }

    private @Nullable LogSize size() {
        int[] numbers = {NONE, NONE};
        for (int k = 0; k < 2; k++) {
            int key = skip(k == 0 ? '{' : ',') ? oneOf(SIZE_KEYS, k) : NONE;
            if (key == NONE || !skip(':')) {
                return null;
            }
            numbers[key] = number();
        }
        int length = numbers[0];
        int lastTerm = numbers[1];
        boolean isValid = length == 0 ? lastTerm == 0 : length > 0 && length <= maxEntries && lastTerm != NONE;
        return isValid && skip('}') ? new LogSize(length, lastTerm) : null;
    }

    /** Skips a character if it is next, and a space after it. */
    private boolean skip(char expected) {
        if (at == end || bytes[at] != expected) {
            return false;
        }
        at += at + 1 < end && bytes[at + 1] == ' ' ? 2 : 1;
        return true;
    }

    /** Skips one of some words, of which none begins with another, and returns its position. */
    private int oneOf(Word[] words, int likely) {
        int k = likely;
        do {
            if (words[k].isAt(bytes, at, end)) {
                at += words[k].length;
                return k;
            }
            k = k + 1 == words.length ? 0 : k + 1;
        } while (k != likely);
        return NONE;
    }

    private int number() {
        int start = at;
        int next = start;
        long number = 0;
        while (next < end && bytes[next] >= '0' && bytes[next] <= '9' && number <= TraceEvent.MAX_NUMBER) {
            number = 10 * number + bytes[next++] - '0';
        }
        at = next;
        boolean isValid = next > start && (bytes[start] != '0' || next == start + 1) && number <= TraceEvent.MAX_NUMBER;
        return isValid ? (int) number : NONE;
    }

    private @Nullable String string() {
        if (at == end || bytes[at] != '"') {
            return null;
        }
        int start = at + 1;
        int next = start;
        // The bytes of other characters than ASCII are negative.
        while (next < end && bytes[next] >= ' ' && bytes[next] != '"' && bytes[next] != '\\') {
            next++;
        }
        if (next == end || bytes[next] != '"') {
            return null;
        }
        at = next + 1;
        return new String(bytes, start, next - start, ISO_8859_1);
    }
}
