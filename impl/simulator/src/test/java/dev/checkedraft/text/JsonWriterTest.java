package dev.checkedraft.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class JsonWriterTest {
    @Test
    void escapesSurrogatePairsButNotSlashesAndLeavesStreamOpen() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8)) {
            JsonWriter.write(out, "a/\ud83d\ude00");
            out.print('!');
        }
        assertEquals("\"a/\\uD83D\\uDE00\"!", bytes.toString(StandardCharsets.UTF_8));
    }

    @Test
    void throwsExceptionOfStream() {
        IOException failure = new IOException("no space left on device");
        OutputStream full = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw failure;
            }
        };
        assertSame(failure, assertThrows(IOException.class, () -> JsonWriter.write(full, "a")));
    }
}
