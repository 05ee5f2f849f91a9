package dev.checkedraft.spec.proof.code;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Extracts, lists and checksums the core's source files. Unlike the rest of the package, this class works without javac. */
public final class CoreSources {
    public static final String NO_JAVAC = "the proof of the Java core needs javac: run raft with a JDK, not a JRE";

    private CoreSources() {}

    public static boolean hasJavac() {
        return ModuleLayer.boot().findModule("jdk.compiler").isPresent();
    }

    /** Extracts the packaged sources of the Java core to a temporary directory, and returns that. */
    public static Path extractCore() throws IOException {
        return extract("core");
    }

    /** Like {@link #extractCore}, for the server's safety kernel. */
    public static Path extractKernel() throws IOException {
        return extract("kernel");
    }

    private static Path extract(String name) throws IOException {
        Path directory = Cleanup.temporaryDirectory(name);
        SpecFiles.extract(CoreSources.class, "dev/checkedraft/spec/" + name, directory);
        return directory;
    }

    /** SHA-256, in hexadecimal. */
    public static String checksum(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    /** The Java files in a folder and its subfolders, sorted. Hidden files, such as editor backups, are skipped. */
    static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all =
                Files.isDirectory(folder) ? Files.walk(folder, FileVisitOption.FOLLOW_LINKS) : Stream.empty()) {
            List<Path> files = all.filter(file -> file.toString().endsWith(".java"))
                    .filter(file -> StreamSupport.stream(folder.relativize(file).spliterator(), false)
                            .noneMatch(name -> name.toString().startsWith(".")))
                    .sorted()
                    .toList();
            if (files.isEmpty()) {
                throw new IOException(folder + ": expected a folder with the core's sources, such as RaftNode.java");
            }
            return files;
        }
    }
}
