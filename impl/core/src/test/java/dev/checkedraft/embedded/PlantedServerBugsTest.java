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
import java.util.List;
import java.util.Map;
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
    private static final Path MODULE = Path.of("");

    static List<ServerBug> bugs() throws IOException {
        return ServerBug.all(MODULE);
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(ServerBug bug, @TempDir Path folder) throws IOException, ReflectiveOperationException {
        compile(bug, folder);
        try (URLClassLoader loader = new ChangedClasses(folder)) {
            Throwable found = assertThrows(InvocationTargetException.class, () -> runTest(bug, loader))
                    .getCause();
            // The server itself may notice what the bug has done.
            assertTrue(found instanceof AssertionError || found instanceof IllegalStateException, found::toString);
            System.out.println(bug + ": " + found.getMessage());
        }
    }

    private static void runTest(ServerBug bug, ClassLoader loader) throws ReflectiveOperationException {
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

    private static void compile(ServerBug bug, Path folder) throws IOException {
        Set<String> files = new TreeSet<>();
        for (Map.Entry<String, String> source : bug.sources(MODULE).entrySet()) {
            files.add("" + Files.writeString(folder.resolve(source.getKey()), source.getValue()));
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
