package dev.checkedraft.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the files, headings and classes that pages name exist, and so do the pages that sources name. */
class PagesTest {
    static final Path HOME = Path.of("..").toAbsolutePath().normalize();

    private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
    private static final Pattern ANCHOR = Pattern.compile("<a id=\"([^\"]+)\">");
    private static final Pattern CODE = Pattern.compile("(?ms)^```.*?^```|`[^`\n]*`");

    @Test
    void linksAreNotBroken() throws IOException {
        List<Path> pages = pages();
        assertTrue(pages.size() > 20, pages::toString);
        List<String> broken = new ArrayList<>();
        for (Path page : pages) {
            String text = CODE.matcher(Files.readString(page)).replaceAll("");
            for (MatchResult link : LINK.matcher(text).results().toList()) {
                String target = link.group(1);
                if (!target.contains("://") && !isValid(page, target)) {
                    broken.add(HOME.relativize(page) + ": " + target);
                }
            }
        }
        assertEquals(List.of(), broken);
    }

    private static final Pattern COMMENTED_COMMAND =
            Pattern.compile("(?m)^ *(\\$ )?(\\S+ \\| )?(\\S*raft|mvn|java|cargo|go|python3|node|git|export) .* # .*");

    /** An interactive zsh, the default shell of macOS, passes a comment to the command as arguments. */
    @Test
    void noCommandEndsWithAComment() throws IOException {
        List<Path> pages = new ArrayList<>(pages());
        pages.add(HOME.resolve("cluster/src/main/dist").resolve("README.md"));
        for (Path page : pages) {
            Matcher command = COMMENTED_COMMAND.matcher(Files.readString(page));
            assertFalse(command.find(), () -> page + ": " + command.group());
        }
    }

    /** A page's name or path, which may follow one of its headings in quotes. */
    private static final Pattern MENTION =
            Pattern.compile("(?:\"([A-Z][\\w ]+)\\\\?\" (?:in|of) )?(?<![\\w-])((?:[a-z-]+/)*[A-Z][A-Z-]+\\.md)");

    @Test
    void pagesNamedInMessagesAndCommentsExist() throws IOException {
        List<Path> pages = pages();
        List<String> broken = new ArrayList<>();
        int mentions = 0;
        for (Path source :
                files(".java", ".tla", ".lean", ".py", ".js", ".mjs", ".rs", ".go", ".cxx", ".json", ".txt", ".yml")) {
            String lines = Files.readString(source, StandardCharsets.ISO_8859_1)
                    .lines()
                    .filter(line -> line.contains(".md"))
                    .collect(Collectors.joining("\n"));
            for (MatchResult mention : MENTION.matcher(lines).results().toList()) {
                mentions++;
                if (!exists(mention, pages)) {
                    broken.add(HOME.relativize(source) + ": " + mention.group());
                }
            }
        }
        assertTrue(mentions > 100, "only " + mentions + " mentions of pages");
        assertEquals(List.of(), broken);
    }

    private static boolean exists(MatchResult mention, List<Path> pages) throws IOException {
        String heading = mention.group(1);
        for (Path page : pages) {
            if (page.endsWith(mention.group(2))
                    && (heading == null || headings(page).contains(anchor(heading)))) {
                return true;
            }
        }
        return false;
    }

    /** The index lists the pages for users, and the last section of ARCHITECTURE.md those for contributors. */
    @Test
    void tableOfContentsHasEveryPageOnce() throws IOException {
        Path index = HOME.resolve("docs/README.md");
        Path architecture = HOME.resolve("ARCHITECTURE.md");
        String internals = Files.readString(architecture).split("## Pages for contributors", -1)[1];
        List<Path> listed = Stream.concat(targets(index, Files.readString(index)), targets(architecture, internals))
                .sorted()
                .toList();
        List<Path> pages = pages().stream()
                .filter(page -> !page.equals(index) && !page.equals(HOME.resolve("README.md")))
                .toList();
        assertEquals(pages, listed);
    }

    private static Stream<Path> targets(Path page, String text) {
        return LINK.matcher(text)
                .results()
                .map(link -> page.resolveSibling(link.group(1)).normalize());
    }

    /** A class in backquotes, such as {@code sim/Simulation}, {@code Explorer.inputsAt} or {@code Log}. */
    private static final Pattern CLASS = Pattern.compile("`((?:[a-z]+/)?[A-Z]\\w*[a-z])(?:\\.\\w+)?`");

    private static final Pattern DEFINITION = Pattern.compile("(?m)^(\\w+)(?:\\(.*\\))? *==");

    @Test
    void namedClassesExist() throws IOException {
        Set<String> names = new HashSet<>();
        for (Path file : files(".java", ".js", ".mjs", ".tla")) {
            String name = file.getFileName().toString().replaceFirst("\\.\\w+$", "");
            names.add(name);
            names.add(file.getParent().getFileName() + "/" + name);
            if (file.toString().endsWith(".tla")) {
                DEFINITION.matcher(Files.readString(file)).results().forEach(found -> names.add(found.group(1)));
            }
        }
        List<String> missing = new ArrayList<>();
        for (String page : List.of("ARCHITECTURE.md", "CONTRIBUTING.md", "docs/PROOF.md")) {
            String text = Files.readString(HOME.resolve(page));
            // Before its table of tests, PROOF.md also names Lean definitions and arguments of --module.
            int onlyClassesFrom = page.equals("docs/PROOF.md") ? text.indexOf("### Tested") : 0;
            List<String> named = CLASS.matcher(text)
                    .results()
                    .filter(found ->
                            found.start() >= onlyClassesFrom || found.group(1).endsWith("Test"))
                    .map(found -> found.group(1))
                    .toList();
            assertTrue(named.size() > 10, page);
            named.stream().filter(name -> !names.contains(name)).forEach(name -> missing.add(page + ": " + name));
        }
        assertEquals(List.of(), missing);
    }

    private static boolean isValid(Path page, String target) throws IOException {
        int hash = target.indexOf('#');
        String path = hash < 0 ? target : target.substring(0, hash);
        Path file = path.isEmpty() ? page : page.resolveSibling(path).normalize();
        return Files.exists(file) && (hash < 0 || headings(file).contains(target.substring(hash + 1)));
    }

    /** The anchors that GitHub creates for headings, and those in the page itself. */
    private static Set<String> headings(Path page) throws IOException {
        Set<String> names = new HashSet<>();
        for (String line : Files.readAllLines(page)) {
            if (line.startsWith("#")) {
                names.add(anchor(line.replaceFirst("^#+ +", "")));
            }
            ANCHOR.matcher(line).results().forEach(anchor -> names.add(anchor.group(1)));
        }
        return names;
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT)
                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                .replace(' ', '-');
    }

    static List<Path> pages() throws IOException {
        return files(".md");
    }

    private static List<Path> files(String... endings) throws IOException {
        try (Stream<Path> files = Files.walk(HOME)) {
            return files.filter(file -> Stream.of(endings).anyMatch(file.toString()::endsWith))
                    // Pages in dist are written for the archive, where they have other neighbours.
                    .filter(file ->
                            !HOME.relativize(file).toString().matches("(.*/)?(target|dist|node_modules|\\.git)/.*"))
                    .sorted()
                    .toList();
        }
    }
}
