package dev.checkedraft.text;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Reads text files as UTF-8. Decodes gzip, UTF-16, little-endian UTF-32 and byte order marks, which the first bytes
 * identify; never guesses a code page.
 */
public final class TextInput {
    /** The number of leading bytes that are examined to identify the encoding. */
    private static final int PEEK_BYTES = 4;

    private static final int CHUNK = 1 << 13;

    /** Compressed formats that the JDK cannot read: their first bytes, and the command that unpacks them. */
    private enum UnsupportedFormat {
        ZSTD("zstd -dc", 0x28, 0xB5, 0x2F, 0xFD),
        XZ("xz -dc", 0xFD, '7', 'z', 'X'),
        BZIP2("bzip2 -dc", 'B', 'Z', 'h'),
        ZIP("unzip -p", 'P', 'K', 3, 4);

        private final String command;

        @SuppressWarnings("ImmutableEnumChecker") // never written to
        private final int[] magic;

        UnsupportedFormat(String command, int... magic) {
            this.command = command;
            this.magic = magic;
        }
    }

    private TextInput() {}

    /**
     * Decodes a stream to UTF-8 without a byte order mark. This call reads only the first few bytes; the rest are read
     * on demand.
     *
     * @throws TextException here or in a later read, if the bytes cannot be decoded
     */
    public static InputStream utf8(InputStream in) throws IOException {
        PushbackInputStream all = new PushbackInputStream(in, PEEK_BYTES);
        byte[] first = peek(all);
        if (!startsWith(first, 0x1F, 0x8B)) {
            return decode(all, first);
        }
        PushbackInputStream unpacked = new PushbackInputStream(new GzipInput(all), PEEK_BYTES);
        return decode(unpacked, peek(unpacked));
    }

    /**
     * Reads a whole file, such as one in TLA+. Bytes that are not UTF-8 become U+FFFD, which is harmless in a comment.
     *
     * @throws TextException if it cannot be decoded, or has more than {@code mostBytes}; the message names the file
     */
    public static String read(Path file, int mostBytes) throws IOException {
        try (InputStream raw = Files.newInputStream(file);
                InputStream in = utf8(raw)) {
            byte[] bytes = in.readNBytes(mostBytes + 1);
            if (bytes.length > mostBytes) {
                throw new TextException("expected at most " + mostBytes + " bytes of text");
            }
            return new String(bytes, StandardCharsets.UTF_8);
        } catch (TextException e) {
            throw new TextException(file + ": " + e.getMessage());
        }
    }

    /** Whether these bytes are text in UTF-8. */
    public static boolean isUtf8(byte[] bytes, int from, int length) {
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, from, length));
            return true;
        } catch (CharacterCodingException e) {
            return false;
        }
    }

    private static InputStream decode(PushbackInputStream in, byte[] first) throws IOException {
        for (UnsupportedFormat form : UnsupportedFormat.values()) {
            if (startsWith(first, form.magic)) {
                throw new TextException("expected text, found a " + form.name().toLowerCase(Locale.ROOT)
                        + " file: unpack it with " + form.command);
            }
        }
        Charset charset = charset(first);
        if (charset != null) {
            return new TranscodingStream(in, charset);
        }
        if (startsWith(first, 0xEF, 0xBB, 0xBF)) {
            in.skipNBytes(3);
        }
        return in;
    }

    /** The encoding, if the first bytes show UTF-16 or little-endian UTF-32; else null. */
    private static @Nullable Charset charset(byte[] first) {
        if (first.length < 2) {
            return null;
        }
        boolean isLong = first.length == PEEK_BYTES && first[2] == 0 && first[3] == 0;
        if (startsWith(first, 0xFF, 0xFE) || (first[0] != 0 && first[1] == 0)) {
            return isLong ? Charset.forName("UTF-32LE") : StandardCharsets.UTF_16LE;
        }
        if (startsWith(first, 0xFE, 0xFF) || (first[0] == 0 && first[1] != 0)) {
            return StandardCharsets.UTF_16BE;
        }
        return null;
    }

    private static boolean startsWith(byte[] first, int... magic) {
        for (int k = 0; k < magic.length; k++) {
            if (k >= first.length || (first[k] & 0xFF) != magic[k]) {
                return false;
            }
        }
        return true;
    }

    private static byte[] peek(PushbackInputStream in) throws IOException {
        byte[] first = in.readNBytes(PEEK_BYTES);
        in.unread(first);
        return first;
    }

    /** Converts text from another encoding to UTF-8. */
    private static final class TranscodingStream extends InputStream {
        private final InputStreamReader in;
        private final Charset charset;
        private final char[] chars = new char[CHUNK];
        private byte[] bytes = {};
        private int next = 0;
        private boolean started = false;

        TranscodingStream(InputStream text, Charset charset) {
            this.charset = charset;
            in = new InputStreamReader(text, charset.newDecoder()); // which throws on invalid bytes
        }

        @Override
        public int read() throws IOException {
            return fill() ? bytes[next++] & 0xFF : -1;
        }

        @Override
        public int read(byte[] buffer, int from, int length) throws IOException {
            if (length == 0) {
                return 0;
            }
            if (!fill()) {
                return -1;
            }
            int count = Math.min(length, bytes.length - next);
            System.arraycopy(bytes, next, buffer, from, count);
            next += count;
            return count;
        }

        /** Makes at least one byte available; returns false at the end. */
        private boolean fill() throws IOException {
            while (next == bytes.length) {
                int count;
                try {
                    // One character is left free for the low surrogate of the last character.
                    count = in.read(chars, 0, chars.length - 1);
                    if (count > 0 && Character.isHighSurrogate(chars[count - 1])) {
                        count += Math.max(0, in.read(chars, count, 1));
                    }
                } catch (CharacterCodingException e) {
                    throw new TextException(
                            "invalid bytes for " + charset + ", the encoding detected at the start of the file");
                }
                if (count < 0) {
                    return false;
                }
                int mark = !started && chars[0] == '\uFEFF' ? 1 : 0;
                started = true;
                bytes = new String(chars, mark, count - mark).getBytes(StandardCharsets.UTF_8);
                next = 0;
            }
            return true;
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
