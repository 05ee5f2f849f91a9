package dev.checkedraft.plantedbugs;

import dev.checkedraft.mutation.EditedClasses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Compiles and loads the Java core with a planted bug. */
final class PlantedCore {
    /** The sources of the core, relative to this module's directory, in which tests run. */
    private static final Path CORE = Path.of("../impl/core/src/main/java/dev/checkedraft/core");

    private static final Path CORE_TESTS = Path.of("../impl/core/src/test/java/dev/checkedraft/core");
    /** The output directory of this JVM. Another one may be planting the same bug. */
    private static final Path OUTPUT = Path.of(
            "../tools/cli/target/planted", Long.toString(ProcessHandle.current().pid()));

    private static final String OWN = "dev.checkedraft.";

    private PlantedCore() {}

    /** Compiles the source files that a bug changes, and returns the directory with their classes. */
    static Path compile(Bug bug) throws IOException {
        Map<String, String> sources = new LinkedHashMap<>();
        for (Bug.Edit edit : bug.edits()) {
            String text = sources.getOrDefault(edit.file(), Files.readString(CORE.resolve(edit.file())));
            sources.put(edit.file(), edit.apply(text));
        }
        return EditedClasses.compile(sources, OUTPUT.resolve(bug.id()));
    }

    /** The directory for the correct core. It is empty, since no class differs. */
    static Path correct() throws IOException {
        return Files.createDirectories(OUTPUT.resolve("correct"));
    }

    /** Compiles the core's own tests, and returns the directory with their classes. */
    static Path compileTests() throws IOException {
        Map<String, String> sources = new LinkedHashMap<>();
        for (Path file : javaFiles(CORE_TESTS)) {
            sources.put(file.getFileName().toString(), Files.readString(file));
        }
        return EditedClasses.compile(sources, OUTPUT.resolve("tests"));
    }

    /**
     * Creates a class loader for the project's classes that depend on the core. Classes in the given directories
     * replace those of the same name.
     */
    static ClassLoader loader(Path... folders) {
        boolean shares = Stream.of(folders).noneMatch(PlantedCore::hasSharedClass);
        return new EditedClasses(name -> shares ? EditedClasses.dependsOnCore(name) : name.startsWith(OWN), folders);
    }

    /** Nothing can be shared if the bug is in one of the shared classes. */
    private static boolean hasSharedClass(Path folder) {
        Path core = folder.resolve(Path.of("dev", "checkedraft", "core"));
        try (Stream<Path> files = Files.isDirectory(core) ? Files.list(core) : Stream.empty()) {
            return files.anyMatch(file -> !EditedClasses.dependsOnCore(OWN + "core." + file.getFileName()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Path> javaFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".java"))
                    .sorted()
                    .toList();
        }
    }
}
