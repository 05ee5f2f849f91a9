package dev.checkedraft.trace;

import dev.checkedraft.text.RewindableInput;
import java.io.IOException;
import java.io.InputStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A trace in a stream that can be read only once. The source keeps the first bytes, so that a short trace can be reopened. */
public abstract class PipeSource extends TraceSource {
    /** Opens a stream. */
    public interface Opener {
        InputStream open() throws IOException;
    }

    private final int kept;
    private @Nullable RewindableInput stream;

    /**
     * @param kept the maximum number of bytes to keep for reopening
     */
    protected PipeSource(String name, int kept) {
        super(name);
        this.kept = kept;
    }

    /** Creates a source for a stream that is always read to its end: {@link #stop} has no effect on it. */
    static PipeSource of(String name, Opener opener, int kept) {
        return new PipeSource(name, kept) {
            @Override
            protected InputStream openOnce() throws IOException {
                return opener.open();
            }
        };
    }

    /** Opens the underlying stream. Called at most once. */
    protected abstract InputStream openOnce() throws IOException;

    @Override
    public final @Nullable InputStream open() throws IOException {
        if (stream != null) {
            return stream.rewind();
        }
        stream = new RewindableInput(openOnce(), kept);
        return stream;
    }

    @Override
    public final boolean isRereadable() {
        return false;
    }
}
