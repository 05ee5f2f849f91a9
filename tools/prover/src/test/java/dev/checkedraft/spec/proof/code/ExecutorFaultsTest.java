package dev.checkedraft.spec.proof.code;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.spec.manifest.JsonFile;
import dev.checkedraft.spec.proof.RepeatableContext;
import dev.checkedraft.spec.proof.code.EditedCore.Edit;
import dev.checkedraft.spec.proof.code.GeneratedPrograms.Judged;
import dev.checkedraft.spec.proof.code.GeneratedPrograms.Verdict;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An executor with one wrong rule proves that a generated method does not end as it does on the JVM. */
class ExecutorFaultsTest {
    private static final String PACKAGE = Executor.class.getPackageName();
    private static final Path SOURCES = Path.of("src/main/java", PACKAGE.replace('.', '/'));

    /** The programs are those of the seeds from 1, so many of each. */
    private static final int SEEDS = 10;

    private static final int TOGETHER = 200;

    /** What the solver has said. A fault changes the formulas of few programs. */
    private static final Map<Long, Boolean> REFUTED = new HashMap<>();

    @TempDir
    private static Path programs;

    record Faults(List<Edit> faults) {}

    static List<Edit> faults() throws IOException {
        return JsonFile.read(JavaGrammar.RESOURCES.resolve("executor-faults.json"), Faults.class)
                .faults();
    }

    /** Reports a rename at once, instead of in the nightly suite. */
    @ParameterizedTest
    @MethodSource("faults")
    void aFaultStillApplies(Edit fault) throws IOException {
        assertTrue(Files.readString(SOURCES.resolve(fault.file())).contains(fault.find()), fault::toString);
    }

    @ParameterizedTest
    @MethodSource("faults")
    @Tag("code") // up to 2,000 programs for each
    void aWrongRuleIsFound(Edit fault, @TempDir Path directory) throws IOException, ReflectiveOperationException {
        try (URLClassLoader loader = executorWith(fault, directory);
                RepeatableContext context = new RepeatableContext()) {
            Predicate<String> isRefuted = query -> REFUTED.computeIfAbsent(
                    (long) query.length() << 32 ^ query.hashCode(),
                    key -> Execution.isRefuted(query, GeneratedPrograms.EFFORT, context));
            Object wrong = loader.loadClass(Search.class.getName())
                    .getMethod("firstWrong", Path.class, Predicate.class)
                    .invoke(null, programs, isRefuted);
            assertNotEquals("", wrong, fault.toString());
            System.out.println(fault.find() + ": " + wrong);
        }
    }

    /** Loads this package anew, with one class compiled from its changed source. */
    private static URLClassLoader executorWith(Edit fault, Path directory) throws IOException {
        String text = Files.readString(SOURCES.resolve(fault.file()));
        Path file = Files.writeString(directory.resolve(fault.file()), text.replace(fault.find(), fault.replace()));
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", file.toString(), "-d", directory.toString()));
        URL[] classes = {directory.toUri().toURL(), classesOf(Executor.class), classesOf(Search.class)};
        return new URLClassLoader(classes, new ClassLoader(Search.class.getClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
                if (name.startsWith(PACKAGE + ".")) {
                    throw new ClassNotFoundException(name);
                }
                return super.loadClass(name, resolve);
            }
        });
    }

    private static URL classesOf(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Runs with the faulty executor. */
    public static final class Search {
        private Search() {}

        /** Which program is the first with a wrong verdict; "" if there is none. */
        public static String firstWrong(Path directory, Predicate<String> isRefuted)
                throws IOException, ReflectiveOperationException {
            for (int seed = 1; seed <= SEEDS; seed++) {
                GeneratedPrograms some = new GeneratedPrograms(seed, TOGETHER, directory.resolve("seed" + seed));
                for (int k = 0; k < TOGETHER; k++) {
                    if (some.judge(k, false, isRefuted).stream()
                            .map(Judged::verdict)
                            .anyMatch(Verdict.WRONG::equals)) {
                        return "program " + ((seed - 1) * TOGETHER + k + 1);
                    }
                }
            }
            return "";
        }
    }
}
