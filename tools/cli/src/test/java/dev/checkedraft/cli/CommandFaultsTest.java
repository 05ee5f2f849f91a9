package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.report.AtomicFile;
import dev.checkedraft.report.OutputException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the exit codes for internal errors and failed output, and that an error in any thread ends the command. */
@Timeout(120)
class CommandFaultsTest {
    /** Runs a command with the given standard input and output. Returns its exit code and standard error. */
    private static synchronized CommandRun run(InputStream in, OutputStream out, String... args) {
        InputStream oldIn = System.in;
        PrintStream oldOut = System.out;
        PrintStream oldErr = System.err;
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try {
            System.setIn(in);
            System.setOut(new PrintStream(out, false, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(err, true, StandardCharsets.UTF_8));
            return new CommandRun(Main.run(args), "", err.toString(StandardCharsets.UTF_8));
        } finally {
            System.setIn(oldIn);
            System.setOut(oldOut);
            System.setErr(oldErr);
        }
    }

    private static InputStream failing(Error error) {
        return new InputStream() {
            @Override
            public int read() {
                throw error;
            }

            @Override
            public int read(byte[] bytes, int from, int count) {
                throw error;
            }
        };
    }

    private static OutputStream full() {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException("No space left on device");
            }
        };
    }

    @Test
    void outOfMemoryIsUndecidedAndOtherErrorsAreInternal() {
        CommandRun run =
                run(failing(new OutOfMemoryError("planted")), OutputStream.nullOutputStream(), "validate", "-");
        assertEquals(3, run.exit(), run.err());
        assertTrue(run.err().isEmpty(), run.err());
        run = run(failing(new StackOverflowError("planted")), OutputStream.nullOutputStream(), "validate", "-");
        assertEquals(70, run.exit(), run.err());
        assertTrue(run.err().startsWith("raft: internal error, please report it:"), run.err());
    }

    @Test
    void errorInMainThreadExitsWith70() {
        OutputStream out = new OutputStream() {
            @Override
            public void write(int b) {
                throw new StackOverflowError("planted");
            }
        };
        InputStream none = InputStream.nullInputStream();
        assertEquals(70, run(none, out, "simulate", "--steps=2000", "-o", "-").exit());
    }

    @Test
    void failedStandardOutputExitsWith70() {
        CommandRun run = run(InputStream.nullInputStream(), full(), "simulate", "--steps=50", "-o", "-");
        assertEquals(70, run.exit(), run.err());
        assertTrue(run.err().endsWith("raft: standard output cannot be written\n"), run.err());
    }

    /** Like {@code raft simulate -o - | head -1}. */
    @Test
    void closedPipeIsNoError(@TempDir Path dir) throws IOException, InterruptedException {
        Path err = dir.resolve("err");
        Process raft = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "simulate",
                        "--steps=20000",
                        "-o",
                        "-")
                .redirectError(err.toFile())
                .start();
        try (InputStream out = raft.getInputStream()) {
            assertEquals('{', out.read());
        }
        assertEquals(0, raft.waitFor(), Files.readString(err));
        assertFalse(Files.readString(err).contains("cannot be written"), Files.readString(err));
    }

    @Test
    void reportsFileThatCannotBeWritten(@TempDir Path dir) {
        OutputException unwritable = assertThrows(
                OutputException.class,
                () -> AtomicFile.write(dir.resolve("t"), out -> {
                    throw new IOException("No space left on device");
                }));
        assertEquals(dir.resolve("t") + " cannot be written: No space left on device", unwritable.getMessage());
    }
}
