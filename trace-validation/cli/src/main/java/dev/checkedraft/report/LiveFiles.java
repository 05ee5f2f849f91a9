package dev.checkedraft.report;

import dev.checkedraft.text.PrintableText;
import dev.checkedraft.trace.TraceRotation;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Opens the files and pipes of a live validation. Once it is stopped, each ends with what was written by then. */
final class LiveFiles implements LiveValidation.Source {
    /** The time between checks whether a file has grown. */
    static final long POLL_NANOS = 50_000_000;

    /** Thrown by a read if the rest of what was written will not be read. */
    static final class Unread extends IOException {
        private static final long serialVersionUID = 1L;

        Unread(String reason) {
            super(reason);
        }
    }

    private final List<String> names;
    private final boolean grow;
    private final List<GrowingFile> open = new ArrayList<>();

    /** The size that each later part of a rotated trace had at the stop. */
    private final Map<Path, Long> partSizes = new HashMap<>();

    private final Set<String> ended = new HashSet<>();
    private volatile boolean isStopped;

    LiveFiles(List<String> names, boolean grow) {
        this.names = names;
        this.grow = grow;
    }

    @Override
    public synchronized InputStream open(String name, BooleanSupplier isAbandoned) throws IOException {
        if (name.equals("-")) {
            return new StoppablePipe(() -> System.in, false, () -> isStopped);
        }
        Path path = Path.of(name);
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            return new StoppablePipe(() -> Files.newInputStream(path), grow, () -> isStopped);
        }
        GrowingFile file = new GrowingFile(path, isAbandoned);
        open.add(file);
        if (isStopped || !grow) {
            file.end(partSizes.getOrDefault(path, Long.MAX_VALUE));
        }
        return file;
    }

    @Override
    public synchronized @Nullable InputStream openPart(Path part, BooleanSupplier isAbandoned) throws IOException {
        return isStopped && !partSizes.containsKey(part) ? null : open(part.toString(), isAbandoned);
    }

    @Override
    public synchronized void poll() throws IOException {
        for (String name : names) {
            if (TraceRotation.hasEnded(Path.of(name)) && ended.add(name)) {
                noteEnded(name);
            }
        }
        open.removeIf(file -> file.isClosed() && !file.wasTruncated());
        for (GrowingFile file : open) {
            file.poll();
        }
    }

    @Override
    public synchronized boolean wasTruncated(String name) {
        return open.stream().anyMatch(file -> file.wasTruncated() && file.path.equals(Path.of(name)));
    }

    /** Lists the parts first, so that every part with a successor is complete when it is measured. */
    @Override
    public synchronized void stop() throws IOException {
        isStopped = true;
        List<Path> parts = new ArrayList<>();
        for (String name : names) {
            parts.addAll(TraceRotation.after(Path.of(name)));
        }
        for (GrowingFile file : open) {
            parts.addAll(TraceRotation.after(file.path)); // the earlier parts may have been deleted
        }
        for (Path part : parts) {
            partSizes.put(part, Files.size(part));
        }
        for (GrowingFile file : open) {
            file.end(Long.MAX_VALUE);
        }
    }

    static void noteEnded(String trace) {
        System.err.println("raft: " + PrintableText.of(trace)
                + ": the node has stopped tracing, so its later steps are not checked");
    }
}
