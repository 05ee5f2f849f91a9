package dev.checkedraft.trace;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Finds the later parts of a node's trace: {@code trace-000002.ndjson} after {@code trace-000001.ndjson} and so on,
 * each perhaps compressed. Independent runs often have such names too, so a file's first line decides what the file is:
 *
 * <ul>
 *   <li>A file that starts with an event, or with a logged message, continues the trace before it.
 *   <li>A file that starts with a header is a separate trace.
 *   <li>An empty or unreadable file is a damaged part if it is in a node's directory, or if the next file starts with
 *       an event. Otherwise it is a separate trace, whose error does not affect the verdict on any other.
 * </ul>
 *
 * <p>A finder remembers what it has seen, so that it lists each directory and examines each file only once. Create a
 * new finder to see later changes. Thread-safe.
 */
public final class PartFinder {
    /** What each file that was examined starts with; empty if there is no such file. */
    private final Map<Path, Optional<FirstLine>> starts = new ConcurrentHashMap<>();

    /** For each file whose first line is {@link FirstLine#UNKNOWN}: whether it is a damaged part of a trace. */
    private final Map<Path, Boolean> damagedParts = new ConcurrentHashMap<>();

    /** For each directory, the numbers of the files that are named like parts. */
    private final Map<Path, NavigableSet<Integer>> numbers = new ConcurrentHashMap<>();

    /** The part that directly continues a file; null if there is none. */
    public @Nullable Path next(Path file) {
        int number = TraceRotation.number(file.toString());
        return number == 0 ? null : part(file, number + 1);
    }

    /** All later parts of the trace that a file belongs to, in order, even if a part between them is missing. */
    public List<Path> after(Path file) throws IOException {
        List<Path> parts = new ArrayList<>();
        for (Path part = nextExisting(file); part != null; part = nextExisting(part)) {
            parts.add(part);
        }
        return parts;
    }

    /** Throws if the trace goes on after this file, although the next part is missing. */
    public void checkNoGapAfter(Path file) throws IOException {
        Path later = next(file) == null ? nextExisting(file) : null;
        if (later != null) {
            throw new IOException(file.resolveSibling(TraceRotation.name(TraceRotation.number(file.toString()) + 1))
                    + ": this part of the trace is missing: restore it, or move " + later.getFileName()
                    + " and later parts away");
        }
    }

    /** The file with the next number, if it is neither a part of this trace nor starts with a header; else null. */
    public @Nullable Path unreadableNeighbor(Path file) {
        int number = TraceRotation.number(file.toString());
        Path neighbor = number == 0 ? null : existing(file, number + 1);
        return neighbor != null && next(file) == null && start(neighbor) == FirstLine.UNKNOWN ? neighbor : null;
    }

    /** The note that tells the user about an {@linkplain #unreadableNeighbor unreadable neighbor} of a trace. */
    public static String notAPart(Path neighbor, String trace) {
        return neighbor + " does not start with an event, so it is not read as a part of " + trace;
    }

    private @Nullable Path nextExisting(Path file) throws IOException {
        int number = TraceRotation.number(file.toString());
        if (number == 0 || existing(file, number + 1) != null) {
            return next(file);
        }
        Integer later = numbersBeside(file).higher(number);
        return later == null ? null : part(file, later);
    }

    /** The file with this number in the same directory, if it continues a trace; otherwise null. */
    private @Nullable Path part(Path sibling, int number) {
        Path file = existing(sibling, number);
        return file != null
                        && (start(file) == FirstLine.EVENT || (start(file) == FirstLine.UNKNOWN && isDamagedPart(file)))
                ? file
                : null;
    }

    /** The file with this number in the same directory, preferably the uncompressed one; null if there is none. */
    private @Nullable Path existing(Path sibling, int number) {
        String name = TraceRotation.name(number);
        Path plain = sibling.resolveSibling(name);
        Path compressed = sibling.resolveSibling(name + ".gz");
        return start(plain) != null ? plain : start(compressed) != null ? compressed : null;
    }

    /**
     * Whether a file with an unrecognized first line is a damaged part. Caches the same answer for the unrecognized
     * files that directly follow it.
     */
    private boolean isDamagedPart(Path file) {
        List<Path> unknown = new ArrayList<>();
        Path next = file;
        while (next != null && start(next) == FirstLine.UNKNOWN && !damagedParts.containsKey(next)) {
            unknown.add(next);
            next = existing(next, TraceRotation.number(next.toString()) + 1);
        }
        boolean isPart = TraceRotation.isOfNode(file)
                || (next != null && (start(next) == FirstLine.EVENT || damagedParts.getOrDefault(next, false)));
        unknown.forEach(each -> damagedParts.put(each, isPart));
        return isPart;
    }

    /** What a file starts with; null if there is no such file. */
    private @Nullable FirstLine start(Path file) {
        return starts.computeIfAbsent(file, PartFinder::readStart).orElse(null);
    }

    private static Optional<FirstLine> readStart(Path file) {
        return Files.isRegularFile(file)
                ? Optional.of(FirstLine.of(PipeSource.of(file.toString(), () -> Files.newInputStream(file), 0)))
                : Optional.empty();
    }

    private NavigableSet<Integer> numbersBeside(Path file) throws IOException {
        Path directory = file.resolveSibling(".");
        NavigableSet<Integer> found = numbers.get(directory);
        if (found == null) {
            found = new TreeSet<>();
            try (DirectoryStream<Path> siblings = Files.newDirectoryStream(directory)) {
                for (Path sibling : siblings) {
                    found.add(TraceRotation.number(String.valueOf(sibling.getFileName())));
                }
            }
            numbers.put(directory, found);
        }
        return found;
    }
}
