package dev.checkedraft.conform;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the report of a test that passes, whose reader would otherwise not learn what was left unchecked. */
final class PassOutput {
    /** Each call site with the kinds of line that it has printed for replays. */
    private static final Set<List<String>> PRINTED = ConcurrentHashMap.newKeySet();

    private PassOutput() {}

    /** Prints the verdict and its details. A property replays many schedules, so it gets each kind of line only once. */
    static void print(ConformReport report) {
        // Skips this method and mustConform.
        String caller = StackWalker.getInstance()
                .walk(frames -> frames.skip(2).limit(1).toList())
                .toString();
        List<String> details = report.details().stream()
                .filter(line -> report.replayable() == null
                        || PRINTED.add(List.of(caller, line.replaceAll("\\d[\\d,]*|\".*\"", ""))))
                .toList();
        if (!details.isEmpty()) {
            System.err.println(report.text() + "\n  " + String.join("\n  ", details));
        }
    }
}
