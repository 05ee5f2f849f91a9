package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.port.Failure;
import dev.checkedraft.port.PortException;
import dev.checkedraft.port.PortProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@link PortProcess} with processes that fail in different ways. */
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("real-time") // waits for deadlines
class PortProcessTest {
    @TempDir
    Path folder;

    @BeforeAll
    static void python() {
        assumeTrue(PortingKit.hasPython(), "no python3 here");
    }

    /** A process that answers its first input with "ready", so that it is known to run. */
    private PortProcess ready(String program) throws IOException, PortException, InterruptedException {
        String whole = "import os, sys, time\nsys.stdin.readline()\nprint('ready', flush=True)\n" + program;
        PortProcess port = PortProcess.start(PortingKit.python(Files.writeString(folder.resolve("port.py"), whole)));
        assertEquals("ready", port.ask("begin", PortingKit.PATIENCE));
        return port;
    }

    private PortException fails(String program, double patience)
            throws IOException, PortException, InterruptedException {
        try (PortProcess port = ready(program)) {
            return assertThrows(
                    PortException.class, () -> port.ask("input", Duration.ofMillis((long) (patience * 1000))));
        }
    }

    @Test
    void longInputToAProcessThatDoesNotReadTimesOut() throws Exception {
        try (PortProcess port = ready("time.sleep(600)")) {
            assertThrows(PortException.class, () -> port.ask("v".repeat(1_000_000), Duration.ofMillis(100)));
        }
    }

    /** On Linux, the process shrinks its pipe to the size that Windows has. */
    @Test
    void inputBeyondASmallPipeTimesOut() throws Exception {
        String program = """
                import fcntl
                sys.stdin.readline()
                if sys.platform == 'linux': fcntl.fcntl(0, 1031, 4096) # F_SETPIPE_SZ
                print('small', flush=True)
                time.sleep(30)
                """;
        try (PortProcess port = ready(program)) {
            assertEquals("small", port.ask("shrink", PortingKit.PATIENCE));
            PortException e =
                    assertThrows(PortException.class, () -> port.ask("v".repeat(20_000), Duration.ofMillis(100)));
            assertEquals(Failure.Kind.LATE, e.kind());
        }
    }

    /** A leader saves a value, and sends it to all others in the same answer. */
    @Test
    void acceptsLongAnswerOnlyAfterLongInput() throws Exception {
        String program = "for line in sys.stdin: print('x' * 1500000, flush=True)";
        try (PortProcess port = ready(program)) {
            assertEquals(
                    1_500_000,
                    port.ask("v".repeat(100_000), PortingKit.PATIENCE).length());
        }
        assertTrue(String.valueOf(fails(program, 60).getMessage()).contains("more than 1048576 bytes"));
    }

    @Test
    void reportsMissingAnswerWithDeadline() throws Exception {
        PortException e = fails("time.sleep(600)", 0.2);
        assertEquals(Failure.Kind.LATE, e.kind());
        assertEquals("did not respond to input within 0.2 s", e.getMessage());
    }

    @Test
    void reportsLateAnswer() throws Exception {
        PortException e = fails("sys.stdin.readline(); time.sleep(0.3); print('late', flush=True)", 0.1);
        assertEquals(Failure.Kind.SLOW, e.kind());
        assertTrue(
                String.valueOf(e.getMessage()).matches("answered input after .* s; the limit is 0.1 s"),
                e.getMessage());
    }

    @Test
    void reportsClosedStdout() throws Exception {
        PortException e = fails("os.close(1); time.sleep(600)", 30);
        assertEquals(Failure.Kind.DIED, e.kind());
        assertEquals("closed its stdout instead of responding to input", e.getMessage());
    }

    /** This must be noticed long before the deadline. */
    @Test
    void reportsTextWithoutNewline() throws Exception {
        long start = System.nanoTime();
        PortException e = fails("sys.stdout.write('{\"a\":1}'); sys.stdout.flush(); time.sleep(600)", 60);
        assertEquals(Failure.Kind.MALFORMED, e.kind());
        assertEquals("wrote text without a newline, 7 bytes, instead of an answer: {\"a\":1}", e.getMessage());
        System.out.printf("text without a newline was reported after %.1f s%n", (System.nanoTime() - start) / 1e9);
    }

    @Test
    void endReturnsRemainingLines() throws Exception {
        try (PortProcess port = ready("sys.stdin.read(); print('one more'); print('and another')")) {
            assertEquals("one more", port.end(PortingKit.PATIENCE));
            assertEquals("and another", port.end(PortingKit.PATIENCE));
            assertNull(port.end(PortingKit.PATIENCE));
        }
    }

    @Test
    void keepsHeadAndTailOfStderr() throws Exception {
        String writes = "[print('line', k, file=sys.stderr) for k in range(100000)]";
        try (PortProcess port = ready(writes)) {
            assertNull(port.end(PortingKit.PATIENCE));
            assertEquals(
                    words("line 0", "line 1", "line 2", "...", "line 99997", "line 99998", "line 99999"),
                    port.lastWords());
        }
        try (PortProcess port = ready("print('a' + chr(10) + 'b', file=sys.stderr)")) {
            assertNull(port.end(PortingKit.PATIENCE));
            assertEquals(words("a", "b"), port.lastWords());
        }
        try (PortProcess port = ready("[print(k, file=sys.stderr) for k in range(9)]")) {
            assertNull(port.end(PortingKit.PATIENCE));
            assertEquals(words("0", "1", "2", "...", "6", "7", "8"), port.lastWords());
        }
    }

    /** Go prints the reason first, and then a long stack trace. */
    @Test
    void keepsStderrFromPanicOn() throws Exception {
        String go = "[print('log', k, file=sys.stderr) for k in range(9)];"
                + " print('panic: index out of range [-2]', file=sys.stderr);"
                + " [print('main.f', k, file=sys.stderr) for k in range(40)]";
        try (PortProcess port = ready(go)) {
            assertNull(port.end(PortingKit.PATIENCE));
            List<String> lines = port.lastWords();
            assertEquals("stderr: panic: index out of range [-2]", lines.get(0));
            assertEquals("stderr: main.f 8", lines.get(lines.size() - 1));
        }
    }

    private static List<String> words(String... lines) {
        return Stream.of(lines).map(line -> "stderr: " + line).toList();
    }

    /** A child process would keep the pipes open, so it must end with the port. */
    @Test
    void killsChildProcesses() throws Exception {
        String child = """
            import subprocess
            child = subprocess.Popen(['sleep', '600'])
            sys.stdin.readline()
            print(child.pid, flush=True)
            time.sleep(600)\
            """;
        try (PortProcess port = ready(child)) {
            long pid = Long.parseLong(port.ask("input", PortingKit.PATIENCE));
            ProcessHandle handle = ProcessHandle.of(pid).orElseThrow();
            assertEquals(List.of(), port.lastWords());
            handle.onExit().get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void distinguishesHighExitCodesFromSignals() throws IOException, PortException, InterruptedException {
        String exit = fails("sys.stdin.readline()\nsys.exit(-1)", 60).getMessage();
        assertTrue(exit.startsWith("exited with code 255 "), exit);
        String signal =
                fails("sys.stdin.readline()\nos.kill(os.getpid(), 9)", 60).getMessage();
        assertTrue(signal.startsWith("was killed by signal 9 "), signal);
    }
}
