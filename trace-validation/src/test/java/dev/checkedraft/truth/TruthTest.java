package dev.checkedraft.truth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.explain.Finding;
import dev.checkedraft.explain.Judge;
import dev.checkedraft.replay.ValidatorOptions;
import dev.checkedraft.report.CompleteTraces;
import dev.checkedraft.report.ExitCode;
import dev.checkedraft.report.TraceReport;
import dev.checkedraft.safety.rules.Acceptance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.truth.LabServer.Description;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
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
import org.checkerframework.checker.nullness.qual.Nullable;

/**
 * Judges the whole way from a run to its exit code by the truth. A safe run is never unsafe, unless its input breaks what
 * the header promises without showing that. An input that shows harm never passes, unless exactly that is accepted.
 */
class TruthTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** The names by which a user accepts each kind of harm. */
    private static final Map<Harm.Kind, Set<String>> RULES = Map.of(
            Harm.Kind.TWO_VOTES, Set.of("VoteRule"),
            Harm.Kind.TWO_LEADERS, Set.of("LeaderRule"),
            Harm.Kind.TWO_VALUES, Set.of("CommitRule", "LogRule"));

    /** The divergences that are themselves a second vote, in a response or in a state. */
    private static final String SECOND_VOTE = "HandleRequestVote: .*|Handle.*votedFor.*";

    private static final Set<String> ALL_RULES =
            Set.of("VoteRule", "LeaderRule", "LogRule", "UpToDateRule", "CommitRule");

    private enum Damage {
        NONE,
        END_CUT_OFF,
        BEGINNING_CUT_OFF,
        LINES_LOST,
        LINES_REPEATED
    }

    @Provide
    Arbitrary<Long> seeds() {
        return Arbitraries.randomValue(Random::nextLong);
    }

    @Property(tries = 40, shrinking = ShrinkingMode.OFF)
    void verdictsAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        Random random = new Random(seed);
        LabRun run = LabRun.of(random);
        checkAdapter(run, random);
        checkTrace(run, random);
        checkMessages(run, random);
    }

    /** Runs that once got a wrong verdict. */
    @Example
    void verdictsOfSavedRunsAgreeWithTheTruth() throws IOException {
        for (long run : List.of(
                118, 366, 384, 830, 1058, 1721, 100109, 100496, 100862, 102114, 103541, 203094, 205389, 218164, 222001,
                300392, 320287, 320716, 400952, 405926, 411812, 413443, 415313, 415694, 417219, 608906, 614644, 707690,
                718928, 801196, 906965, 911559, 1001061, 1007982, 1014693, 1017883, 1206868, 1307500)) {
            verdictsAgreeWithTheTruth(run * 0x9E3779B97F4A7C15L);
        }
        verdictsAgreeWithTheTruth(1137321225370405069L);
    }

    @Property(tries = 3000, shrinking = ShrinkingMode.OFF)
    @Tag("long") // thousands of runs
    void verdictsOfManyRunsAgreeWithTheTruth(@ForAll("seeds") long seed) throws IOException {
        verdictsAgreeWithTheTruth(seed);
    }

    private static <T> T any(T[] some, Random random) {
        return some[random.nextInt(some.length)];
    }

    // Adapters --------------------------------------------------------------------------------------------------------

    static void checkAdapter(LabRun run, Random random) {
        Description description = run.changesVoters() ? Description.STATES : any(Description.values(), random);
        Schedule schedule = Schedule.parse(run.schedule());
        LabServer.Observer observer = new LabServer.Observer();
        ConformOptions options =
                ConformOptions.DEFAULT.withFailOn(random.nextBoolean() ? Grade.UNSAFE : Grade.LOSES_DATA);
        ConformReport report = Conformance.redrive(() -> new LabServer(run, description, observer), options, schedule);
        String text = run + ", " + description + ": " + report.text() + " "
                + report.findings().stream().map(ConformReport.Finding::text).toList();
        if (run.isSafe()) {
            assertFalse(
                    report.findings().stream()
                            .anyMatch(finding -> finding.grade().isAtLeast(Grade.UNSAFE)),
                    text);
            assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), text);
            return;
        }
        Set<Harm.Kind> shown = new HashSet<>(observer.harm.kinds);
        shown.removeIf(kind -> !shows(description, kind, run)
                || (options.failOn() == Grade.LOSES_DATA && RULES.containsKey(kind) && kind != Harm.Kind.TWO_VALUES));
        if (!shown.isEmpty()) {
            assertNotEquals(ConformReport.Verdict.CONFORMS, report.verdict(), shown + " in " + text);
            // Accept all other findings by name.
            Harm.Kind kind = any(shown.stream().sorted().toArray(Harm.Kind[]::new), random);
            Set<String> known = new HashSet<>(ALL_RULES);
            known.addAll(List.of("applied", "StaleRead"));
            report.findings().stream()
                    .filter(finding -> finding.grade() == Grade.DEVIATES)
                    .forEach(finding -> known.add(finding.name()));
            known.removeAll(kind == Harm.Kind.TWO_VOTES || kind == Harm.Kind.TWO_LEADERS ? RULES.get(kind) : Set.of());
            ConformReport accepting = Conformance.redrive(
                    () -> new LabServer(run, description, observer), options.withKnown(known), schedule);
            assertNotEquals(
                    ConformReport.Verdict.CONFORMS, accepting.verdict(), kind + " with " + known + " in " + text);
        }
    }

    private static boolean shows(Description description, Harm.Kind kind, LabRun run) {
        return switch (kind) {
            case TWO_VOTES -> description.hasVotes;
            case TWO_LEADERS -> description.hasEntries;
            case TWO_VALUES -> true;
            // Any message without a description may be a snapshot.
            case SKIPPED_VALUE ->
                !run.options.contains("snapshots")
                        || (description.hasVotes && description.hasEntries && !run.options.contains("reads"));
        };
    }

    // Files -----------------------------------------------------------------------------------------------------------

    static void checkTrace(LabRun run, Random random) throws IOException {
        Recording whole = Recording.trace(run, random);
        Damage damage = random.nextInt(3) == 0 ? Damage.NONE : any(Damage.values(), random);
        List<Map<String, Object>> lines = damaged(whole.lines(), damage, random);
        boolean keepsPromise = damage != Damage.LINES_LOST || Harm.hasGapInTrace(whole.header(), lines);
        check(
                run,
                new Recording(whole.header(), lines),
                damage,
                keepsPromise,
                Harm.inTrace(whole.header(), lines),
                random);
    }

    static void checkMessages(LabRun run, Random random) throws IOException {
        String complete = run.changesVoters() ? "" : any(new String[] {"run", "run", "tail", ""}, random);
        Recording whole = Recording.messages(run, complete, random);
        Damage damage = any(Damage.values(), random);
        List<Map<String, Object>> lines = damaged(whole.lines(), damage, random);
        boolean keepsPromise = complete.isEmpty()
                || (damage != Damage.LINES_LOST && (damage != Damage.BEGINNING_CUT_OFF || complete.equals("tail")))
                || (complete.equals("run") && Harm.hasGapInMessages(lines));
        check(run, new Recording(whole.header(), lines), damage, keepsPromise, Harm.inMessages(lines), random);
    }

    private static <T> List<T> damaged(List<T> lines, Damage damage, Random random) {
        int from = random.nextInt(lines.size() + 1);
        int to = Math.min(lines.size(), from + any(new Integer[] {1, 3, 10, 40}, random));
        return switch (damage) {
            case NONE -> lines;
            case END_CUT_OFF -> lines.subList(0, to);
            case BEGINNING_CUT_OFF -> lines.subList(from / 2, lines.size());
            case LINES_LOST ->
                Stream.concat(lines.stream().limit(from), lines.stream().skip(to))
                        .toList();
            // One line that is there twice cannot be told from a message that arrives twice.
            case LINES_REPEATED ->
                to - from < 3
                        ? lines
                        : Stream.concat(lines.stream().limit(to), lines.stream().skip(from))
                                .toList();
        };
    }

    /** @param keepsPromise whether the input has what its header promises, or shows that it has not */
    private static void check(
            LabRun run, Recording input, Damage damage, boolean keepsPromise, Set<Harm.Kind> shown, Random random)
            throws IOException {
        Path folder = Files.createTempDirectory("truth");
        List<String> files = write(input, random.nextInt(4) == 0 ? run.servers : List.of(""), folder);
        TraceReport report = validate(files, null, true);
        Supplier<String> text = () -> run + ", " + damage + ", " + shown + ": " + report.explanation();
        assertNotEquals(ExitCode.USAGE, report.exit(), text);
        // Requests that count in a way of their own break the format. Only an empty or a reported log shows that.
        boolean beginsWithEntries = run.traits.contains(Trait.FIRST_SERVER_STARTS_WITH_ENTRY)
                || String.valueOf(input.header().get("initial")).contains("value=")
                || !input.lines().toString().contains("lastLogTerm=0");
        boolean isMisdescribed = run.traits.contains(Trait.ADVERTISES_NEXT_INDEX)
                && (damage != Damage.NONE
                        || (beginsWithEntries && !Harm.observes(input.header(), "log", "currentTerm")));
        if (run.isSafe() && keepsPromise && !isMisdescribed) {
            assertNotEquals(Grade.UNSAFE.label(), report.grade(), text);
        }
        if (run.isSafe() && damage == Damage.NONE) {
            // A gap that is not there would switch checks off.
            assertFalse(report.explanation().contains("missing or repeated"), text);
        }
        if (!shown.isEmpty()) {
            assertNotEquals(ExitCode.OK, report.exit(), text);
            Harm.Kind kind = any(shown.stream().sorted().toArray(Harm.Kind[]::new), random);
            Set<String> known = new HashSet<>(random.nextBoolean() ? ALL_RULES : Set.of());
            known.removeAll(RULES.get(kind));
            validate(files, Set.of(), false).found().stream()
                    .map(Finding::name)
                    .filter(name -> kind != Harm.Kind.TWO_VOTES || !name.matches(SECOND_VOTE))
                    .forEach(known::add);
            TraceReport accepting = validate(files, known, random.nextBoolean());
            assertNotEquals(
                    ExitCode.OK,
                    accepting.exit(),
                    () -> kind + " with " + known + " in " + run + ", " + damage + ": " + accepting.explanation());
        }
        for (String file : files) {
            Files.delete(Path.of(file)); // they stay after a failure
        }
        Files.delete(folder);
    }

    /** Writes a file for each of these servers, or one for the name "". */
    private static List<String> write(Recording input, List<String> servers, Path folder) throws IOException {
        List<String> files = new ArrayList<>();
        for (String server : servers) {
            List<String> text = new ArrayList<>(List.of(JSON.writeValueAsString(input.header())));
            for (Map<String, Object> line : input.lines()) {
                if (server.isEmpty() || server.equals(line.getOrDefault("node", line.get("from")))) {
                    text.add(JSON.writeValueAsString(line));
                }
            }
            files.add(Files.write(folder.resolve("t" + server), text).toString());
        }
        return files;
    }

    private static TraceReport validate(List<String> files, @Nullable Set<String> known, boolean failsOnlyIfUnsafe) {
        ValidatorOptions all = ValidatorOptions.DEFAULT;
        ValidatorOptions options = new ValidatorOptions(50, all.messages(), all.bytes(), false);
        Acceptance acceptance =
                new Acceptance(known == null ? Set.of() : known, failsOnlyIfUnsafe ? Grade.UNSAFE : Grade.DEVIATES);
        return new CompleteTraces(new Judge(options, acceptance, known != null), Set.of()).run(files);
    }
}
