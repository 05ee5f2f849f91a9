package dev.checkedraft.conform;

import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.OperatingSystemMXBean;
import dev.checkedraft.port.ProtocolException;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures how soon {@code conform} finds bugs of real implementations, and common mistakes, each injected into the Python port.
 * Prints one table. Compare it before and after a change to the random runs:
 *
 * <pre>mvn test -pl tools/tester -am -Dtest=SearchBenchmark -Dsurefire.failIfNoSpecifiedTests=false</pre>
 *
 * <p>{@code -Draft.bugs=} selects bugs by a regular expression, {@code -Draft.seeds=} sets the number of seeds, and
 * {@code -Draft.runs=} the maximum number of runs for each of them.
 */
class SearchBenchmark {
    private static final int SEEDS = Integer.getInteger("raft.seeds", 3);
    private static final int RUNS = Integer.getInteger("raft.runs", 100);
    private static final String SELECTED = System.getProperty("raft.bugs", ".*");

    @TempDir
    Path folder;

    /**
     * The search for a bug with one seed.
     *
     * @param run the first run that fails; above {@link #RUNS} if none does
     * @param seconds the CPU time until then, including that of the port
     */
    private record Search(int run, double seconds) {}

    @Test
    void printsRunsAndSecondsUntilEachBugIsFound() throws IOException, InterruptedException, ProtocolException {
        PortingKit.Language python = PortingKit.Language.PYTHON;
        assumeTrue(python.isHere(), "no interpreter here");
        List<PortingKit.Bug> bugs = Stream.concat(
                        PortingKit.bugs(PortingKit.BUGS_IN_USE).stream(), PortingKit.bugs(python).stream())
                .filter(bug -> bug.id().matches(SELECTED))
                .toList();
        System.out.println("| bug | runs | seconds | each seed |\n| --- | --- | --- | --- |");
        try (Interpreter interpreter = new Interpreter(python)) {
            for (PortingKit.Bug bug : bugs) {
                Path port = PortingKit.broken(python, bug, folder);
                List<Search> searches = new ArrayList<>();
                for (int seed = 1; seed <= SEEDS; seed++) {
                    searches.add(search(interpreter, port, bug, seed));
                }
                System.out.printf(
                        Locale.ROOT,
                        "| %s | %s | %.1f | %s |%n",
                        bug,
                        text(median(searches, Search::run)),
                        median(searches, Search::seconds),
                        String.join(
                                ", ",
                                searches.stream()
                                        .map(search -> text(search.run))
                                        .toList()));
            }
        }
    }

    private static Search search(Interpreter interpreter, Path port, PortingKit.Bug bug, int seed)
            throws IOException, InterruptedException {
        double begin = seconds(interpreter);
        ConformOptions options = ConformOptions.DEFAULT.withSeed(seed).withRuns(RUNS, ConformOptions.DEFAULT.steps());
        ConformReport report = check(interpreter, port, bug, options);
        assertNotEquals(ConformReport.Verdict.UNDECIDED, report.verdict(), report.text());
        boolean isFound = report.verdict() == ConformReport.Verdict.DOES_NOT_CONFORM;
        // Some bugs show only in the totals of all runs.
        int run = !isFound ? RUNS + 1 : report.run() == 0 ? RUNS : report.run();
        return new Search(run, seconds(interpreter) - begin);
    }

    static ConformReport check(Interpreter interpreter, Path port, PortingKit.Bug bug, ConformOptions options)
            throws InterruptedException {
        ConformOptions its = options.withWorkers(1)
                .withPatience(PortingKit.PATIENCE, Duration.ZERO)
                .withExtras(bug.with());
        return new Conformance(() -> interpreter.launch(port), its).check(totals -> {});
    }

    private static double seconds(Interpreter interpreter) throws IOException {
        OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        return system.getProcessCpuTime() / 1e9 + interpreter.processorSeconds();
    }

    private static double median(List<Search> searches, ToDoubleFunction<Search> value) {
        return searches.stream().mapToDouble(value).sorted().toArray()[searches.size() / 2];
    }

    private static String text(double run) {
        return run > RUNS ? "none in " + RUNS : String.valueOf((int) run);
    }
}
