package dev.checkedraft.conform;

import static dev.checkedraft.conform.PortingKit.Language.PYTHON;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.checkedraft.conform.ConformReport.Verdict;
import dev.checkedraft.conform.PortingKit.Bug;
import dev.checkedraft.conform.PortingKit.Edit;
import dev.checkedraft.port.ProtocolException;
import dev.checkedraft.schedule.Schedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Measures saved failures as regression tests. It saves a failure for each bug of the Python implementation, and replays
 * it after the fix, and with the bug after each edit in {@code harmless-edits.json}:
 *
 * <pre>mvn test -pl tools/tester -am -Dtest=SavedFailuresBenchmark -Dsurefire.failIfNoSpecifiedTests=false</pre>
 *
 * <p>{@code -Draft.bugs=}, {@code -Draft.edits=} and {@code -Draft.connections=} select by a regular expression, and {@code -Draft.seed=} sets the
 * seed of the tests that find the bugs.
 */
class SavedFailuresBenchmark {
    private static final Path RESOURCES = PortingKit.MODULE.resolve("../tools/tester/src/test/resources");

    private static final ConformOptions OPTIONS = ConformOptions.DEFAULT
            .withSeed(Long.getLong("raft.seed", 1))
            .withRuns(60, ConformOptions.DEFAULT.steps())
            .withWorkers(1)
            .withPatience(PortingKit.PATIENCE, Duration.ofSeconds(1));

    /** How the implementation is connected to the tester. */
    enum Connection {
        PORT(PYTHON.port),
        DESCRIBED(RESOURCES.resolve("ports/described.py")),
        UNDESCRIBED(PYTHON.folder.resolve("smallest.py"));

        private final String program;

        Connection(Path program) {
            this.program = program.toString();
        }
    }

    private static final String FIXED = "fixed: ";
    private static final String EDITED = "edited: ";
    private static final String PASSES = "passes";

    @TempDir
    Path folder;

    /** The number of replays with each outcome. */
    private final Map<String, Integer> outcomes = new TreeMap<>();

    @ParameterizedTest
    @EnumSource
    void savedFailurePassesOnlyOnceItsBugIsFixed(Connection connection)
            throws IOException, InterruptedException, ProtocolException {
        assumeTrue(PYTHON.isHere(), "no interpreter here");
        assumeTrue(connection.name().matches(System.getProperty("raft.connections", ".*")));
        List<Bug> edits = select(PortingKit.bugs(RESOURCES.resolve("harmless-edits.json")).stream(), "raft.edits");
        List<Bug> bugs = select(
                Stream.concat(PortingKit.bugs(PYTHON).stream(), PortingKit.bugs(PortingKit.BUGS_IN_USE).stream())
                        .filter(bug -> bug.with().isEmpty() && !SavedPortBugsTest.WITHOUT_SCHEDULE.contains(bug.id())),
                "raft.bugs");
        try (Interpreter interpreter = new Interpreter(PYTHON)) {
            Subject correct = new Subject(interpreter, connection, folder, Files.readString(PYTHON.port));
            for (Bug edit : edits) {
                ConformReport report = correct.with(edit).check(OPTIONS.withRuns(5, OPTIONS.steps()));
                assertTrue(report.verdict() == Verdict.CONFORMS, () -> edit + " is not harmless: " + report.text());
            }
            for (Bug bug : bugs) {
                measure(correct, bug, edits);
            }
        }
        outcomes.forEach((outcome, count) -> System.out.println(connection + ", " + outcome + ": " + count));
        assertTrue(100 * count(FIXED + PASSES) >= 95 * count(FIXED), outcomes::toString);
        assertTrue(100 * count(EDITED + PASSES) <= 5 * count(EDITED), outcomes::toString);
    }

    private static List<Bug> select(Stream<Bug> all, String property) {
        return all.filter(each -> each.id().matches(System.getProperty(property, ".*")))
                .toList();
    }

    private int count(String prefix) {
        return outcomes.entrySet().stream()
                .filter(outcome -> outcome.getKey().startsWith(prefix))
                .mapToInt(Map.Entry::getValue)
                .sum();
    }

    private void measure(Subject correct, Bug bug, List<Bug> edits) throws IOException, InterruptedException {
        Subject broken = correct.with(bug);
        ConformReport found = broken.check(OPTIONS);
        if (found.grade() == null || found.replayable() == null) {
            note(correct, bug.id(), "no failure to save");
            return;
        }
        Schedule saved = Schedule.parse(found.replayable().text());
        note(
                correct,
                bug.id(),
                FIXED + (correct.replay(saved).verdict() == Verdict.CONFORMS ? PASSES : "does not pass"));
        for (Bug edit : edits) {
            if (broken.allows(edit)) {
                note(correct, bug + " with " + edit, outcome(broken.with(edit), saved));
            }
        }
    }

    private static String outcome(Subject edited, Schedule saved) throws IOException, InterruptedException {
        // A schedule without findings starts no search, unless it has "require 0".
        ConformReport plain = edited.replay(saved.withFindings(List.of()).withRequired(Math.max(1, saved.required())));
        if (plain.verdict() == Verdict.DOES_NOT_CONFORM
                || (plain.verdict() == Verdict.UNDECIDED && saved.required() > 0)) {
            return EDITED + (plain.verdict() == Verdict.UNDECIDED ? "undecided" : "fails") + " without a search";
        }
        String skips = plain.totals().steps() < saved.size() ? ", with skips" : ", without skips";
        Verdict verdict = edited.replay(saved).verdict();
        if (verdict != Verdict.CONFORMS) {
            return EDITED + (verdict == Verdict.UNDECIDED ? "undecided" : "fails") + " after a search" + skips;
        }
        // An edit can make a bug unreachable. Such a pass still counts against the limit.
        ConformReport fresh = edited.check(OPTIONS.withPatience(PortingKit.PATIENCE, Duration.ZERO));
        return EDITED + PASSES + (fresh.verdict() == Verdict.CONFORMS ? ", as does a new test" : skips);
    }

    private void note(Subject subject, String what, String outcome) {
        System.out.println(subject.connection + ", " + what + ": " + outcome);
        outcomes.merge(outcome, 1, Integer::sum);
    }

    /** A version of raft.py, and how to run it. */
    private record Subject(Interpreter interpreter, Connection connection, Path folder, String source) {
        /** Whether the text that an edit replaces is still there. */
        boolean allows(Bug change) {
            return change.edits().stream().allMatch(edit -> source.contains(edit.find()));
        }

        Subject with(Bug change) {
            assertTrue(allows(change), change::id);
            String text = source;
            for (Edit edit : change.edits()) {
                text = text.replace(edit.find(), edit.replace());
            }
            return new Subject(interpreter, connection, folder, text);
        }

        ConformReport check(ConformOptions options) throws IOException, InterruptedException {
            return test(options).check(totals -> {});
        }

        ConformReport replay(Schedule schedule) throws IOException, InterruptedException {
            return test(OPTIONS).replay(schedule);
        }

        private Conformance test(ConformOptions options) throws IOException {
            Path own = Files.createTempDirectory(folder, "raft");
            Path raft = Files.writeString(own.resolve("raft.py"), source);
            Path program = connection == Connection.PORT
                    ? raft
                    : Files.copy(Path.of(connection.program), own.resolve("adapter.py"));
            return new Conformance(() -> interpreter.launch(program), options);
        }
    }
}
