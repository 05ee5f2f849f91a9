package dev.checkedraft.testkit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import dev.checkedraft.mutation.EditedClasses;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.reporting.ReportEntry;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs one test of the package {@code example} with jqwik, on an edited copy of the sources, and keeps its outcome. */
final class ExampleRun implements TestExecutionListener {
    static final Path SOURCES = Path.of("src/test/java/example");

    /** Replaces text that occurs exactly once in a class. */
    record Edit(String className, String text, String replacement) {}

    private Throwable failure = null;
    private String report = "";

    private ExampleRun() {}

    static Path source(String className) {
        return SOURCES.resolve(className + ".java");
    }

    /** @param test such as {@code BankTest#matchesModel} */
    static ExampleRun of(String test, List<Edit> edits, int seed, Path scratch)
            throws IOException, ClassNotFoundException {
        return of(test, edits, seed, scratch, Map.of());
    }

    /** @param core the edited files of the core, by name */
    static ExampleRun of(String test, List<Edit> edits, int seed, Path scratch, Map<String, String> core)
            throws IOException, ClassNotFoundException {
        String[] names = test.split("#", 2);
        Map<String, String> sources = new HashMap<>(core);
        sources.put(
                names[0] + ".java",
                Files.readString(source(names[0])).replace("@Property(", "@Property(seed = \"" + seed + "\", "));
        for (Edit edit : edits) {
            String file = edit.className + ".java";
            String source = sources.getOrDefault(file, Files.readString(source(edit.className)));
            sources.put(file, EditedClasses.replaceOnce(file, source, edit.text, edit.replacement));
        }
        ExampleRun run = new ExampleRun();
        Path classes = EditedClasses.compile(sources, Files.createTempDirectory(scratch, "example"));
        ClassLoader loader = new EditedClasses(
                name -> name.startsWith("example.") || (!core.isEmpty() && EditedClasses.dependsOnCore(name)), classes);
        run.launch(loader.loadClass("example." + names[0]), names[1]);
        return run;
    }

    private void launch(Class<?> testClass, String name) {
        Method method = Stream.of(testClass.getDeclaredMethods())
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectMethod(testClass, method))
                                .configurationParameter("jqwik.database", "")
                                .configurationParameter("jqwik.reporting.usejunitplatform", "true")
                                // The default is a time limit, which would depend on the machine.
                                .configurationParameter("jqwik.shrinking.default", "FULL")
                                .build(),
                        this);
    }

    @Override
    public void reportingEntryPublished(TestIdentifier test, ReportEntry entry) {
        report += String.join("\n", entry.getKeyValuePairs().values());
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        if (test.isTest()) {
            failure = result.getThrowable().orElse(null);
        }
    }

    boolean hasFailed() {
        return failure != null;
    }

    String message() {
        // Our own build wraps a property's error to add its seed. Users see the error itself.
        String message = String.valueOf(failure.getMessage());
        return message.startsWith("with RAFT_SEED=")
                ? String.valueOf(failure.getCause().getMessage())
                : message;
    }

    /** The shrunk sample, as our build prints it. */
    String sample() {
        String message = failure.getMessage();
        if (!message.contains("]:\n")) {
            throw new AssertionError("the test failed without a sample", failure);
        }
        return message.substring(message.indexOf('[') + 1, message.indexOf("]:\n"));
    }

    /** The number of the try that failed. */
    int tries() {
        return Integer.parseInt(reported("tries = (\\d+)", "1"));
    }

    /** The length of the shrunk parameter {@code steps}; 0 if the test has none. */
    int steps() {
        String list = reported("steps:\\s*\\[([^]]*)]", "");
        return list.isBlank() ? 0 : list.split(",", -1).length;
    }

    private String reported(String pattern, String otherwise) {
        return Pattern.compile(pattern)
                .matcher(report)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse(otherwise);
    }
}
