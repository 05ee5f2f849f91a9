package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a failed compilation is reported. Otherwise the built-in core would run instead of an edited one. */
class JavacTest {
    @TempDir
    private Path folder;

    @Test
    void reportsAnErrorWithItsLocation() throws IOException {
        String message = refusalOf("missing");
        assertTrue(message.contains("Edited.java:1: cannot find symbol"), message);
    }

    /** The nesting overflows javac's stack, which yields no diagnostic. */
    @Test
    void reportsACompilerCrash() throws IOException {
        String message = refusalOf("(".repeat(100_000) + "1" + ")".repeat(100_000));
        assertTrue(message.contains("javac crashed on " + folder), message);
    }

    private String refusalOf(String expression) throws IOException {
        Files.writeString(folder.resolve("Edited.java"), "class Edited { int value = " + expression + "; }");
        return assertThrows(Refusal.class, () -> Javac.compile(folder, folder)).getMessage();
    }
}
