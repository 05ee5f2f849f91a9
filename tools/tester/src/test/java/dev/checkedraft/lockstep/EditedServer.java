package dev.checkedraft.lockstep;

import dev.checkedraft.lockstep.protocol.JavaServer;
import dev.checkedraft.lockstep.protocol.Line;
import dev.checkedraft.lockstep.scenario.TestCase;
import dev.checkedraft.mutation.EditedClasses;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Loads a second copy of the server, of its tests and of {@link JavaServer}, with some source files replaced. */
final class EditedServer {
    static final Path MODULE = Path.of("..", "impl", "core");
    static final Path SOURCES = MODULE.resolve("src/main/java/dev/checkedraft");

    private static final Pattern RELOADED =
            Pattern.compile("dev\\.checkedraft\\.(core|kernel|server|embedded|lockstep\\.protocol)\\..*");

    final ClassLoader loader;

    /** @param sources the edited files by name */
    EditedServer(Map<String, String> sources, Path temporary) throws IOException {
        Path classes = EditedClasses.compile(sources, Files.createTempDirectory(temporary, "server"));
        loader = new EditedClasses(RELOADED.asMatchPredicate(), classes, MODULE.resolve("target/test-classes"));
    }

    /** A new {@link JavaServer}. It answers with what it throws. */
    UnaryOperator<String> start() {
        try {
            Class<?> type = loader.loadClass(JavaServer.class.getName());
            Object server = type.getConstructor().newInstance();
            Method answer = type.getMethod("answer", String.class);
            return input -> invoke(answer, server, input);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static String invoke(Method answer, Object server, String input) {
        try {
            return (String) answer.invoke(server, input);
        } catch (InvocationTargetException e) {
            return Line.BROKEN + " by " + e.getCause();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The inputs up to the first that this server answers differently; null if there is none. */
    List<String> upToDifference(TestCase testCase) {
        UnaryOperator<String> server = start();
        for (int k = 0; k < testCase.size(); k++) {
            if (!Line.withoutComment(server.apply(testCase.inputs().get(k)))
                    .equals(testCase.answers().get(k))) {
                return testCase.prefix(k + 1).inputs();
            }
        }
        return null;
    }
}
