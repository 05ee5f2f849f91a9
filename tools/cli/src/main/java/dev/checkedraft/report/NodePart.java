package dev.checkedraft.report;

import dev.checkedraft.text.LineReader;
import dev.checkedraft.trace.TraceLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Follows one part of the trace that a {@code RaftHost} writes. The file is never rotated, but a restarting node
 * truncates its last lines and rewrites the complete ones. So this class reads only complete lines, and waits for a
 * file that has shrunk to grow again.
 */
final class NodePart implements GrowingFile {
    /** The maximum length of a line without its newline, which may end with a CR. */
    private static final int MAX_UNENDED = TraceLimits.DEFAULT.lineBytes() + 1;

    private final Path path;
    private final Consumer<String> gaps;
    private final Object identity;
    private final FileChannel file;
    private long position;

    /** The size at which the part ends; negative while it may grow. */
    private long finalSize = -1;

    /** The end of an unended line that is too long; 0 if none was found. Its rest must be read even if that is short. */
    private long endOfLongLine;

    private boolean isReplaced;

    NodePart(Path path, Consumer<String> gaps) throws IOException {
        this.path = path;
        this.gaps = gaps;
        identity = GrowingFile.identity(path);
        file = FileChannel.open(path);
    }

    @Override
    public void poll() throws IOException {
        try {
            isReplaced |= finalSize < 0 && !identity.equals(GrowingFile.identity(path));
        } catch (NoSuchFileException e) {
            // A finished part may be compressed or deleted. It can still be read here.
        }
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        poll();
        if (isReplaced) {
            return endWithGap("the file was replaced while it was read: validate it again");
        }
        long left = (finalSize < 0 ? endOfLastLine() : finalSize) - position;
        if (left <= 0 && finalSize < 0) {
            return 0;
        } else if (left == 0) {
            return -1;
        }
        int count = left < 0 ? -1 : file.read(into.slice().limit((int) Math.min(into.remaining(), left)), position);
        if (count < 0) {
            return finalSize < 0 ? 0 : endWithGap("the file is shorter than what was read from it: validate it again");
        }
        position += count;
        return count;
    }

    private int endWithGap(String reason) {
        gaps.accept(reason);
        return -1;
    }

    /** Where the complete lines end. An unended line that is already too long counts too, so that it is rejected. */
    private long endOfLastLine() throws IOException {
        long size = file.size();
        if (position < endOfLongLine && endOfLongLine <= size) {
            return endOfLongLine;
        }
        long from = Math.max(position, size - MAX_UNENDED - 1);
        long end = LineReader.endOfLastLine(file, from, size);
        boolean isTooLong = size - end > MAX_UNENDED;
        endOfLongLine = isTooLong ? size : 0;
        return isTooLong ? size : end;
    }

    @Override
    public long end(long limit) throws IOException {
        if (finalSize < 0) {
            poll();
            finalSize = Math.min(file.size(), limit);
        }
        return finalSize;
    }

    @Override
    public boolean rewind() throws IOException {
        poll();
        if (isReplaced || (finalSize >= 0 && file.size() < Math.max(position, finalSize))) {
            return false;
        }
        position = 0;
        return true;
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
