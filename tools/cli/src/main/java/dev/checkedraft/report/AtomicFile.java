package dev.checkedraft.report;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.ThreadLocalRandom;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Writes files atomically: a file has either its complete new contents or its old ones. */
public final class AtomicFile {
    private AtomicFile() {}

    /** Writes the contents of a file. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** Checks that a file can be written, before the long computation of its contents. Does nothing for null. */
    public static void check(@Nullable Path file) throws IOException {
        if (file == null || (Files.exists(file) && !Files.isRegularFile(file) && !Files.isDirectory(file))) {
            return;
        }
        if (Files.isDirectory(file)) {
            throw new FileSystemException(file + ": expected a file name, found a directory");
        }
        Path folder = target(file).getParent();
        if (folder == null || !Files.isDirectory(folder)) {
            throw new NoSuchFileException(file.toString(), null, "its directory does not exist");
        }
        if (!Files.isWritable(folder) || (Files.exists(file) && !Files.isWritable(file))) {
            throw new AccessDeniedException(file.toString());
        }
    }

    /** The file that a write replaces: the target of a symbolic link, or else the file itself. */
    private static Path target(Path file) throws IOException {
        return Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
    }

    /**
     * Replaces a file. The contents are first written to a new file in the same directory, which is then renamed.
     * Anything but a regular file, such as a pipe, is written directly.
     */
    public static void write(Path file, Content content) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            writeTo(file, file, content);
            return;
        }
        Path target = target(file);
        Path next = target.resolveSibling(
                ".raft-" + Long.toHexString(ThreadLocalRandom.current().nextLong()) + ".new");
        next.toFile().deleteOnExit(); // after Ctrl-C
        try {
            writeTo(next, file, content);
            Files.move(next, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (NoSuchFileException e) {
            throw new NoSuchFileException(file.toString(), null, "its directory does not exist");
        } catch (AccessDeniedException e) {
            throw new AccessDeniedException(file.toString());
        } finally {
            Files.deleteIfExists(next);
        }
    }

    /** Replaces a file's contents with this text, in UTF-8. */
    public static void writeString(Path file, String text) throws IOException {
        write(file, out -> out.write(text.getBytes(StandardCharsets.UTF_8)));
    }

    /**
     * Like {@link #check}, but first creates the file's directory if necessary.
     *
     * @throws IllegalArgumentException if a file is in the place of one of the directories
     */
    public static void prepare(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        Path existing = folder;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        if (existing != null && !Files.isDirectory(existing)) {
            throw new IllegalArgumentException(file + " cannot be written: " + existing + " is not a directory");
        }
        if (folder != null) {
            Files.createDirectories(folder);
        }
        check(file);
    }

    /** Like {@link #prepare}, for a directory that will receive files. */
    public static void prepareDirectory(Path directory) throws IOException {
        if (Files.exists(directory) && !Files.isDirectory(directory)) {
            throw new IllegalArgumentException(directory + ": expected a directory, found a file");
        }
        Files.createDirectories(directory);
        if (!Files.isWritable(directory)) {
            throw new AccessDeniedException(directory.toString());
        }
    }

    private static void writeTo(Path into, Path named, Content content) throws IOException {
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(into))) {
            content.writeTo(out);
        } catch (FileSystemException e) {
            throw e; // the path is invalid, which only the user can fix
        } catch (IOException e) {
            throw new OutputException(named.toString(), e);
        } catch (UncheckedIOException e) {
            throw new OutputException(named.toString(), e.getCause());
        }
    }
}
