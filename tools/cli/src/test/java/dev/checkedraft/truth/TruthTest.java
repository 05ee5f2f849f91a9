package dev.checkedraft.truth;

import static dev.checkedraft.truth.Sample.any;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.trace.TraceReader;
import dev.checkedraft.truth.ErringRun.Plot;
import dev.checkedraft.truth.LabServer.Description;
import dev.checkedraft.truth.Sample.Damage;
import dev.checkedraft.truth.Sample.Input;
import dev.checkedraft.truth.WaysIn.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import net.jqwik.api.statistics.Statistics;

/**
 * Judges every way from a run to its exit code by the truth. A safe run is never unsafe, unless lines are missing or
 * repeated, and the verdict says so. An input that shows harm never passes, unless exactly that is accepted.
 *
 * <p>There are two generators. A {@link LabRun} has known bugs and harmless habits, and its recordings may be damaged. An
 * {@link ErringRun} makes random mistakes, and is judged from its true states ({@link GradeCheck}).
 *
 * <p>A failure of the first names a file with its {@link Sample}. To keep it as a regression test, add it to the folder {@code truth}.
 */
class TruthTest {
    private static final Path SAVED = Path.of("../tools/cli/src/test/resources/truth");

    /** The names by which a user accepts each kind of harm. */
    private static final Map<Harm.Kind, Set<String>> RULES = Map.of(
            Harm.Kind.TWO_VOTES, Set.of("VoteRule"),
            Harm.Kind.TWO_LEADERS, Set.of("LeaderRule"),
            Harm.Kind.TWO_VALUES, Set.of("CommitRule", "LogRule"),
            Harm.Kind.COMMIT_BY_FEW, Set.of("CommitRule"),
            Harm.Kind.STALE_READ, Set.of());

    private static final List<String> ALL_RULES =
            List.of("VoteRule", "LeaderRule", "LogRule", "UpToDateRule", "CommitRule");

    private static final String FAIL_ON_UNSAFE = "--fail-on=unsafe";

    /** The number of lines that are appended to an unsafe trace, each alone. */
    private static final int APPENDED = 4;

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    @Property(tries = 15, shrinking = ShrinkingMode.OFF)
    void verdictsAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        check(Sample.of(new Random(seed)), new Random(seed));
    }

    @Property(tries = 2000, shrinking = ShrinkingMode.OFF)
    @Tag("long") // thousands of runs
    void verdictsOfManyRunsAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        verdictsAgreeWithTheTruth(seed);
    }

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void gradesOfRandomMistakesAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        // Only one run in six breaks a rule, so the small sample skips most of the others.
        Random random = new Random(seed);
        ErringRun run = ErringRun.from(random.nextLong());
        for (int k = 0; k < 5 && run.hasErred() && !new RunOracle(run).isBad(); k++) {
            run = ErringRun.from(random.nextLong());
        }
        new GradeCheck(run, random).checkAllForms();
    }

    @Property(tries = 4000, shrinking = ShrinkingMode.OFF)
    @Tag("long") // thousands of runs
    void gradesOfManyRandomMistakesAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        String outcome = new GradeCheck(ErringRun.from(seed), new Random(seed)).checkAllForms();
        Statistics.collect(outcome);
        Statistics.coverage(outcomes -> {
            outcomes.check(GradeCheck.LOSES_DATA).percentage(share -> share > 4);
            outcomes.check(GradeCheck.BREAKS_A_RULE).percentage(share -> share > 6);
            // A checker that confirms nothing would satisfy every other assertion.
            outcomes.check(GradeCheck.DEVIATES).percentage(share -> share > 25);
        });
    }

    @Property(tries = 6, shrinking = ShrinkingMode.OFF)
    void gradesOfEveryPlotAgreeWithTheTruth(@ForAll("seeds") long seed, @ForAll Plot plot) throws IOException {
        new GradeCheck(ErringRun.from(seed, plot), new Random(seed)).checkPlot();
    }

    /** Membership changes, restarted clusters, skewed clocks and {@code --known}. */
    @Property(tries = 1200, shrinking = ShrinkingMode.OFF)
    @Tag("long") // thousands of traces
    void gradesOfManyRunsOfEveryPlotAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        Random random = new Random(seed);
        ErringRun run = ErringRun.from(random.nextLong(), any(List.of(Plot.values()), random));
        Statistics.collect(new GradeCheck(run, random).checkPlot());
        Statistics.coverage(outcomes -> {
            Stream.of(Plot.values())
                    .forEach(plot -> outcomes.check(plot + " is bad").percentage(share -> share > 1));
            outcomes.check(Plot.CHANGES_VOTERS + " passes").percentage(share -> share > 5);
        });
    }

    /** Traces that start mid-run without messages, and servers that log different fields. */
    @Property(tries = 12, shrinking = ShrinkingMode.OFF)
    void guessesAccuseNoCorrectRun(@ForAll("seeds") long seed) throws IOException {
        checkStyle(seed);
    }

    @Property(tries = 1200, shrinking = ShrinkingMode.OFF)
    @Tag("long") // thousands of traces
    void guessesAccuseNoneOfManyCorrectRuns(@ForAll("seeds") long seed) throws IOException {
        Statistics.collect(checkStyle(seed));
        // A checker that decides nothing would satisfy every other assertion.
        Statistics.coverage(outcomes -> outcomes.check(GradeCheck.ACCEPTED).percentage(share -> share > 35));
    }

    private static String checkStyle(long seed) throws IOException {
        Random random = new Random(seed);
        ErringRun run = random.nextInt(4) == 0
                ? ErringRun.from(random.nextLong())
                : ErringRun.withoutMistakes(random.nextLong());
        boolean isMixed = random.nextBoolean();
        return new GradeCheck(run, random).checkStyle(!isMixed || random.nextBoolean(), isMixed);
    }

    /** A no-op of one server turns into a value. Both are committed, but no value is reported as applied. */
    @Example
    void committedNoOpAndValueDoNotConform() throws IOException {
        long seed = 1402759863706365716L;
        assertEquals(GradeCheck.LOSES_DATA, new GradeCheck(ErringRun.from(seed), new Random(seed)).checkAllForms());
    }

    /** A server loses an entry, and then sends the acknowledgement that it had held back. */
    @Example
    void lateAcknowledgementOfALostEntryDoesNotPass() throws IOException {
        for (long seed : List.of(-4739398250811682218L, 1485588896563828633L, -7733642184270791710L)) {
            GradeCheck check = new GradeCheck(ErringRun.withSeed(seed, Plot.PLAIN), new Random(seed));
            assertEquals(GradeCheck.BREAKS_A_RULE, check.checkAllForms());
        }
    }

    /** A server loses an entry, helps to elect a leader that lacks it, and only then acknowledges it. */
    @Example
    void lateAcknowledgementAfterAVoteAgainstItDoesNotPass() throws IOException {
        GradeCheck check = new GradeCheck(ErringRun.withSeed(8717291379254715019L, Plot.PLAIN), new Random(1));
        assertEquals(GradeCheck.BREAKS_A_RULE, check.checkAllForms());
    }

    /** A candidate understates its log, and a voter ignores that. */
    @Example
    void voteForAnUnderstatedLogDoesNotPass() throws IOException {
        GradeCheck check = new GradeCheck(ErringRun.withSeed(4197854413954896716L, Plot.PLAIN), new Random(1));
        assertEquals(GradeCheck.BREAKS_A_RULE, check.checkAllForms());
    }

    /** A deposed leader keeps its role for one step of the next term, whose real leader commits with a quorum. */
    @Example
    void laggingRoleDoesNotMakeACommitBad() throws IOException {
        ErringRun run = ErringRun.withSeed(-5451351218728333140L, Plot.PLAIN);
        assertFalse(new RunOracle(run).isBad());
        new GradeCheck(run, new Random(1)).checkAllForms();
    }

    /** A restart loses entries that were committed before the trace begins. Only "stored" can show that it must not. */
    @Example
    void lossOfStoredInitialEntriesDoesNotPass() throws IOException {
        ErringRun run = ErringRun.withSeed(5001287263041875623L, Plot.RESTARTS_ALL);
        assertEquals(Plot.RESTARTS_ALL + " is bad", new GradeCheck(run, new Random(1)).checkPlot());
    }

    /** Voters change a value in their logs. Only a trace that lists the entries can show that. */
    @Example
    void valueThatAVoterChangesDoesNotPassIfEntriesAreListed() throws IOException {
        ErringRun run = ErringRun.withSeed(5790035933593405018L, Plot.RESTARTS_ALL);
        assertEquals(Plot.RESTARTS_ALL + " is bad", new GradeCheck(run, new Random(1)).checkPlot());
    }

    @Example
    void announcedCommitWithoutAQuorumOfVotersDoesNotPass() throws IOException {
        ErringRun run = ErringRun.withSeed(-554460831584375508L, Plot.CHANGES_VOTERS);
        assertEquals(Plot.CHANGES_VOTERS + " is bad", new GradeCheck(run, new Random(1)).checkPlot());
    }

    /** Runs that once got a wrong verdict. */
    @Example
    @Tag("saved") // dozens of runs
    void verdictsOfSavedRunsAgreeWithTheTruth() throws IOException {
        try (Stream<Path> files = Files.list(SAVED)) {
            List<Path> saved = files.sorted().toList();
            assertFalse(saved.isEmpty(), SAVED + " is empty");
            for (Path file : saved) {
                check(Sample.read(file), new Random(1));
            }
        }
    }

    @Example
    @Tag("saved") // a hundred traces
    void tracesOfTheProjectPassOrFailAlikeInEveryWayIn() throws IOException {
        Path page = Files.createTempFile("truth", ".html");
        int count = 0;
        for (String folder : List.of(
                "../tools/cli/src/test/resources",
                "validator/src/test/resources",
                "../tools/tester/src/test/resources",
                "rafts")) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (Path file : files.filter(TruthTest::isTrace).sorted().toList()) {
                    WaysIn.assertAlike(file, page);
                    count++;
                }
            }
        }
        Files.delete(page);
        assertTrue(count > 80, count + " traces");
    }

    private static boolean isTrace(Path file) {
        if (!file.toString().endsWith(".ndjson")) {
            return false;
        }
        try (TraceReader reader = TraceReader.open(file)) {
            return reader.next() != null;
        } catch (IOException e) {
            return false; // a log of messages, or a test of a refusal
        }
    }

    static void check(Sample sample, Random random) throws IOException {
        Path folder = Files.createTempDirectory("truth");
        Path saved = folder.resolve("sample.json.gz");
        sample.write(saved);
        try {
            checkAdapter(sample, random);
            for (Input input : sample.inputs()) {
                checkFiles(sample.lab(), input, folder, random);
            }
        } catch (AssertionError e) {
            throw new AssertionError(saved + ", " + sample.lab() + ": " + e.getMessage(), e);
        }
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file); // they stay after a failure
            }
        }
        Files.delete(folder);
    }

    // Adapters --------------------------------------------------------------------------------------------------------

    private static void checkAdapter(Sample sample, Random random) {
        Lab lab = sample.lab();
        Schedule schedule = Schedule.parse(sample.schedule());
        LabServer.Observer observer = new LabServer.Observer();
        Supplier<LabServer> servers = () -> new LabServer(lab, sample.description(), observer);
        ConformOptions options = ConformOptions.DEFAULT.withFailOn(sample.failOn());
        ConformReport report = Conformance.redrive(servers, options, schedule);
        String text = sample.description() + ": " + report.text() + " "
                + report.findings().stream().map(ConformReport.Finding::text).toList();
        if (lab.isSafe()) {
            assertFalse(
                    report.findings().stream()
                            .anyMatch(finding -> finding.grade().isAtLeast(Grade.UNSAFE)),
                    text);
            assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), text);
            return;
        }
        Set<Harm.Kind> shown = new HashSet<>(observer.harm.kinds);
        shown.removeIf(kind -> !shows(sample.description(), kind, lab)
                || (options.failOn() == Grade.LOSES_DATA && RULES.containsKey(kind) && kind != Harm.Kind.TWO_VALUES));
        if (!shown.isEmpty()) {
            assertNotEquals(ConformReport.Verdict.CONFORMS, report.verdict(), shown + " in " + text);
            // Accept all other findings by name.
            Harm.Kind kind = any(shown.stream().sorted().toList(), random);
            Set<String> known = new HashSet<>(ALL_RULES);
            known.addAll(List.of("applied", "StaleRead"));
            report.findings().stream()
                    .filter(finding -> finding.grade() == Grade.DEVIATES)
                    .forEach(finding -> known.add(finding.name()));
            known.removeAll(kind == Harm.Kind.TWO_VOTES || kind == Harm.Kind.TWO_LEADERS ? RULES.get(kind) : Set.of());
            ConformReport accepting = Conformance.redrive(servers, options.withKnown(known), schedule);
            assertNotEquals(
                    ConformReport.Verdict.CONFORMS, accepting.verdict(), kind + " with " + known + " in " + text);
        }
    }

    private static boolean shows(Description description, Harm.Kind kind, Lab lab) {
        return switch (kind) {
            case TWO_VOTES -> description.hasVotes;
            case TWO_LEADERS -> description.hasEntries;
            // Any message without a description may be a snapshot.
            case SKIPPED_VALUE ->
                !lab.options().contains("snapshots")
                        || (description.hasVotes
                                && description.hasEntries
                                && !lab.options().contains("reads"));
            default -> true;
        };
    }

    // Files -----------------------------------------------------------------------------------------------------------

    private static void checkFiles(Lab lab, Input input, Path folder, Random random) throws IOException {
        List<String> files = input.write(lab.servers(), folder);
        Result graded = WaysIn.validate(files, List.of(FAIL_ON_UNSAFE));
        Supplier<String> text = () -> input.damage() + ": " + graded;
        if (lab.isSafe() && graded.isUnsafe() && !isMisdescribed(lab, input)) {
            assertTrue(lacksLines(input) && graded.needsWholeRecord(), text);
        }
        if (lab.isSafe() && input.damage() == Damage.NONE) {
            // A gap that is not there would switch checks off.
            assertFalse(graded.json().path("unchecked").toString().contains("missing or duplicated"), text);
        }
        for (Harm.Kind kind : harm(input)) {
            assertNotEquals(0, graded.exit(), () -> kind + " in " + text.get());
            List<String> others = ALL_RULES.stream()
                    .filter(rule -> !RULES.get(kind).contains(rule) && random.nextBoolean())
                    .toList();
            assertDoesNotPass(files, others, kind.toString(), random);
        }
        if (input.hasEvents() && !input.isSplit()) {
            WaysIn.assertAlike(Path.of(files.get(0)), folder.resolve("page.html"));
            for (int k = 0; k < APPENDED && graded.isUnsafe() && !input.lines().isEmpty(); k++) {
                Map<String, Object> line = furtherLine(input, random);
                assertDoesNotPass(input.with(line).write(lab.servers(), folder), List.of(), "appended " + line, random);
            }
        }
    }

    private static Set<Harm.Kind> harm(Input input) {
        if (!input.hasEvents()) {
            return Harm.inMessages(input.lines());
        }
        Set<Harm.Kind> kinds = Harm.inTrace(input.header(), input.lines());
        if (!lacksLines(input) && Harm.commitsByFew(input.header(), input.lines())) {
            kinds.add(Harm.Kind.COMMIT_BY_FEW);
        }
        if (!lacksLines(input) && Harm.answersStaleRead(input.lines())) {
            kinds.add(Harm.Kind.STALE_READ);
        }
        return kinds;
    }

    /** Whether an input is not as whole as its header says. */
    private static boolean lacksLines(Input input) {
        return input.damage() == Damage.LINES_LOST
                || input.damage() == Damage.LINES_REPEATED
                || (input.damage() == Damage.BEGINNING_CUT_OFF
                        && (input.hasEvents() || "run".equals(input.header().get("complete"))));
    }

    /** Requests that count in a way of their own break the format. Only an empty or a reported log shows that. */
    private static boolean isMisdescribed(Lab lab, Input input) {
        boolean beginsWithEntries = lab.traits().contains(Trait.FIRST_SERVER_STARTS_WITH_ENTRY)
                || String.valueOf(input.header().get("initial")).contains("value=")
                || !input.lines().toString().contains("lastLogTerm=0");
        return lab.traits().contains(Trait.ADVERTISES_NEXT_INDEX)
                && (input.damage() != Damage.NONE
                        || (beginsWithEntries && !Harm.observes(input.header(), "log", "currentTerm")));
    }

    /** Accepts all divergences and some rules, with and without {@code --fail-on}. */
    private static void assertDoesNotPass(List<String> files, List<String> rules, String why, Random random) {
        List<String> options =
                new ArrayList<>(WaysIn.validate(files, List.of("--go-on")).acceptingDivergences());
        rules.forEach(rule -> options.add("--known=" + rule));
        options.addAll(random.nextBoolean() ? List.of(FAIL_ON_UNSAFE) : List.of());
        Result result = WaysIn.validate(files, options);
        assertNotEquals(0, result.exit(), () -> why + " passes with " + options + ": " + result);
    }

    /** A line of the trace again, also of another server or in a later term, or one that reports nothing. */
    private static Map<String, Object> furtherLine(Input input, Random random) {
        Map<String, Object> line = new LinkedHashMap<>(any(input.lines(), random));
        Object other = any((List<?>) input.header().get("servers"), random);
        return switch (random.nextInt(6)) {
            case 0 -> line;
            case 1 -> Recording.object("event", "Restart", "node", other);
            case 2 ->
                Recording.object(
                        "event", "Ignore", "node", other, "state", Map.of("currentTerm", 1 + random.nextInt(9)));
            case 3 ->
                Recording.object(
                        "event",
                        "Lead",
                        "node",
                        other,
                        "state",
                        Map.of("currentTerm", 1 + random.nextInt(9), "role", "Leader"));
            case 4 -> {
                // A second bug, which looks like a lost line. The format allows no state in the events of reads.
                if (!String.valueOf(line.get("event")).endsWith("Read")) {
                    line.put("state", Map.of("currentTerm", 20 + random.nextInt(9)));
                }
                yield line;
            }
            default -> {
                line.put("node", other);
                yield line;
            }
        };
    }
}
