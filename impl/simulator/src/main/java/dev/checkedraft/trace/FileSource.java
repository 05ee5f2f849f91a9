package dev.checkedraft.trace;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.checkerframework.checker.nullness.qual.Nullable;

/** A complete trace file, followed by its later parts if it has any. */
final class FileSource extends TraceSource {
    private final Path first;
    private final PartFinder parts;

    FileSource(Path first, PartFinder parts) {
        super(first.toString());
        this.first = first;
        this.parts = parts;
    }

    @Override
    public InputStream open() throws IOException {
        return open(first);
    }

    /**
     * Opens a part, after looking for its successor. The finder caches that answer, which prevents a race: a running
     * node could append to this part after it was read and then start the next part, and the appended lines would be
     * skipped.
     */
    private InputStream open(Path file) throws IOException {
        parts.next(file);
        return Files.newInputStream(file);
    }

    @Override
    public @Nullable Part partAfter(String file) throws IOException {
        Path next = parts.next(Path.of(file));
        if (next == null) {
            parts.checkNoGapAfter(Path.of(file));
            return null;
        }
        try {
            return new Part(next.toString(), open(next));
        } catch (NoSuchFileException e) {
            Path compressed = Path.of(next + ".gz"); // compressed since the finder saw it
            if (!Files.exists(compressed)) {
                throw e;
            }
            return new Part(compressed.toString(), open(compressed));
        }
    }

    @Override
    public boolean isRereadable() {
        return true;
    }
}
