package dev.checkedraft.report;

import dev.checkedraft.trace.FirstLine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * A growing file that may be rotated like a log. It is read as the concatenation of all files that have had its name.
 *
 * <p>Rotation by renaming loses nothing, although the server writes to the renamed file for a while:
 *
 * <ol>
 *   <li>logrotate renames the file, and creates an empty one in its place.
 *   <li>The server appends to the renamed file, which it still has open.
 *   <li>The server reopens the name, and writes to the new file. Only this shows that the renamed file is complete.
 * </ol>
 *
 * <p>Any other rotation can lose lines without a sign, so it is reported as a gap: truncating or overwriting a file,
 * and replacing the renamed file with a copy before the next rotation.
 */
final class RotatedFile implements GrowingFile {
    /**
     * The maximum number of fully read files to keep open. They stay open because grading a divergence reads the trace
     * again. An open file takes disk space even after it is deleted, so their total size is limited too.
     */
    private static final int MAX_FINISHED = 32;

    private static final long MAX_FINISHED_BYTES = 1L << 30;

    private static final String ADVICE =
            "rotate only by renaming (in logrotate, set delaycompress, nocopytruncate, norenamecopy and noshred)";

    private static final String TRUNCATED = "the file was truncated or overwritten, so lines may be missing: " + ADVICE;

    private final Path path;
    private final Consumer<String> gaps;
    private final MissedFiles missed;

    /** The open files that have had the followed name, oldest first. */
    private final List<OpenLog> files = new ArrayList<>();

    /** The index of the file that is being read. */
    private int current;

    /** Why lines may be missing after the file that is being read; null if none are. */
    private @Nullable String gapAhead;

    private boolean canRewind = true;
    private boolean isFinal;

    RotatedFile(Path path, Consumer<String> gaps) throws IOException {
        this.path = path;
        this.gaps = gaps;
        missed = new MissedFiles(path);
        files.add(OpenLog.open(path));
    }

    private OpenLog newest() {
        return files.getLast();
    }

    @Override
    public void poll() throws IOException {
        if (isFinal) {
            return;
        }
        try {
            if (!newest().identity.equals(GrowingFile.identity(path))) {
                OpenLog renamed = newest();
                files.add(OpenLog.open(path));
                lookForSiblings(renamed);
            }
        } catch (NoSuchFileException e) {
            // The file was renamed, and the new file does not exist yet.
        }
        // Newest first: once a file has data, the older ones are complete, so the sizes taken after that are final.
        for (int k = files.size() - 1; k >= 0; k--) {
            files.get(k).poll();
        }
        checkForMissedLines();
    }

    /** @param renamed the open file that lost the followed name most recently */
    private void lookForSiblings(OpenLog renamed) throws IOException {
        missed.lookForSiblings(files.stream().map(file -> file.identity).toList());
        if (gapAhead == null && missed.isReplacedByCopy(renamed)) {
            gapAhead = "the renamed file was compressed or copied, so a missed rotation would go unnoticed: " + ADVICE;
        }
    }

    private void checkForMissedLines() throws IOException {
        String name = gapAhead != null ? null : missed.withLines(this::hasHeader);
        if (name != null) {
            gapAhead = name + " was rotated away before it was read: validate the concatenated files";
        }
    }

    /** Whether the files that were opened start like a trace. If not, the header may be in a missed file. */
    private boolean hasHeader() {
        OpenLog first =
                files.stream().filter(file -> file.size() > 0).findFirst().orElse(null);
        return !canRewind || (first != null && first.firstLine() == FirstLine.HEADER);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
        while (true) {
            poll();
            if (finished().stream().anyMatch(OpenLog::isTruncated)) {
                report(TRUNCATED);
            } else if (finished().stream().anyMatch(OpenLog::hasUnread)) {
                report("a renamed file grew after its successor had begun, so its last lines were skipped:"
                        + " validate the concatenated files");
            }
            OpenLog file = files.get(current);
            if (file.takeTruncation()) {
                report(TRUNCATED);
                if (!later().isEmpty()) {
                    file.end(0); // What overwrites a renamed file is no part of the trace.
                }
            }
            if (file.hasUnread()) {
                int count = file.read(into);
                if (count > 0) {
                    return count;
                }
            } else if (!isFinal && later().stream().allMatch(next -> next.size() == 0 && !next.isTruncated())) {
                return 0;
            } else {
                if (gapAhead != null) {
                    report(gapAhead);
                }
                if (later().isEmpty()) {
                    return -1;
                }
                current++;
                closeOldFiles();
            }
        }
    }

    private List<OpenLog> finished() {
        return files.subList(0, current);
    }

    private List<OpenLog> later() {
        return files.subList(current + 1, files.size());
    }

    private void report(String gap) {
        canRewind = false;
        gaps.accept(gap);
    }

    private void closeOldFiles() throws IOException {
        while (current > MAX_FINISHED
                || (current > 1 && finished().stream().mapToLong(OpenLog::size).sum() > MAX_FINISHED_BYTES)) {
            files.remove(0).close();
            current--;
            canRewind = false;
        }
    }

    @Override
    public long end(long limit) throws IOException {
        if (!isFinal) {
            poll();
            if (!Files.exists(path)) {
                lookForSiblings(newest());
            } else if (files.size() > 1) {
                lookForSiblings(files.get(files.size() - 2));
            }
            checkForMissedLines();
            files.forEach(file -> file.end(Long.MAX_VALUE));
            newest().end(limit);
            isFinal = true;
        }
        return newest().size();
    }

    @Override
    public boolean rewind() throws IOException {
        for (OpenLog file : files) {
            file.poll();
        }
        if (!canRewind
                || gapAhead != null
                || finished().stream().anyMatch(OpenLog::hasUnread)
                || files.stream().anyMatch(OpenLog::isTruncated)) {
            return false;
        }
        files.forEach(OpenLog::rewind);
        current = 0;
        return true;
    }

    @Override
    public void close() throws IOException {
        isFinal = true;
        missed.close();
        for (OpenLog file : files) {
            file.close();
        }
    }
}
