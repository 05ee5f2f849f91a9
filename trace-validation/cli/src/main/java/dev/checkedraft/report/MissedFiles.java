package dev.checkedraft.report;

import dev.checkedraft.trace.FirstLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Detects a file that a {@link RotatedFile} never opened, because the log was rotated twice between two polls. The only
 * evidence is a new <i>sibling</i>: a file in the same directory with a rotated name, such as {@code t.ndjson.1} or
 * {@code t-2026-01-31.ndjson}. A sibling may still be empty and get its lines later, so it is watched.
 *
 * <p>logrotate's {@code renamecopy} moves the log to a temporary name, copies it to a sibling, and deletes it. So an
 * open file that never became a sibling accounts for one sibling with the same contents.
 */
final class MissedFiles implements Closeable {
    /** The number or date that log rotation adds to a name. */
    private static final String SUFFIX = "[._-]\\d[\\dT_.:-]*";

    /** The maximum number of siblings to watch. Older ones are dropped. */
    private static final int MAX_WATCHED = 32;

    /** A sibling's inode and size. The size tells it from a later file that reuses the inode. */
    private record Version(Object identity, long size) {}

    /** A watched sibling, which may be a missed file, with the name under which it was found. */
    private record Suspect(String name, OpenLog file) {}

    private final Path path;
    private final String name;
    private final Pattern rotatedName;
    private final Deque<Suspect> suspects = new ArrayDeque<>();
    private Map<Version, Path> known;

    /** For each open file that was rotated, the identity of the sibling that it became or was copied to. */
    private final Map<Object, Object> rotatedTo = new HashMap<>();

    MissedFiles(Path path) {
        this.path = path;
        name = String.valueOf(path.getFileName());
        int extension = name.contains(".") ? name.lastIndexOf('.') : name.length();
        rotatedName = Pattern.compile(Pattern.quote(name) + SUFFIX + "|" + Pattern.quote(name.substring(0, extension))
                + SUFFIX + Pattern.quote(name.substring(extension)));
        known = siblings(path, rotatedName);
    }

    /**
     * Starts to watch the siblings that have appeared since the last call. Call this after each rotation.
     *
     * @param opened the identities of the files that are being read
     */
    void lookForSiblings(List<Object> opened) throws IOException {
        Map<Version, Path> before = known;
        Map<Path, Object> identities = new HashMap<>();
        before.forEach((version, file) -> identities.put(file, version.identity));
        known = siblings(path, rotatedName);
        rotatedTo.keySet().retainAll(opened);
        for (Map.Entry<Version, Path> sibling : known.entrySet()) {
            Object identity = sibling.getKey().identity;
            if (opened.contains(identity)) {
                rotatedTo.put(identity, identity);
            }
            boolean isKnown =
                    before.containsKey(sibling.getKey()) || identity.equals(identities.get(sibling.getValue()));
            if (!isKnown && !opened.contains(identity)) {
                watch(sibling.getValue(), opened);
            }
        }
    }

    private void watch(Path sibling, List<Object> opened) throws IOException {
        OpenLog file;
        try {
            file = OpenLog.open(sibling);
        } catch (FileSystemException e) {
            return; // It is being rotated again, which leads to another look, or it belongs to another user.
        }
        if (opened.contains(file.identity)) {
            file.close();
            return;
        }
        suspects.addLast(new Suspect(String.valueOf(sibling.getFileName()), file));
        if (suspects.size() > MAX_WATCHED) {
            suspects.removeFirst().file.close();
        }
    }

    /**
     * The name of a watched sibling that has lines of the followed trace; null if none has.
     *
     * @param hasHeader whether the followed trace has its header, so that a sibling with a header is another trace
     * @param renamed the open files that no longer have the followed name
     */
    @Nullable
    String withLines(BooleanSupplier hasHeader, List<OpenLog> renamed) throws IOException {
        for (Suspect suspect : List.copyOf(suspects)) {
            suspect.file.poll();
            FirstLine start = suspect.file.firstLine();
            // Unrelated traces are often named like t-2.ndjson, but hardly like t.ndjson.2.
            boolean isOurs = suspect.name.startsWith(name)
                    ? suspect.file.size() > 0 && !(start == FirstLine.HEADER && hasHeader.getAsBoolean())
                    : start == FirstLine.EVENT;
            if (isOurs && !dismissAsCopy(suspect, renamed)) {
                return suspect.name;
            }
        }
        return null;
    }

    /** Stops watching a sibling if it is the copy of an open file. Returns whether it is. */
    private boolean dismissAsCopy(Suspect suspect, List<OpenLog> renamed) throws IOException {
        Object identity = suspect.file.identity;
        for (OpenLog original : renamed) {
            if (identity.equals(rotatedTo.getOrDefault(original.identity, identity))
                    && suspect.file.isCopyOf(original)) {
                rotatedTo.put(original.identity, identity);
                suspects.remove(suspect);
                suspect.file.close();
                return true;
            }
        }
        return false;
    }

    /** The original size of the newest sibling in gzip format, modulo 2^32; negative if there is no such sibling. */
    long lastCompressedSize() throws IOException {
        Path newest = siblings(path, Pattern.compile("(" + rotatedName + ")\\.gz")).values().stream()
                .max(Comparator.comparingLong(file -> file.toFile().lastModified()))
                .orElse(null);
        if (newest == null) {
            return -1;
        }
        try (FileChannel file = FileChannel.open(newest)) {
            ByteBuffer trailer = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.LITTLE_ENDIAN);
            file.read(trailer, Math.max(0, file.size() - Integer.BYTES));
            return Integer.toUnsignedLong(trailer.getInt(0));
        } catch (FileSystemException e) {
            return -1; // It is being rotated again, or it belongs to another user.
        }
    }

    private static Map<Version, Path> siblings(Path path, Pattern rotatedName) {
        Map<Version, Path> found = new HashMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(path.resolveSibling("."))) {
            for (Path file : all) {
                try {
                    if (rotatedName.matcher(String.valueOf(file.getFileName())).matches()
                            && Files.isRegularFile(file)) {
                        found.put(new Version(GrowingFile.identity(file), Files.size(file)), file);
                    }
                } catch (FileSystemException e) {
                    // The file is being rotated again, and that rotation triggers another scan.
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            // Do without this check: a file can be followed even in a directory that cannot be listed.
        }
        return found;
    }

    @Override
    public void close() throws IOException {
        for (Suspect suspect : suspects) {
            suspect.file.close();
        }
    }
}
