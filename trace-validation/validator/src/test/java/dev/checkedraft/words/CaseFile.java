package dev.checkedraft.words;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A file of test cases, each with its input and the words that the project answers. {@code mvn -Pwords test} rewrites
 * these words.
 *
 * <pre>
 * ## the title
 * the input
 * &gt; the output
 * </pre>
 */
public final class CaseFile {
    /** Whether tests write their output, in place of comparing it. */
    public static final boolean REWRITES = Boolean.getBoolean("raft.rewrite");

    private static final String TITLE = "## ";
    private static final String OUTPUT = ">";

    private final Path file;
    private final List<String> introduction = new ArrayList<>();
    private final Map<String, List<String>> cases = new LinkedHashMap<>();

    private CaseFile(Path file) throws IOException {
        this.file = file;
        List<String> lines = introduction;
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            if (line.startsWith(TITLE)) {
                lines = new ArrayList<>();
                assertEquals(null, cases.put(line.substring(TITLE.length()), lines), file + " has twice " + line);
            } else if (!line.isEmpty()) {
                lines.add(line);
            }
        }
    }

    /** The file {@code words/NAME.txt} of the validator's test resources. */
    public static CaseFile named(String name) throws IOException {
        return new CaseFile(Path.of("validator/src/test/resources/words", name + ".txt"));
    }

    /** The file {@code words/NAME.txt} of the tester's test resources. */
    public static CaseFile ofTester(String name) throws IOException {
        return new CaseFile(Path.of("../tools/tester/src/test/resources/words", name + ".txt"));
    }

    public List<String> titles() {
        return List.copyOf(cases.keySet());
    }

    public List<String> input(String title) {
        return cases.get(title).stream()
                .filter(line -> !line.startsWith(OUTPUT))
                .toList();
    }

    /** For an input that is written in the file. */
    public void assertOutput(String title, String output) throws IOException {
        assertCase(title, String.join("\n", input(title)), output);
    }

    /** For an input that the test makes. The file shows it beside the output. */
    public void assertCase(String title, String input, String output) throws IOException {
        List<String> lines = new ArrayList<>();
        input.lines().filter(line -> !line.isEmpty()).forEach(lines::add);
        output.lines().forEach(line -> lines.add((OUTPUT + " " + line).stripTrailing()));
        if (REWRITES && !lines.equals(cases.put(title, lines))) {
            write();
        }
        assertEquals(
                String.join("\n", cases.getOrDefault(title, List.of())),
                String.join("\n", lines),
                file + ", " + title + ": if only the words differ, run mvn -Pwords test");
    }

    private void write() throws IOException {
        List<String> lines = new ArrayList<>(introduction);
        cases.forEach((title, own) -> {
            lines.addAll(lines.isEmpty() ? List.of(TITLE + title) : List.of("", TITLE + title));
            lines.addAll(own);
        });
        Files.write(file, lines);
    }
}
