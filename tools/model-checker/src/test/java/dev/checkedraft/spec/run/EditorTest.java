package dev.checkedraft.spec.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.Cleanup;
import dev.checkedraft.spec.manifest.Model;
import dev.checkedraft.spec.manifest.SpecFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tla2sany.SANY;

/**
 * Every model opens in an editor. Its TLC searches for modules in the model's directory only, and for the configuration
 * under the module's name.
 */
class EditorTest {
    private static final SpecFiles SPEC = SpecFiles.in(Path.of("../../spec"));
    private static final Path MODELS = SPEC.root().resolve("models");

    @TempDir
    private Path temporary;

    @Test
    @Tag("long") // a JVM for each model
    void findsAllModulesInTheDirectoryOfTheModels() throws IOException, InterruptedException {
        Path output = temporary.resolve("output");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + temporary,
                "-cp",
                SpecFiles.codeSource(SANY.class).toString(),
                SANY.class.getName()));
        modules().forEach(module -> command.add(module + ".tla"));
        Process parser = new ProcessBuilder(command)
                .directory(MODELS.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Cleanup.watch(parser);
        assertEquals(0, parser.waitFor(), () -> read(output));
    }

    @Test
    void findsAConfigurationForEachModule() throws IOException {
        for (String module : modules()) {
            assertTrue(Files.isRegularFile(MODELS.resolve(module + ".cfg")), module);
        }
    }

    /** A link, not a copy, so that an editor checks the modules that the user edits. */
    @Test
    void linksToTheModulesOfTheSpec() throws IOException {
        try (Stream<Path> files = Files.list(MODELS)) {
            for (Path file : files.filter(Files::isSymbolicLink).toList()) {
                Path folder = Path.of(Files.exists(SPEC.atTop(file)) ? ".." : "../proof");
                assertEquals(folder.resolve(file.getFileName()), Files.readSymbolicLink(file));
                assertTrue(Files.isRegularFile(file), file + " is a broken link");
            }
        }
        assertTrue(Files.isSameFile(SPEC.root().resolve("Raft.tla"), MODELS.resolve("Raft.tla")));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Set<String> modules() throws IOException {
        return SPEC.models().all().stream().map(Model::module).collect(Collectors.toCollection(TreeSet::new));
    }
}
