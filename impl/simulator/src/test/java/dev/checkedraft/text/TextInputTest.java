package dev.checkedraft.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;

class TextInputTest {
    /** Text long enough for several reads, with characters of one to four bytes at all positions. */
    private static final String TEXT = text();

    private static String text() {
        Random random = new Random(1);
        StringBuilder text = new StringBuilder("{");
        for (int k = 0; k < 20_000; k++) {
            text.append(new String[] {"a", "\n", "\u00fc", "\u20ac", "\ud83d\ude00"}[random.nextInt(5)]);
        }
        return text.toString();
    }

    private static byte[] gzip(byte[] bytes) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(bytes);
        }
        return compressed.toByteArray();
    }

    /** Reads as from a pipe, whose {@code available} is always 0. */
    private static String read(byte[] bytes) throws IOException {
        InputStream pipe = new FilterInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            public int available() {
                return 0;
            }
        };
        try (InputStream in = TextInput.utf8(pipe)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void readsEachEncoding() throws IOException {
        Map<String, byte[]> forms = new LinkedHashMap<>();
        for (String charset : new String[] {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"}) {
            forms.put(charset, TEXT.getBytes(Charset.forName(charset)));
            forms.put(charset + " with a byte order mark", ("\uFEFF" + TEXT).getBytes(Charset.forName(charset)));
        }
        for (Map.Entry<String, byte[]> form : forms.entrySet()) {
            assertTrue(TEXT.equals(read(form.getValue())), form.getKey());
            assertTrue(TEXT.equals(read(gzip(form.getValue()))), form.getKey() + ", gzip");
        }
    }

    /** {@code cat} and programs that append to a log produce such files. */
    @Test
    void readsAllGzipMembers() throws IOException {
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        for (String part : new String[] {"one\n", "two\n", TEXT}) {
            parts.write(gzip(part.getBytes(StandardCharsets.UTF_8)));
        }
        assertTrue(("one\ntwo\n" + TEXT).equals(read(parts.toByteArray())));
    }

    /** {@code cat old.gz new} produces such a file. */
    @Test
    void readsPlainTextAfterGzipMember() throws IOException {
        for (String rest : new String[] {"x", "plain\n", "\u001f", "\u001f{", TEXT}) {
            byte[] plain = rest.getBytes(StandardCharsets.UTF_8);
            for (int parts = 1; parts < 3; parts++) {
                ByteArrayOutputStream all = new ByteArrayOutputStream();
                for (int k = 0; k < parts; k++) {
                    all.write(gzip("packed\n".getBytes(StandardCharsets.UTF_8)));
                }
                all.write(plain);
                if (rest.equals("\u001f")) {
                    assertError("the gzip data is truncated", all.toByteArray());
                } else {
                    assertTrue(("packed\n".repeat(parts) + rest).equals(read(all.toByteArray())), rest);
                }
            }
        }
    }

    @Test
    void ignoresZerosAfterGzipMember() throws IOException {
        byte[] compressed = gzip("packed\n".getBytes(StandardCharsets.UTF_8));
        assertEquals("packed\n", read(Arrays.copyOf(compressed, compressed.length + 20_000)));
    }

    /** A truncated or damaged second member must not be mistaken for the end of the file. */
    @Test
    void rejectsDamagedSecondGzipMember() throws IOException {
        byte[] compressed = gzip("packed\n".getBytes(StandardCharsets.UTF_8));
        byte[] two = Arrays.copyOf(compressed, 2 * compressed.length);
        System.arraycopy(compressed, 0, two, compressed.length, compressed.length);
        for (int length = compressed.length + 1; length < two.length; length++) {
            assertError("the gzip data is truncated", Arrays.copyOf(two, length));
        }
        for (int offset : new int[] {compressed.length + 2, two.length - 8, two.length - 4}) {
            byte[] damaged = two.clone();
            damaged[offset] ^= 1;
            assertError("the gzip data is corrupt", damaged);
        }
    }

    /** The optional fields of a header: extra data, a name, a comment and a checksum. */
    @Test
    void readsOptionalGzipHeaderFields() throws IOException {
        byte[] compressed = gzip(TEXT.getBytes(StandardCharsets.UTF_8));
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        all.write(new byte[] {0x1F, (byte) 0x8B, 8, 2 + 4 + 8 + 16, 0, 0, 0, 0, 0, 3});
        all.write(new byte[] {3, 0, 1, 2, 3});
        all.write("name\0comment\0".getBytes(StandardCharsets.UTF_8));
        all.write(new byte[] {7, 7});
        all.write(compressed, 10, compressed.length - 10);
        assertTrue(TEXT.equals(read(all.toByteArray())));
    }

    @Test
    void readsVeryShortTexts() throws IOException {
        for (String text : new String[] {"", "a", "ab", "abc"}) {
            assertEquals(text, read(text.getBytes(StandardCharsets.UTF_8)));
            assertEquals(text, read(gzip(text.getBytes(StandardCharsets.UTF_8))));
        }
    }

    @Test
    void namesUnreadableFormats() throws IOException {
        byte[] compressed = gzip(TEXT.getBytes(StandardCharsets.UTF_8));
        assertError("the gzip data is truncated", Arrays.copyOf(compressed, compressed.length / 2));
        assertError("the gzip data is truncated", Arrays.copyOf(compressed, 5));
        compressed[compressed.length / 2] ^= 1;
        assertError("the gzip data is corrupt", compressed);
        assertError("found a zstd file: unpack it with zstd -dc", new byte[] {0x28, (byte) 0xB5, 0x2F, (byte) 0xFD});
        byte[] cut = TEXT.getBytes(StandardCharsets.UTF_16LE);
        assertError("invalid bytes for UTF-16LE", Arrays.copyOf(cut, cut.length - 1));
    }

    private static void assertError(String expected, byte[] bytes) {
        String message = String.valueOf(
                assertThrows(TextException.class, () -> read(bytes)).getMessage());
        assertTrue(message.contains(expected), message);
    }
}
