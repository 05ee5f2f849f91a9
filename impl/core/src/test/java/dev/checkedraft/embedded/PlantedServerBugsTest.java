package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each bug of {@code server-bugs.txt} is found within as many runs as {@link ServerPropertyTest} makes. */
@Tag("planted") // compiles and runs a server for each bug
class PlantedServerBugsTest {
    record Bug(String name, String file, String find, String replacement) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Bug> bugs() throws IOException {
        return Arrays.stream(Files.readString(Path.of("src/test/resources/server-bugs.txt"))
                        .split("\n\n", -1))
                .skip(1)
                .map(block ->
                        block.lines().map(line -> line.replace("\\n", "\n")).toList())
                .map(lines -> new Bug(lines.get(0), lines.get(1), lines.get(2), lines.get(3)));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(Bug bug, @TempDir Path folder) throws IOException, ReflectiveOperationException {
        compile(bug, folder);
        try (URLClassLoader loader = new ChangedClasses(folder)) {
            var run = loader.loadClass(ServerPropertyTest.class.getName())
                    .getMethod("run", int.class, int.class, double.class);
            Throwable found = assertThrows(
                            InvocationTargetException.class,
                            () -> run.invoke(null, 0, ServerPropertyTest.RUNS, ServerPropertyTest.CLOCK_ERROR))
                    .getCause();
            assertInstanceOf(AssertionError.class, found);
            System.out.println(bug + ": " + found.getMessage());
        }
    }

    private static void compile(Bug bug, Path folder) throws IOException {
        Path original = Path.of("src/main/java/dev/checkedraft", bug.file());
        String source = Files.readString(original);
        int at = source.indexOf(bug.find());
        assertEquals(List.of(true, at), List.of(at >= 0, source.lastIndexOf(bug.find())), "the text must occur once");
        Path changed = Files.writeString(
                folder.resolve(original.getFileName()), source.replace(bug.find(), bug.replacement()));
        String[] arguments = {
            "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", "" + folder, "" + changed
        };
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments));
    }

    /** Loads the project's classes anew, and those in the folder in place of the originals. */
    private static final class ChangedClasses extends URLClassLoader {
        ChangedClasses(Path folder) throws IOException {
            super(
                    new URL[] {url(folder), url(Path.of("target/classes")), url(Path.of("target/test-classes"))},
                    PlantedServerBugsTest.class.getClassLoader());
        }

        private static URL url(Path folder) throws IOException {
            return folder.toUri().toURL();
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            if (!name.startsWith("dev.checkedraft.")) {
                return super.loadClass(name, resolve);
            }
            Class<?> loaded = findLoadedClass(name);
            return loaded != null ? loaded : findClass(name);
        }
    }
}
