package dev.checkedraft.text;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Lets a pipe be read a second time, by keeping a copy of the bytes read so far, up to a limit. */
public final class RewindableInput extends InputStream {
    private final InputStream in;
    private final int limit;
    private @Nullable ByteArrayOutputStream kept = new ByteArrayOutputStream();

    /**
     * @param limit the maximum number of bytes to keep
     */
    public RewindableInput(InputStream in, int limit) {
        this.in = in;
        this.limit = limit;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        int count = in.read(bytes, from, length);
        ByteArrayOutputStream copy = kept;
        if (copy != null && count > limit - copy.size()) {
            kept = null;
        } else if (copy != null && count > 0) {
            copy.write(bytes, from, count);
        }
        return count;
    }

    /** Returns a stream from the first byte, to use instead of this one; null if more than the limit has been read. */
    public @Nullable InputStream rewind() throws IOException {
        return kept == null ? null : new SequenceInputStream(new ByteArrayInputStream(kept.toByteArray()), in);
    }

    @Override
    public void close() throws IOException {
        kept = null;
        in.close();
    }
}
