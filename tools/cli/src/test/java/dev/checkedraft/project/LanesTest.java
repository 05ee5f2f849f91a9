package dev.checkedraft.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that every test runs in a lane of {@code .ci/run}, and every part each night. {@code ModelsTest} and {@code
 * MutantsTest} run all entries of all manifests, so every model and mutant is in a lane if these tests are.
 */
class LanesTest {
    private static final Path HOME = Path.of("..");

    /** The tag of the tests that the lane for every commit runs after the untagged ones. */
    private static final String SAVED = "saved";

    private static final Pattern TEST =
            Pattern.compile("(?m)^ *@(Test|TestFactory|ParameterizedTest|RepeatedTest|Property|Example)\\b");
    /** A condition under which JUnit skips a test, other than that the system is not Linux, on which the lanes run. */
    private static final Pattern DISABLED =
            Pattern.compile("(?m)^ *@(?:[a-z.]+)?(?:Disabled|Enabled(?!OnOs\\((?:OS\\.)?LINUX\\)))");

    private static final Pattern SLEEP = Pattern.compile("(?m)^[^\"\n]*\\bThread\\.sleep\\(");

    @Test
    void everyTagIsALaneAndEveryLaneHasTests() throws IOException {
        Set<String> lanes = new TreeSet<>(taggedParts());
        lanes.add(SAVED);
        assertEquals(
                List.of(), names(test -> !lanes.containsAll(test.tags())), "CONTRIBUTING.md lists the tags: " + lanes);
        Set<String> used = new TreeSet<>();
        testClasses().forEach(test -> used.addAll(test.tags()));
        assertEquals(lanes, used);
    }

    /** Maven runs the classes whose names end with Test. Benchmarks only measure, and are run by name. */
    @Test
    void mavenFindsEveryTestClass() throws IOException {
        assertEquals(List.of(), names(test -> !test.name().matches("\\w+(Test|Benchmark)")));
    }

    /** A part fails if one of its tests is skipped, which would only show when that part runs. */
    @Test
    void noTestIsDisabled() throws IOException {
        assertEquals(List.of(), names(test -> DISABLED.matcher(test.text()).find()), "make it a benchmark");
    }

    @Test
    void onlyTestsInRealTimeSleep() throws IOException {
        Predicate<TestClass> maySleep = test -> test.name().endsWith("Benchmark")
                || test.tags().contains("real-time")
                || test.tags().contains("browser");
        assertEquals(
                List.of(),
                names(maySleep.negate().and(test -> SLEEP.matcher(test.text()).find())));
    }

    @Test
    void nightlyWorkflowAndContributingListEveryPart() throws IOException {
        List<String> parts = new ArrayList<>(taggedParts());
        parts.addAll(words(".ci/run", "(?m)^parts=\\(\\S+ (.*)\\)$"));
        assertEquals(parts, words(".github/workflows/nightly.yml", "part: \\[(.*)]"));
        String page = Files.readString(HOME.resolve("CONTRIBUTING.md"));
        parts.forEach(part -> assertTrue(page.contains("\n| `" + part + "` |"), part));
    }

    private static List<String> taggedParts() throws IOException {
        return words(".ci/run", "(?m)^tagged_parts=\\((.*)\\)$");
    }

    private static List<String> words(String file, String list) throws IOException {
        return List.of(groups(Files.readString(HOME.resolve(file)), list).get(0).split(",? "));
    }

    private static List<String> groups(String text, String pattern) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private record TestClass(String name, String text) {
        List<String> tags() {
            return groups(text, "(?m)^ *@(?:[a-z.]+)?Tag\\(\"?([^\")]*)");
        }
    }

    private static List<String> names(Predicate<TestClass> which) throws IOException {
        return testClasses().stream().filter(which).map(TestClass::name).toList();
    }

    private static List<Path> modules(Path folder) throws IOException {
        List<Path> modules = new ArrayList<>();
        for (String name : groups(Files.readString(folder.resolve("pom.xml")), "<module>(.*)</module>")) {
            modules.addAll(modules(folder.resolve(name)));
        }
        return modules.isEmpty() ? List.of(folder) : modules;
    }

    private static List<TestClass> testClasses() throws IOException {
        List<TestClass> classes = new ArrayList<>();
        for (Path module : modules(HOME)) {
            String pom = Files.readString(module.resolve("pom.xml"));
            List<String> own = groups(pom, "<testSourceDirectory>(.*)</");
            Path sources = module.resolve(own.isEmpty() ? "src/test/java" : own.get(0));
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    String text = Files.readString(file);
                    if (TEST.matcher(text).find()) {
                        classes.add(new TestClass(file.getFileName().toString().replace(".java", ""), text));
                    }
                }
            }
        }
        assertTrue(classes.size() > 100, "test classes");
        return classes;
    }
}
