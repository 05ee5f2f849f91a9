package dev.checkedraft.trace;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.checkedraft.text.LineReader;
import java.util.Arrays;
import java.util.List;

/** The strings that a key or a value in a trace may be. Recognizes them in a line, eight bytes at a time. */
final class Names {
    final List<String> all;

    /** A name and its closing quote: its first eight bytes, or fewer as the mask says, and the rest in parts of eight. */
    private static final class Word {
        final int length;
        final long head;
        final long headMask;
        private final long[] rest;

        Word(String name) {
            byte[] bytes = (name + '"').getBytes(UTF_8);
            // A name that may need escapes gets a length that fits into no line.
            boolean isPlain = name.chars().allMatch(c -> c >= ' ' && c <= '~' && c != '"' && c != '\\');
            length = isPlain ? bytes.length : Integer.MAX_VALUE;
            head = LineReader.eightBytes(Arrays.copyOf(bytes, Long.BYTES), 0);
            headMask = -1L >>> (Byte.SIZE * Math.max(0, Long.BYTES - bytes.length));
            rest = new long[(bytes.length - 1) / Long.BYTES];
            Arrays.setAll(rest, k -> LineReader.eightBytes(bytes, start(k, bytes.length)));
        }

        boolean continuesAt(byte[] bytes, int from) {
            for (int k = 0; k < rest.length; k++) {
                if (LineReader.eightBytes(bytes, from + start(k, length)) != rest[k]) {
                    return false;
                }
            }
            return true;
        }

        /** Where a part of the rest begins. The last one may overlap the one before. */
        static int start(int part, int length) {
            int next = Long.BYTES * (part + 1);
            return next + Long.BYTES < length ? next : length - Long.BYTES;
        }
    }

    private final Word[] words;

    Names(List<String> all) {
        this.all = all;
        words = all.stream().map(Word::new).toArray(Word[]::new);
    }

    /** The number of bytes in a name that {@link #find} has found, with its closing quote. */
    int length(int position) {
        return words[position].length;
    }

    /**
     * The position of the name with which a range begins, followed by a quote. Returns -1 if there is none, but also for
     * a name with escapes, or at the very end of the array.
     *
     * @param likely the position to try first
     */
    int find(byte[] bytes, int from, int to, int likely) {
        int room = Math.min(to, bytes.length - Long.BYTES) - from;
        long first = room > 0 ? LineReader.eightBytes(bytes, from) : 0;
        Word[] each = words;
        for (int left = each.length, k = likely; left > 0; left--, k++) {
            k = k < each.length ? k : 0;
            Word word = each[k];
            if ((first & word.headMask) == word.head
                    && word.length <= room
                    && (word.length <= Long.BYTES || word.continuesAt(bytes, from))) {
                return k;
            }
        }
        return -1;
    }
}
