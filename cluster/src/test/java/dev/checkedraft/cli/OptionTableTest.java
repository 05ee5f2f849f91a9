package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.report.ExitCode;
import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Runs options.txt, and checks that it covers every option. {@code -Draft.options=REGEX} selects rows by their command. */
class OptionTableTest {
    private static final Path HOME = Path.of("..");

    @TempDir
    private Path directory;

    /** Rows share their runs without an option. */
    private final Map<String, Observation> observed = new HashMap<>();

    @Test
    void everyOptionHasATest() throws IOException {
        Set<String> options = new TreeSet<>();
        addOptions(Main.commandLine("").getCommandSpec(), options);
        Stream.of(ConformOptions.class.getMethods())
                .map(Method::getName)
                .filter(name -> name.startsWith("with"))
                .forEach(name -> options.add("ConformOptions " + name));
        matches(HOME.resolve("action.yml"), "(?m)^  ([\\w-]+):\\n    description:")
                .forEach(name -> options.add("action.yml " + name));
        for (String page : List.of("raft", "docs/INSTALL.md", "docs/COMMANDS.md", "docs/LEAN.md")) {
            matches(HOME.resolve(page), "(?:`|#   )(RAFT_[A-Z_]+)").forEach(name -> options.add("environment " + name));
        }
        options.removeAll(tested());
        assertEquals(Set.of(), options, "add a row for each to cluster/src/test/resources/options.txt");
    }

    private static void addOptions(CommandSpec command, Set<String> options) {
        for (OptionSpec option : command.options()) {
            if (!option.hidden() && !option.usageHelp() && !option.versionHelp() && !option.inherited()) {
                options.add(command.qualifiedName().replaceFirst("^raft ", "") + " " + option.longestName());
            }
        }
        command.subcommands().values().forEach(subcommand -> addOptions(subcommand.getCommandSpec(), options));
    }

    private static Stream<String> matches(Path file, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(file))
                .results()
                .map(found -> found.group(1));
    }

    private static List<String> tested() throws IOException {
        return OptionRow.all().stream().flatMap(row -> row.options().stream()).toList();
    }

    @Test
    void referencesLeadToTestsThatUseTheOption() throws IOException {
        Map<String, Path> sources = new HashMap<>();
        for (String module : List.of("cluster", "tools/cli")) {
            try (Stream<Path> files = Files.walk(HOME.resolve(module + "/src/test/java"))) {
                files.forEach(file -> sources.put(file.getFileName().toString(), file));
            }
        }
        List<String> tested = tested();
        for (OptionRow row :
                OptionRow.all().stream().filter(OptionRow::isReference).toList()) {
            String target = row.expected().split(" ", 2)[1];
            if (row.expected().startsWith("as ")) {
                assertTrue(tested.contains(target) && !row.options().contains(target), row::toString);
                continue;
            }
            String[] test = target.split("\\.", 2);
            assertTrue(sources.containsKey(test[0] + ".java"), row::toString);
            String source = Files.readString(sources.get(test[0] + ".java"));
            assertTrue(source.contains("void " + test[1] + "("), row::toString);
            row.options().forEach(option -> assertTrue(source.contains(option.replaceFirst(".* ", "")), option));
        }
    }

    @TestFactory
    Stream<DynamicTest> quickRows() throws IOException {
        return rows("per-commit");
    }

    @TestFactory
    @Tag("long") // TLC, the solver and ports in Python
    Stream<DynamicTest> longRows() throws IOException {
        return rows("long");
    }

    @TestFactory
    @Tag("real-time") // time limits, sockets and sampled processes
    Stream<DynamicTest> realTimeRows() throws IOException {
        return rows("real-time");
    }

    private Stream<DynamicTest> rows(String suite) throws IOException {
        OptionInputs inputs = new OptionInputs(directory);
        Predicate<String> selected =
                Pattern.compile(System.getProperty("raft.options", "")).asPredicate();
        return OptionRow.all().stream()
                .filter(row -> row.suite().equals(suite) && selected.test(row.command()))
                .map(row -> DynamicTest.dynamicTest(row.command(), () -> check(row, inputs)));
    }

    private void check(OptionRow row, OptionInputs inputs) throws IOException {
        Observation with = observe(row, row.withAllOptions(), inputs);
        Predicate<Observation> passes;
        if (row.expected().equals("differs")) {
            assertTrue(with.exit() != ExitCode.USAGE && with.exit() != ExitCode.FAULT, with::toString);
            assertFalse(row.command().contains("{"), "a difference needs a run without the option");
            assertEquals(
                    with.repeatable(),
                    observe(row, row.withAllOptions(), inputs).repeatable());
            passes = other -> other.repeatable().equals(with.repeatable());
        } else {
            String pattern = row.expected().contains("$free")
                    ? row.expected().replace("$free", inputs.get("free").get(0))
                    : row.expected();
            passes = other -> other.shows(pattern);
            assertTrue(passes.test(with), () -> "no " + pattern + " in " + with);
        }
        for (String control : row.controls()) {
            Observation without = observed.containsKey(control) ? observed.get(control) : observe(row, control, inputs);
            assertFalse(passes.test(without), () -> "the row also passes as " + control + ": " + without);
        }
    }

    private Observation observe(OptionRow row, String line, OptionInputs inputs) throws IOException {
        Path out = Files.createTempDirectory(directory, "out");
        List<String> words = inputs.words(line, out);
        Observation run =
                (row.suite().equals("real-time") ? Observation.sampling(words) : Observation.of(words)).withFiles(out);
        observed.put(line, run);
        return run;
    }
}
