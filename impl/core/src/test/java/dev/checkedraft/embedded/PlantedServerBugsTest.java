package dev.checkedraft.embedded;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.mutation.EditedClasses;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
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
        EditedClasses.compile(bug.sources(MODULE), folder);
        ClassLoader loader = new EditedClasses(name -> name.startsWith("dev.checkedraft."), folder);
        Throwable found = assertThrows(InvocationTargetException.class, () -> runTest(bug, loader))
                .getCause();
        // The server itself may notice what the bug has done.
        assertTrue(found instanceof AssertionError || found instanceof IllegalStateException, found::toString);
        System.out.println(bug + ": " + found.getMessage());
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
}
