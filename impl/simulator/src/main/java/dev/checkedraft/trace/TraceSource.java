package dev.checkedraft.trace;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Where the bytes of one trace come from: a file, a node's parts, a pipe or a growing file. Validation is the same for every
 * source. A source that waits for more bytes can be {@linkplain #stop stopped}, which ends the trace with what has been
 * written. A source also records whether any lines were missed, so that the verdict can say so.
 */
public abstract class TraceSource {
    /** A later file of a trace that has {@linkplain PartFinder several parts}. */
    public record Part(String name, InputStream bytes) {}

    /** A place where lines of the trace were not checked: the first such line, and the reason. */
    public record Loss(TraceLocation where, String reason) {}

    private final String name;
    private volatile @Nullable Runnable onPause;
    private volatile @Nullable Loss unreadEnd;
    private volatile @Nullable Loss gap;

    /** @param name the trace's name in reports */
    protected TraceSource(String name) {
        this.name = name;
    }

    /**
     * The source for a complete file with its later parts, or for a named pipe.
     *
     * @param kept how many bytes of a pipe to keep, so that it can be opened again
     */
    public static TraceSource of(Path file, PartFinder parts, int kept) {
        return Files.isRegularFile(file)
                ? new FileSource(file, parts)
                : PipeSource.of(file.toString(), () -> Files.newInputStream(file), kept);
    }

    /** The source for a trace in memory. */
    public static TraceSource of(String name, byte[] text) {
        return new TraceSource(name) {
            @Override
            public InputStream open() {
                return new ByteArrayInputStream(text);
            }

            @Override
            public boolean isRereadable() {
                return true;
            }
        };
    }

    public final String name() {
        return name;
    }

    /**
     * Opens the trace at its first byte. A stream from an earlier call must no longer be read.
     *
     * @return null if the trace was opened before, and its first bytes are gone
     */
    public abstract @Nullable InputStream open() throws IOException;

    /** Opens the part that continues this file of the trace, which has been read to its end; null if the trace ends there. */
    public @Nullable Part partAfter(String file) throws IOException {
        return null;
    }

    /** Whether the trace can normally be opened again, however long it is. A pipe cannot. */
    public abstract boolean isRereadable();

    /** Whether only a {@link #stop} ends the trace, as with {@code validate --follow}. */
    public boolean isFollowed() {
        return false;
    }

    /** Ends the trace with what has been written so far. Does nothing if the source is complete. Any thread may call this. */
    public void stop() {}

    /** Whether a stop has cut the trace off, so that its last line may be half written. */
    public boolean isStopped() {
        return false;
    }

    /**
     * Sets the action that the reading thread runs when it has caught up with the writer and must wait; null for none.
     */
    public final void onPause(@Nullable Runnable action) {
        onPause = action;
    }

    /** Runs the {@link #onPause} action. A subclass calls this before a read blocks. */
    protected final void pause() {
        Runnable action = onPause;
        if (action != null) {
            action.run();
        }
    }

    /** Why the stream has ended before the trace did; null if it has not. Called at the end of the stream. */
    protected @Nullable String whyEndedEarly() {
        return null;
    }

    /**
     * Where the unchecked end of the trace begins, such as a half-written last line; null if there is none so far. A
     * failure found before that line is still valid, but a pass is not.
     */
    public final @Nullable Loss unreadEnd() {
        return unreadEnd;
    }

    final void leaveUnread(TraceLocation where, String reason) {
        if (unreadEnd == null) {
            unreadEnd = new Loss(where, reason);
        }
    }

    /**
     * The first place at which the reader may have skipped lines; null if there is none. A gap can hide a divergence or
     * cause one, so it invalidates every verdict.
     */
    public final @Nullable Loss gap() {
        return gap;
    }

    /** Records a {@link #gap}. A subclass calls this when the reader passes a place where lines may be missing. */
    protected final void reportGap(Path file, String reason) {
        if (gap == null) {
            gap = new Loss(new TraceLocation(file.toString(), 1), reason);
        }
    }
}
