package dev.checkedraft.host.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** The content of a directory tree, by paths that begin with a slash. The path of a directory also ends with one. */
record Image(SortedMap<String, byte[]> files) {
    /** A directory with its content, or a backup with the files that SQLite would look for beside it. */
    Image only(String path) {
        SortedMap<String, byte[]> kept = new TreeMap<>(files);
        kept.keySet()
                .removeIf(name -> !name.equals(path) && !name.startsWith(path + "/") && !name.startsWith(path + "-"));
        return new Image(kept);
    }

    Image with(String path, byte[] content) {
        SortedMap<String, byte[]> changed = new TreeMap<>(files);
        changed.put(path, content);
        return new Image(changed);
    }

    /** Replaces a directory by this image. */
    void writeTo(Path root) throws IOException {
        deleteTree(root);
        Files.createDirectories(root);
        overwrite(root);
    }

    /** Writes the files in place, as a program that has them open would see it. */
    void overwrite(Path root) throws IOException {
        for (Map.Entry<String, byte[]> file : files.entrySet()) {
            Path path = Path.of(root + file.getKey());
            if (file.getKey().endsWith("/")) {
                Files.createDirectories(path);
            } else if (!isMapped(file.getKey()) || !Files.exists(path)) {
                Files.createDirectories(path.getParent());
                Files.write(path, file.getValue());
            }
        }
    }

    static Image readFrom(Path root) throws IOException {
        SortedMap<String, byte[]> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(root)) {
            for (Path path : paths.skip(1).toList()) {
                if (Files.isDirectory(path)) {
                    files.put("/" + root.relativize(path) + "/", new byte[0]);
                } else {
                    files.put("/" + root.relativize(path), Files.readAllBytes(path));
                }
            }
        }
        return new Image(files);
    }

    /** SQLite writes its WAL index through mapped memory, which is not recorded. It rebuilds that file after a crash. */
    static boolean isMapped(String path) {
        return path.endsWith("-shm");
    }

    /** The name, length and checksum of each file. */
    String fingerprint() {
        List<String> parts = new ArrayList<>();
        files.forEach((path, content) -> {
            CRC32C checksum = new CRC32C();
            checksum.update(content);
            parts.add(
                    isMapped(path) ? path : path + ":" + content.length + ":" + Long.toHexString(checksum.getValue()));
        });
        return String.join(" ", parts);
    }

    static void deleteTree(Path root) throws IOException {
        if (Files.exists(root)) {
            try (Stream<Path> paths = Files.walk(root)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }
}
