package dev.checkedraft.spec.manifest;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Copies of the spec, for tests to change. */
public final class SpecCopy {
    /** The project's spec, with all modules at the top. Tests share it, so they must not change it. */
    public static final SpecFiles ORIGINAL = extract();

    private SpecCopy() {}

    private static SpecFiles extract() {
        try {
            return SpecFiles.extract();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Copies the spec's files into a directory, over files of the same names. */
    public static SpecFiles of(SpecFiles spec, Path directory) throws IOException {
        List<Path> folders = new ArrayList<>(spec.folders());
        if (Files.isDirectory(spec.root().resolve("lean"))) {
            try (Stream<Path> lean = Files.walk(spec.root().resolve("lean"))) {
                lean.filter(Files::isDirectory).forEach(folders::add);
            }
        }
        for (Path folder : folders) {
            Path target = directory.resolve(spec.root().relativize(folder).toString());
            Files.createDirectories(target);
            try (Stream<Path> files = Files.list(folder)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    Files.copy(
                            file,
                            target.resolve(folder.relativize(file).toString()),
                            StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        return SpecFiles.in(directory);
    }
}
