package dev.checkedraft.report;

import dev.checkedraft.trace.FirstLine;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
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
 * <p>This works only while the latest renamed file stays a sibling. If a copy replaces that file, as with logrotate's
 * {@code compress} or {@code renamecopy}, a missed file would look like the copy of a file that was read.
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

    /** Matches a rotated name with or without a compressor's extension. */
    private final Pattern siblingName;

    private final Deque<Suspect> suspects = new ArrayDeque<>();
    private Map<Version, Path> known;

    /** Whether a sibling has ever appeared that is none of the open files. It may be compressed. */
    private boolean hasUnopenedSibling;

    MissedFiles(Path path) {
        this.path = path;
        name = String.valueOf(path.getFileName());
        int extension = name.contains(".") ? name.lastIndexOf('.') : name.length();
        rotatedName = Pattern.compile(Pattern.quote(name) + SUFFIX + "|" + Pattern.quote(name.substring(0, extension))
                + SUFFIX + Pattern.quote(name.substring(extension)));
        siblingName = Pattern.compile("(" + rotatedName + ")(\\.\\w+)?");
        known = siblings(path, siblingName);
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
        known = siblings(path, siblingName);
        for (Map.Entry<Version, Path> sibling : known.entrySet()) {
            Object identity = sibling.getKey().identity;
            boolean isKnown =
                    before.containsKey(sibling.getKey()) || identity.equals(identities.get(sibling.getValue()));
            if (!isKnown && !opened.contains(identity)) {
                hasUnopenedSibling = true;
                if (hasName(sibling.getValue(), rotatedName)) {
                    watch(sibling.getValue(), opened);
                }
            }
        }
    }

    /** Whether a renamed file was no sibling at the last {@link #lookForSiblings}, and another file may be its copy. */
    boolean isReplacedByCopy(OpenLog renamed) {
        return hasUnopenedSibling
                && known.keySet().stream().noneMatch(sibling -> sibling.identity.equals(renamed.identity));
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
     */
    @Nullable
    String withLines(BooleanSupplier hasHeader) throws IOException {
        for (Suspect suspect : suspects) {
            suspect.file.poll();
            FirstLine start = suspect.file.firstLine();
            // Unrelated traces are often named like t-2.ndjson, but hardly like t.ndjson.2.
            boolean isOurs = suspect.name.startsWith(name)
                    ? suspect.file.size() > 0 && !(start == FirstLine.HEADER && hasHeader.getAsBoolean())
                    : start == FirstLine.EVENT;
            if (isOurs) {
                return suspect.name;
            }
        }
        return null;
    }

    private static boolean hasName(Path file, Pattern pattern) {
        return pattern.matcher(String.valueOf(file.getFileName())).matches();
    }

    private static Map<Version, Path> siblings(Path path, Pattern siblingName) {
        Map<Version, Path> found = new HashMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(path.resolveSibling("."))) {
            for (Path file : all) {
                try {
                    if (hasName(file, siblingName) && Files.isRegularFile(file)) {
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
