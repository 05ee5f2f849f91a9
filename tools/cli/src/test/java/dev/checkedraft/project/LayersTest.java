package dev.checkedraft.project;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that package-order.txt lists every package, and that each imports only those that are listed before it. */
class LayersTest {
    /** A package, or one of its types, in an import. */
    private static final Pattern IMPORT =
            Pattern.compile("(?m)^import (?:static )?dev\\.checkedraft\\.([a-z.]+)\\.[A-Z]");

    private static final Pattern PACKAGE = Pattern.compile("(?m)^package dev\\.checkedraft\\.([a-z.]+);");

    /** Our TLC is an old fork, and each package that uses it makes it harder to replace. Do not extend this list. */
    private static final Set<String> TLC_USERS = Set.of(
            "conform.explore",
            "explain",
            "replay",
            "replay.anyraft",
            "replay.eval",
            "replay.messages",
            "replay.safety",
            "replay.tlc",
            "report.tlaexport",
            "spec.evaluation",
            "spec.invariant",
            "spec.proof",
            "spec.proof.code",
            "spec.proof.lean",
            "spec.syntax",
            "spec.proof.translation",
            "spec.run",
            "spec.substitute",
            "spec.variant",
            "spec.variant.search",
            "spec.walk",
            "validate");

    private static final Pattern TLC_IMPORT = Pattern.compile("(?m)^import (?:static )?(?:tlc2|tla2sany|util)\\.");

    @Test
    void noFurtherPackageImportsTlc() throws IOException {
        assertEquals(
                List.of(),
                sources().stream()
                        .filter(source ->
                                TLC_IMPORT.matcher(source.text()).find() && !TLC_USERS.contains(source.inPackage()))
                        .map(Source::path)
                        .toList());
    }

    @Test
    void packagesImportOnlyEarlierPackages() throws IOException {
        List<String> order = listedPackages();
        List<String> wrong = new ArrayList<>();
        for (Source source : sources()) {
            int place = order.indexOf(source.inPackage());
            groups(IMPORT, source.text())
                    .filter(imported -> place >= 0 && order.indexOf(imported) > place)
                    .distinct()
                    .forEach(imported -> wrong.add(source.path() + " imports " + imported));
        }
        assertEquals(List.of(), wrong, "package-order.txt lists these packages after the one that imports them");
    }

    @Test
    void orderListsEachPackageOnce() throws IOException {
        assertEquals(
                sources().stream().map(Source::inPackage).distinct().sorted().toList(),
                listedPackages().stream().sorted().toList());
    }

    private static List<String> listedPackages() throws IOException {
        return Files.readAllLines(Path.of("../tools/cli/src/test/resources/package-order.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    private static Stream<String> groups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1));
    }

    private record Source(Path path, String text) {
        String inPackage() {
            return groups(PACKAGE, text).findFirst().orElseThrow();
        }
    }

    private static List<Source> sources() throws IOException {
        List<Source> sources = new ArrayList<>();
        for (String module : List.of(
                "tools/model-checker",
                "tools/prover",
                "impl/core",
                "impl/simulator",
                "trace-validation/validator",
                "tools/tester",
                "tools/cli",
                "testkit",
                "host",
                "cluster")) {
            try (Stream<Path> files = Files.walk(Path.of("..", module, "src", "main", "java", "dev"))) {
                for (Path file : files.filter(path -> path.toString().endsWith(".java"))
                        .sorted()
                        .toList()) {
                    sources.add(new Source(file, Files.readString(file)));
                }
            }
        }
        return sources;
    }
}
