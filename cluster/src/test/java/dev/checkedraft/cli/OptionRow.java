package dev.checkedraft.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A row of options.txt, whose header describes the format. */
record OptionRow(String suite, String command, String expected) {
    private static final Pattern MARKED = Pattern.compile("[\\[{](--[\\w-]+)[^\\]}]*[\\]}]");

    static List<OptionRow> all() throws IOException {
        List<OptionRow> rows = new ArrayList<>();
        String suite = "";
        for (String line : Files.readAllLines(Path.of("src/test/resources/options.txt"))) {
            if (line.startsWith("== ")) {
                suite = line.substring("== ".length());
                assertTrue(
                        List.of("per-commit", "long", "real-time", "elsewhere").contains(suite), line);
            } else if (!line.isBlank() && !line.startsWith("#")) {
                String[] sides = line.split(" ==> ", -1);
                assertEquals(2, sides.length, line);
                rows.add(new OptionRow(suite, sides[0], sides[1]));
            }
        }
        return rows;
    }

    boolean isReference() {
        return suite.equals("elsewhere");
    }

    /** The options that this row tests, each after its command, as in "cluster add --tls". */
    List<String> options() {
        int end = command.indexOf(isReference() && command.contains(" --") ? " --" : " ") + 1;
        Stream<String> names = isReference()
                ? Stream.of(command.substring(end).split(" ", -1))
                : MARKED.matcher(command).results().map(marked -> marked.group(1));
        return names.map(name -> command.substring(0, end) + name).toList();
    }

    String withAllOptions() {
        return unmarked(command);
    }

    /** The command without each option in square brackets. */
    List<String> controls() {
        return MARKED.matcher(command)
                .results()
                .filter(marked -> marked.group().startsWith("["))
                .map(marked -> unmarked(command.replace(" " + marked.group(), "")))
                .toList();
    }

    private static String unmarked(String line) {
        return line.replaceAll("[\\[\\]{}]", "");
    }
}
