package dev.checkedraft.drive;

import dev.checkedraft.port.Failure;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.port.ShortText;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Thrown to end a run because the node that received the last input failed, or because the test was stopped. */
public final class RunAborted extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Failure.Kind kind;

    /** Creates the exception. {@code text} completes a sentence that begins with the node's name. */
    public RunAborted(Failure.Kind kind, @Nullable String text) {
        this(kind, text, null);
    }

    /** Creates the exception. {@code thrown} is what an implementation in this JVM threw; null if nothing. */
    public RunAborted(Failure.Kind kind, @Nullable String text, @Nullable Throwable thrown) {
        super(text, thrown);
        this.kind = kind;
    }

    /** Creates the exception for a node that violated the port protocol's rules. */
    public static RunAborted misbehaved(String text) {
        return new RunAborted(Failure.Kind.MISBEHAVED, text);
    }

    public static RunAborted malformed(String input, ProtocolException cause, String answer) {
        return new RunAborted(
                Failure.Kind.MALFORMED,
                "gave an invalid answer to"
                        + " " + ShortText.of(input, 60) + ": " + cause.getMessage() + "; the answer was "
                        + ShortText.of(answer, 60));
    }

    public Failure.Kind kind() {
        return kind;
    }
}
