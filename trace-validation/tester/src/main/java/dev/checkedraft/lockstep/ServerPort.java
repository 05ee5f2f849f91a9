package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.BadLineException;
import dev.checkedraft.lockstep.protocol.Feature;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.scenario.LongLines;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.port.Failure;
import dev.checkedraft.port.JsonFields;
import dev.checkedraft.port.Pipe;
import dev.checkedraft.port.PortException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.checkerframework.checker.nullness.qual.Nullable;

/** The connection to a port of the whole server. Its process starts on demand, and restarts after a failure. */
public final class ServerPort implements AutoCloseable {
    /** Interpreters, JVMs and build tools may take this long for their first answer. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(30);

    /** The length of the longest lines, for a port that can read them. */
    public static final int LONG_LINE = 1_000_000;

    static final TestCase LONG_LINES = LongLines.of(LONG_LINE);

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
    private final Duration deadline;
    private @Nullable Pipe pipe = null;

    /** The answer to {@code features}, which is each process's first input. */
    private String listedFeatures = "";

    /** 0 until it is known. */
    private int maxLineLength = 0;

    private @Nullable String longLineFailure = null;

    /** @param deadline the response timeout */
    public ServerPort(Pipe.Launcher launcher, Duration deadline) {
        this.launcher = launcher;
        this.deadline = deadline;
    }

    /** The same port in a separate process. */
    ServerPort newInstance() {
        return new ServerPort(launcher, deadline);
    }

    /** Asks the port which features it has. */
    public Set<Feature> features() {
        askAll(List.of());
        String answer = listedFeatures;
        try {
            return Feature.parse(Line.of(answer).items("features"));
        } catch (BadLineException e) {
            throw failed(new PortException(
                    Failure.Kind.MALFORMED,
                    "answered features with \"" + JsonFields.shorten(answer) + "\": " + e.getMessage()));
        }
    }

    /** Probes the maximum line length. A fixed buffer is a limit of the port's driver, not a server bug. */
    public int maxLineLength() {
        if (maxLineLength == 0) {
            longLineFailure = tryLongLines();
            maxLineLength = longLineFailure == null ? LONG_LINE : TestCase.MAX_INPUT_LENGTH;
            if (longLineFailure != null) {
                close(); // The rest of that line may still be in its pipe.
            }
        }
        return maxLineLength;
    }

    /** Looks only for what a fixed buffer can cause. {@link Lockstep} reports any other wrong answer as a difference. */
    private @Nullable String tryLongLines() {
        try {
            for (int k = 0; k < LONG_LINES.size(); k++) {
                String answer = Line.withoutComment(ask(LONG_LINES.inputs().get(k)));
                String expected = LONG_LINES.answers().get(k);
                if (!ask("features").equals(listedFeatures)) {
                    return "answered more than once";
                } else if (expected.startsWith(Line.OK) && isTruncated(answer, expected)) {
                    return "answered only \"" + JsonFields.shorten(answer) + "\"";
                }
            }
            return null;
        } catch (Failed e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** A truncated input is rejected, and a truncated answer is a prefix of the expected one. */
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

    /** Sends a batch of inputs and returns their answers. */
    List<String> askAll(List<String> inputs) {
        try {
            Pipe running = pipe;
            if (running == null) {
                running = launcher.launch();
                pipe = running;
                Duration timeout = deadline.compareTo(STARTUP_TIMEOUT) > 0 ? deadline : STARTUP_TIMEOUT;
                listedFeatures = running.ask("features", timeout);
                checkIsAnswer("features", listedFeatures);
            }
            List<String> answers = inputs.isEmpty() ? List.of() : running.askAll(inputs, deadline);
            for (int k = 0; k < answers.size(); k++) {
                checkIsAnswer(inputs.get(k), answers.get(k));
            }
            return answers;
        } catch (PortException e) {
            throw failed(e);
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
                    "answered " + JsonFields.shorten(input) + " with \"" + JsonFields.shorten(answer)
                            + "\": an answer begins with ok, invalid or broken, and all other output"
                            + " belongs on stderr");
        }
    }

    private Failed failed(PortException cause) {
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
