package dev.checkedraft.trace;

import java.io.IOException;

/**
 * Thrown if a trace violates the format of {@code docs/FORMAT.md}. The message is one line: the location,
 * and what was expected.
 */
public final class TraceFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long line;
    private final int column;
    private final String problem;

    /** Whether the line uses syntax of a variant's (an edited spec's) trace, which only {@link VariantReader} reads. */
    boolean hasVariantSyntax;

    TraceFormatException(String file, long line, int column, String problem) {
        super(file + ":" + line + ":" + column + ": " + problem);
        this.file = file;
        this.line = line;
        this.column = column;
        this.problem = problem;
    }

    /** The trace's name, as given to the reader. */
    public String file() {
        return file;
    }

    /** The line number, starting at 1. */
    public long line() {
        return line;
    }

    /** The column in bytes, starting at 1. */
    public int column() {
        return column;
    }

    /** What was expected and what was found, without the location. */
    public String problem() {
        return problem;
    }
}
