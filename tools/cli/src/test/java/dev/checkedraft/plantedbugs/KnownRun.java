package dev.checkedraft.plantedbugs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * The run that found a bug when {@code planted-bugs.txt} was written. Runs do not depend on earlier ones, so a search
 * for the bug starts with this one.
 */
final class KnownRun {
    /** The tables of planted bugs, and of the checks that find them. */
    static final Path TABLES = Path.of("../tools/cli/src/test/resources", "planted-bugs.txt");

    private KnownRun() {}

    /**
     * The number of the run, from a column of a table; 0 if no run found the bug, and while the tables are being
     * rewritten.
     */
    static int of(String section, String bug, String column) {
        String run = cell(section, bug, column).replaceFirst(", .*", "").replace(",", "");
        return run.matches("\\d+") ? Integer.parseInt(run) : 0;
    }

    /** What a table says of a bug in a column; "" if it lacks the bug, and while the tables are being rewritten. */
    static String cell(String section, String bug, String column) {
        if (Boolean.getBoolean("raft.rewrite")) {
            return "";
        }
        try {
            List<String[]> rows = GeneratedSections.read(TABLES, section)
                    .lines()
                    .map(line -> line.split(" \\| ", -1))
                    .toList();
            int place = List.of(rows.get(0)).indexOf(column);
            return rows.stream()
                    .filter(cells -> cells[0].equals("| " + bug))
                    .map(cells -> cells[place])
                    .findFirst()
                    .orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
