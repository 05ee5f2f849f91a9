package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each bug of {@code server-bugs.txt} is found: by the test that it names, or else within as many runs as {@link
 * ServerPropertyTest} makes.
 */
@Tag("planted") // compiles and runs a server for each bug
class PlantedServerBugsTest {
    record Edit(String file, String find, String replacement) {}

    /** @param test a class and its method without parameters; empty for the random runs */
    record Bug(String name, List<Edit> edits, String test) {
        static Bug of(List<String> lines) {
            List<Edit> edits = new ArrayList<>();
            int next = 1;
            for (; next + 2 < lines.size(); next += 3) {
                edits.add(new Edit(lines.get(next), lines.get(next + 1), lines.get(next + 2)));
            }
            return new Bug(lines.get(0), edits, next < lines.size() ? lines.get(next) : "");
        }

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
                .map(Bug::of);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(Bug bug, @TempDir Path folder) throws IOException, ReflectiveOperationException {
        compile(bug, folder);
        try (URLClassLoader loader = new ChangedClasses(folder)) {
            Throwable found = assertThrows(InvocationTargetException.class, () -> runTest(bug, loader))
                    .getCause();
            // The server itself may notice what the bug has done.
            assertTrue(found instanceof AssertionError || found instanceof IllegalStateException, found::toString);
            System.out.println(bug + ": " + found.getMessage());
        }
    }

    private static void runTest(Bug bug, ClassLoader loader) throws ReflectiveOperationException {
        if (bug.test().isEmpty()) {
            loader.loadClass(ServerPropertyTest.class.getName())
                    .getMethod("run", int.class, int.class, double.class)
                    .invoke(null, 0, ServerPropertyTest.RUNS, ServerPropertyTest.CLOCK_ERROR);
            return;
        }
        String[] names = bug.test().split("\\.", -1);
        String className = names.length == 2 ? "embedded." + names[0] : names[0] + "." + names[1];
        Class<?> type = loader.loadClass("dev.checkedraft." + className);
        Constructor<?> constructor = type.getDeclaredConstructor();
        Method method = type.getDeclaredMethod(names[names.length - 1]);
        AccessibleObject.setAccessible(new AccessibleObject[] {constructor, method}, true);
        method.invoke(constructor.newInstance());
    }

    private static void compile(Bug bug, Path folder) throws IOException {
        Set<String> files = new TreeSet<>();
        for (Edit edit : bug.edits()) {
            Path original = Path.of("src/main/java/dev/checkedraft", edit.file());
            Path changed = folder.resolve(original.getFileName());
            String source = Files.readString(files.add("" + changed) ? original : changed);
            int at = source.indexOf(edit.find());
            assertEquals(
                    List.of(true, at), List.of(at >= 0, source.lastIndexOf(edit.find())), "the text must occur once");
            Files.writeString(changed, source.replace(edit.find(), edit.replacement()));
        }
        Stream<String> options =
                Stream.of("-proc:none", "-cp", System.getProperty("java.class.path"), "-d", "" + folder);
        String[] arguments = Stream.concat(options, files.stream()).toArray(String[]::new);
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
