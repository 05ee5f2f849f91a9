package dev.checkedraft.truth;

import static dev.checkedraft.truth.Recording.object;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.checkedraft.conform.ConformOptions;
import dev.checkedraft.conform.ConformReport;
import dev.checkedraft.conform.Conformance;
import dev.checkedraft.safety.rules.Grade;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.truth.ErringRecording.Omission;
import dev.checkedraft.truth.Sample.Input;
import dev.checkedraft.truth.WaysIn.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.commons.io.FileUtils;

/**
 * Compares what {@code --fail-on unsafe} says of an {@link ErringRun}, in each form, with its oracles. A run that breaks
 * a rule never passes, unless the recording hides that. A run without a mistake is never unsafe.
 */
final class GradeCheck {
    static final String LOSES_DATA = "loses data";
    static final String BREAKS_A_RULE = "breaks a rule";
    static final String DEVIATES = "keeps the rules, and is graded deviates";
    static final String ACCEPTED = "is correct, and accepted";

    private final ErringRun run;
    private final RunOracle oracle;
    private final Random random;

    GradeCheck(ErringRun run, Random random) {
        this.run = run;
        this.random = random;
        oracle = new RunOracle(run);
    }

    /** Returns the kind of run, for statistics. */
    String checkAllForms() throws IOException {
        Result complete = check(ErringRecording.trace(run, Set.of(), false), oracle.isBad(), true);
        Set<Omission> omitted = Omission.draw(random);
        boolean showsAll = Omission.HIDE_NOTHING.containsAll(omitted);
        check(ErringRecording.trace(run, omitted, false), oracle.isBad() && showsAll, false);
        // In another interleaving, a commit may have its quorum, or a lost entry may have been replaced first.
        Result split = check(ErringRecording.trace(run, Set.of(), true), !oracle.harm.isEmpty(), true);
        check(ErringRecording.messages(run), !new MessageOracle(run).broken.isEmpty(), true);
        checkConform();
        if (oracle.isBad()) {
            return oracle.harm.isEmpty() ? BREAKS_A_RULE : LOSES_DATA;
        }
        String grade = complete.json().path("grade").asString("none");
        return complete.exit() == 0 && split.exit() != 0
                ? "keeps the rules, but passes only as one file"
                : "keeps the rules, and is graded " + grade;
    }

    /**
     * Checks the run in a {@link StyledRecording}. If the complete trace is accepted, no truthful part of it is accused, even
     * of a deviation. If the remaining lines show harm, they do not pass. Returns the outcome, for statistics.
     */
    String checkStyle(boolean startsMidRun, boolean isMixed) throws IOException {
        boolean isRight = !run.hasErred()
                && validate(ErringRecording.trace(run, Set.of(), false)).exit() == 0;
        Input styled = StyledRecording.draw(run, startsMidRun, isMixed, random);
        Result result = validate(styled);
        Supplier<String> text = () -> run + ": " + result + " for " + styled;
        assertFalse(
                result.exit() == 0
                        && !Harm.inTrace(styled.header(), styled.lines()).isEmpty(),
                text);
        if (!isRight) {
            return "has a mistake";
        }
        assertTrue(result.exit() == 0 || result.exit() == 3, text);
        return result.exit() == 0 ? ACCEPTED : "is correct, and undecided";
    }

    private Result validate(Input input) throws IOException {
        Path folder = Files.createTempDirectory("truth");
        try {
            return WaysIn.validateWithOnly(input.write(run.servers, folder), List.of());
        } finally {
            FileUtils.deleteDirectory(folder.toFile());
        }
    }

    /** Like {@link #checkAllForms}, for the forms that go with the run's {@link ErringRun.Plot}. */
    String checkPlot() throws IOException {
        switch (run.plot) {
            case CHANGES_VOTERS -> {
                return run.plot + (checkConform() ? " passes" : oracle.isBad() ? " is bad" : " is in doubt");
            }
            case RESTARTS_ALL -> {
                Input late = ErringRecording.trace(run, Set.of(Omission.BEGINNING), false);
                check(ErringRecording.withStoredLogs(late), !oracle.harm.isEmpty(), false);
                // Without "stored", a crash may lose an initial entry that no commit index in the trace covers.
                Set<String> shown = run.losesEntriesInRestart() ? oracle.harmToCommitsFrom(run.calmSteps) : oracle.harm;
                check(late, !shown.isEmpty(), false);
                // The short form hides a wrong value or term inside a log, but no wrong vote.
                Set<Omission> shortForm = Set.of(Omission.BEGINNING, Omission.ENTRIES);
                boolean showsHarm =
                        !oracle.harm.isEmpty() && run.errsOnlyIn("HandleRequestVote") && !run.changesInsideALog();
                check(ErringRecording.trace(run, shortForm, false), showsHarm, false);
            }
            case PLAIN -> {
                Input complete = ErringRecording.trace(run, Set.of(), false);
                check(ErringRecording.skewed(complete, run.servers, random), !oracle.harm.isEmpty(), false);
                Input partial = ErringRecording.trace(run, Omission.draw(random), false);
                check(ErringRecording.skewed(partial, run.servers, random), false, false);
                checkKnown(complete);
            }
        }
        return run.plot + (oracle.isBad() ? " is bad" : " is harmless");
    }

    /** Accepting every divergence by name passes no bad run, and excuses no response of a term that nobody has reached. */
    private void checkKnown(Input trace) throws IOException {
        Path folder = Files.createTempDirectory("truth");
        List<String> files = trace.write(run.servers, folder);
        List<String> known = WaysIn.validateOrRefuse(files, List.of("--go-on")).acceptingDivergences();
        Result result = WaysIn.validateOrRefuse(files, known);
        assertFalse(
                oracle.isBad() && result.exit() == 0, () -> files + " of " + run + " with " + known + ": " + result);
        if (result.exit() == 0 && !known.contains("--known=HandleAppendEntriesResponse: never sent")) {
            trace.with(forgedResponse()).write(run.servers, folder);
            Result forged = WaysIn.validate(files, known);
            assertNotEquals(0, forged.exit(), () -> files + " of " + run + " with " + known + ": " + forged);
        }
        Files.delete(Path.of(files.get(0))); // it stays after a failure
        Files.delete(folder);
    }

    private Map<String, Object> forgedResponse() {
        String from = Sample.any(run.servers.subList(1, run.servers.size()), random);
        Map<String, Object> state = object("currentTerm", 9999, "role", "Follower");
        state.put("votedFor", null);
        Map<String, Object> message = object("term", 9999, "from", from, "success", false, "matchIndex", 0);
        return object("event", "HandleAppendEntriesResponse", "node", "n1", "msg", message, "state", state);
    }

    /**
     * @param showsViolation whether the recording must not pass
     * @param isComplete whether the recording must pass if the run has no mistake
     */
    private Result check(Input input, boolean showsViolation, boolean isComplete) throws IOException {
        Path folder = Files.createTempDirectory("truth");
        List<String> files = input.write(run.servers, folder);
        Result result = WaysIn.validateOrRefuse(files, List.of("--fail-on=unsafe"));
        String text = files + " of " + run + ", " + oracle + ": " + result;
        assertFalse(showsViolation && result.exit() == 0, text);
        if (!run.hasErred()) {
            assertFalse(oracle.isBad() || showsViolation || result.isUnsafe(), text);
            assertFalse(result.exit() == 2 || (isComplete && result.exit() != 0), text);
        }
        for (String file : files) {
            Files.delete(Path.of(file)); // they stay after a failure
        }
        Files.delete(folder);
        return result;
    }

    /** Returns whether the run conforms. */
    private boolean checkConform() {
        ConformReport report = Conformance.redrive(
                ReenactingServer.of(run),
                ConformOptions.DEFAULT.withFailOn(Grade.UNSAFE),
                Schedule.parse(ReenactingServer.schedule(run)));
        String text = run + ", " + oracle + ": " + report.text();
        if (oracle.isBadWithoutRepeats()) {
            assertNotEquals(ConformReport.Verdict.CONFORMS, report.verdict(), text);
        } else if (!run.hasErred()) {
            assertEquals(ConformReport.Verdict.CONFORMS, report.verdict(), text);
        }
        return report.verdict() == ConformReport.Verdict.CONFORMS;
    }
}
