package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.scenario.LongLines;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import dev.checkedraft.port.ShortText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * The connection to the process under test in {@code raft lockstep}: a port of {@code RaftServer} to another language.
 * The process starts on demand, and restarts after a failure.
 */
public final class ServerPort implements AutoCloseable {
    /** Interpreters, JVMs and build tools may take this long for their first answer. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);

    /** The line length that a port should handle. If it cannot, {@link TestCase#MAX_INPUT_LENGTH} applies. */
    public static final int LONG_LINE_LENGTH = 1_000_000;

    static final TestCase LONG_LINE_CASE = LongLines.testCase(LONG_LINE_LENGTH);

    /** Thrown if the process hangs, exits or writes an invalid line. The message completes "the port ...". */
    public static final class Failed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final Failure.Kind kind;
        private final String stderr;

        private Failed(PortException cause, List<String> stderr) {
            super(cause.getMessage(), cause);
            this.kind = cause.kind();
            this.stderr = String.join("\n", stderr);
        }

        public Failure.Kind kind() {
            return kind;
        }

        /** The error message, followed by the head and tail of the process's stderr. */
        public List<String> lines() {
            List<String> lines = new ArrayList<>(List.of("the port " + getMessage()));
            stderr.lines().forEach(line -> lines.add("  " + line));
            return lines;
        }
    }

    private final Pipe.Launcher launcher;
    private final Duration responseTimeout;
    private @Nullable Pipe pipe = null;

    /** The answer to {@code features}, which is each process's first input. */
    private String listedFeatures = "";

    /** The result of {@link #maxLineLength()}; 0 until its first call. */
    private int maxLineLength = 0;

    private @Nullable String longLineFailure = null;

    public ServerPort(Pipe.Launcher launcher, Duration responseTimeout) {
        this.launcher = launcher;
        this.responseTimeout = responseTimeout;
    }

    /** A new connection to the same port, with a process of its own. */
    ServerPort newInstance() {
        return new ServerPort(launcher, responseTimeout);
    }

    public Set<Feature> features() {
        askAll(List.of()); // Starts the process, which lists its features.
        try {
            return Feature.parse(Line.of(listedFeatures).items("features"));
        } catch (BadLineException e) {
            throw abort(new PortException(
                    Failure.Kind.MALFORMED,
                    "answered features with \"" + ShortText.of(listedFeatures) + "\": " + e.getMessage()));
        }
    }

    /**
     * The longest line to send the port. The first call tries very long lines, since a fixed buffer is only a limit of
     * the port's I/O code, and should not be reported as a server bug.
     */
    public int maxLineLength() {
        if (maxLineLength == 0) {
            longLineFailure = tryLongLines();
            maxLineLength = longLineFailure == null ? LONG_LINE_LENGTH : TestCase.MAX_INPUT_LENGTH;
            if (longLineFailure != null) {
                close(); // The rest of a long line may still be in the pipe.
            }
        }
        return maxLineLength;
    }

    /**
     * Sends very long lines, and describes any failure that a fixed line buffer could cause; null if there is none.
     * {@link Lockstep} reports other wrong answers.
     */
    private @Nullable String tryLongLines() {
        try {
            for (int k = 0; k < LONG_LINE_CASE.size(); k++) {
                String answer = Line.withoutComment(ask(LONG_LINE_CASE.inputs().get(k)));
                String expected = LONG_LINE_CASE.answers().get(k);
                if (!ask("features").equals(listedFeatures)) {
                    return "answered more than once";
                } else if (expected.startsWith(Line.OK) && isTruncated(answer, expected)) {
                    return "answered only \"" + ShortText.of(answer) + "\"";
                }
            }
            return null;
        } catch (Failed e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Whether an answer suggests a cut-off line: it rejects the input, or is a prefix of the expected answer. */
    private static boolean isTruncated(String answer, String expected) {
        return !answer.startsWith(Line.OK) || (expected.startsWith(answer) && !expected.equals(answer));
    }

    /** Why the port cannot handle long lines, as a phrase to follow "the port"; null if it can. */
    public @Nullable String longLineFailure() {
        return longLineFailure;
    }

    String ask(String input) {
        return askAll(List.of(input)).get(0);
    }

    List<String> askAll(List<String> inputs) {
        try {
            Pipe running = pipe;
            if (running == null) {
                running = launcher.launch();
                pipe = running;
                Duration timeout = responseTimeout.compareTo(STARTUP_TIMEOUT) > 0 ? responseTimeout : STARTUP_TIMEOUT;
                listedFeatures = running.ask("features", timeout);
                checkIsAnswer("features", listedFeatures);
            }
            List<String> answers = inputs.isEmpty() ? List.of() : running.askAll(inputs, responseTimeout);
            for (int k = 0; k < answers.size(); k++) {
                checkIsAnswer(inputs.get(k), answers.get(k));
            }
            return answers;
        } catch (PortException e) {
            throw abort(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static void checkIsAnswer(String input, String answer) throws PortException {
        if (!answer.startsWith("ok ") && !Line.of(answer).isAnswer()) {
            throw new PortException(
                    Failure.Kind.MALFORMED,
                    "answered " + ShortText.of(input) + " with \"" + ShortText.of(answer)
                            + "\": an answer begins with ok, invalid or broken, and all other output"
                            + " belongs on stderr");
        }
    }

    /** Kills the process, and attaches its stderr ({@link Pipe#lastWords}) to the failure. */
    private Failed abort(PortException cause) {
        Pipe running = pipe;
        pipe = null;
        try {
            return new Failed(cause, running == null ? List.of() : running.lastWords());
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IllegalStateException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IllegalStateException("interrupted while waiting for the port", cause);
    }

    /** Ends the process. The next input starts a new one. */
    @Override
    public void close() {
        Pipe running = pipe;
        pipe = null;
        if (running != null) {
            running.close();
        }
    }
}
