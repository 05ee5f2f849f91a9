package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Lists folders. */
public final class Folders {
    private Folders() {}

    /** The entries of a folder that satisfy a condition, sorted by name. */
    public static List<Path> list(Path folder, Predicate<Path> condition) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.filter(condition).sorted().toList();
        }
    }
}
