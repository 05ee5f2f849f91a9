package dev.checkedraft.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.existing.RaftServer;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The schedules in the folders of {@code rafts}. Each begins with its verdict on that implementation: the grade and the name of
 * the worst finding, and then the names of the deviations that lead there. {@code -Draft.rewrite=true} writes these
 * lines anew.
 *
 * <pre>
 * # loses data: DifferentValues
 * # after HandleAppendEntries: sent.matchIndex
 * </pre>
 */
public final class ExampleSchedules {
    /** Tests run in {@code trace-validation}, or in a module within it. */
    public static final Path RAFTS = Files.isDirectory(Path.of("rafts")) ? Path.of("rafts") : Path.of("..", "rafts");

    private static final String CAUSE = "# after ";

    /** Later deviations mostly follow from the first ones. */
    private static final int MAX_CAUSES = 2;

    private ExampleSchedules() {}

    /** Returns the schedules in a folder. */
    public static List<Path> in(String folder) throws IOException {
        try (Stream<Path> files = Files.list(RAFTS.resolve(folder))) {
            return files.filter(file -> file.toString().endsWith(".schedule"))
                    .sorted()
                    .toList();
        }
    }

    /** The grade with which a schedule begins, or "conforms". */
    public static String grade(Path file) throws IOException {
        return Files.readAllLines(file).get(0).replaceFirst("^# ([^:]*).*", "$1");
    }

    /** Replays a schedule on these servers, and checks that they get the expected verdict. */
    public static void assertVerdict(Path file, Supplier<? extends RaftServer> servers) throws IOException {
        assertVerdict(file, Conformance.redrive(servers, ConformOptions.DEFAULT, Schedule.load(file)));
    }

    /** Checks that a replay of a schedule has the expected verdict. */
    public static void assertVerdict(Path file, ConformReport report) throws IOException {
        List<String> lines = Files.readAllLines(file);
        int length = 1
                + (int) lines.stream()
                        .skip(1)
                        .takeWhile(line -> line.startsWith(CAUSE))
                        .count();
        if (Boolean.getBoolean("raft.rewrite")) {
            Files.write(
                    file,
                    Stream.concat(verdict(report).stream(), lines.stream().skip(length))
                            .toList());
        } else {
            assertEquals(lines.subList(0, length), verdict(report), () -> file + ": " + report.text());
        }
    }

    private static List<String> verdict(ConformReport report) {
        if (report.findings().isEmpty()) {
            return List.of("# " + (report.verdict() == ConformReport.Verdict.CONFORMS ? "conforms" : report.text()));
        }
        ConformReport.Finding worst = report.findings().get(0);
        Stream<String> causes = report.findings().stream()
                .skip(1)
                .filter(finding -> worst.grade() != Grade.DEVIATES && finding.grade() == Grade.DEVIATES)
                .limit(MAX_CAUSES)
                .map(finding -> CAUSE + finding.name());
        return Stream.concat(Stream.of("# " + worst.grade().label() + ": " + worst.name()), causes)
                .toList();
    }
}
