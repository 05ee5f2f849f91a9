package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A class of the package core that does not come from the proved sources is noticed, in a folder and in a jar. */
class RunningCoreTest {
    private static final String CORE = "dev/checkedraft/core/";
    private static final String LIST = "META-INF/checked-raft-core.sha256";

    @TempDir
    private Path directory;

    private Path sources;
    private final Map<String, String> built = new HashMap<>();

    @BeforeEach
    void build() throws IOException {
        sources = Files.createDirectory(directory.resolve("sources"));
        Files.writeString(sources.resolve("RaftNode.java"), "source");
        built.put(CORE + "RaftNode.class", "class");
        built.put(LIST, line("RaftNode.java", "source") + line("RaftNode.class", "class"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acceptsWhatWasBuilt(boolean inJars) throws IOException {
        Files.writeString(sources.resolve(".#RaftNode.java"), "an editor's");
        assertEquals(List.of(), differences(inJars, Map.of("dev/checkedraft/text/Other.class", "")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noticesAnotherClass(boolean inJars) throws IOException {
        built.put(CORE + "RaftNode.class", "stale");
        assertNamesOnly("RaftNode.class", differences(inJars, Map.of()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noticesAClassOfThePackageElsewhere(boolean inJars) throws IOException {
        assertNamesOnly("Math.class", differences(inJars, Map.of(CORE + "Math.class", "")));
        assertNamesOnly("RaftNode.class", differences(inJars, Map.of(CORE + "RaftNode.class", "another")));
    }

    @Test
    void noticesAClassThatWasCompiledWithTheCoreFromAnotherFolder() throws IOException {
        built.put(CORE + "Math.class", "hides java.lang.Math");
        built.merge(LIST, line("Math.class", "hides java.lang.Math"), String::concat);
        assertNamesOnly("Math.class", differences(true, Map.of()));
    }

    @Test
    void noticesAClassForALaterJava() throws IOException {
        built.put("META-INF/versions/21/" + CORE + "RaftNode.class", "another");
        assertNamesOnly("RaftNode.class", differences(true, Map.of()));
    }

    @Test
    void noticesOtherSources() throws IOException {
        Files.writeString(sources.resolve("RaftNode.java"), "put back");
        assertNamesOnly("RaftNode.java", differences(true, Map.of()));
    }

    @Test
    void saysIfItCannotTell() throws IOException {
        built.remove(LIST);
        assertNamesOnly(LIST, differences(true, Map.of()));
    }

    private static void assertNamesOnly(String file, List<String> differences) {
        assertEquals(1, differences.size(), differences::toString);
        assertTrue(differences.get(0).contains(file), differences::toString);
    }

    private static String line(String name, String content) {
        return CoreSources.checksum(content.getBytes(StandardCharsets.UTF_8)) + " " + name + "\n";
    }

    private List<String> differences(boolean inJars, Map<String, String> other) throws IOException {
        List<URL> path = new ArrayList<>();
        for (Map<String, String> files : List.of(built, other)) {
            path.add((inJars ? jar(files) : folder(files)).toUri().toURL());
        }
        try (URLClassLoader loader = new URLClassLoader(path.toArray(URL[]::new), null)) {
            return RunningCore.differences(sources, Set.of("RaftNode"), loader);
        }
    }

    private Path folder(Map<String, String> files) throws IOException {
        Path folder = Files.createTempDirectory(directory, "classes");
        for (Map.Entry<String, String> file : files.entrySet()) {
            Files.createDirectories(folder.resolve(file.getKey()).getParent());
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
        return folder;
    }

    private Path jar(Map<String, String> files) throws IOException {
        Path jar = Files.createTempFile(directory, "a core", ".jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), new Manifest())) {
            for (Map.Entry<String, String> file : files.entrySet()) {
                out.putNextEntry(new JarEntry(file.getKey()));
                out.write(file.getValue().getBytes(StandardCharsets.UTF_8));
            }
        }
        return jar;
    }
}
