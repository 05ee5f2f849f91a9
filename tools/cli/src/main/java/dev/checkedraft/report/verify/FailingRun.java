package dev.checkedraft.report.verify;

import dev.checkedraft.explain.Explanation;
import dev.checkedraft.replay.Verdict;
import dev.checkedraft.replay.tlc.TraceSpec;
import dev.checkedraft.report.ShellCommand;
import dev.checkedraft.report.picture.FoundRun;
import dev.checkedraft.report.verify.CheckedRun.Failure;
import dev.checkedraft.safety.StepChecker;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.sim.RunChecksum;
import dev.checkedraft.sim.RunOutcome;
import dev.checkedraft.sim.Simulation;
import dev.checkedraft.sim.Transcript;
import dev.checkedraft.sim.search.Minimizer;
import dev.checkedraft.sim.search.Minimizer.Minimal;
import dev.checkedraft.trace.TraceWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A failed run whose schedule has been shrunk and saved.
 *
 * @param decisions the length of the original schedule
 * @param minimal the shrunk schedule
 * @param isCutShort whether shrinking reached its limit before it was finished
 * @param run the run under the shrunk schedule
 * @param what a one-line description of the failure
 * @param file the file to which the schedule was saved
 */
public record FailingRun(int decisions, Schedule minimal, boolean isCutShort, CheckedRun run, String what, Path file) {
    /** The maximum number of schedules to try while shrinking. */
    private static final int MAX_TRIES = 20_000;

    /** The maximum time for shrinking. */
    private static final Duration MAX_TIME = Duration.ofMinutes(1);

    /**
     * Shrinks and saves the schedule of a failed run.
     *
     * @param folder the directory in which to save the schedule
     * @param foundBy the command that found the run, as a comment for the file
     */
    public static FailingRun of(CheckedRun run, Path folder, String foundBy) throws IOException {
        Failure failure = run.failure();
        if (failure == null) {
            throw new IllegalStateException("the run has not failed");
        }
        Schedule found = run.outcome().schedule();
        long start = System.nanoTime();
        boolean repeats = run.recursIn(found);
        Minimal shortest = !repeats
                ? new Minimal(found, true)
                : Minimizer.minimize(
                        found, run::recursIn, MAX_TRIES, () -> System.nanoTime() - start > MAX_TIME.toNanos());
        Schedule minimal = shortest.schedule();
        CheckedRun again = repeats ? run.reproduce(minimal, TraceSpec.BUILT_IN) : run;
        Failure minimalFailure = again.failure() == null ? failure : again.failure();
        String what = minimalFailure.what()
                + (repeats
                        ? ""
                        : "; the failure does not reproduce, so the core depends on more than its inputs"
                                + " and its seed");
        Path file = folder.resolve(String.format(
                Locale.ROOT, "failure-%08x.schedule", minimal.text().hashCode()));
        Schedule saved = repeats ? minimal.withRequired(firstWrongStep(minimal, again.events())) : minimal;
        saved.save(file, what + "\nFound by " + foundBy + "\n" + RunChecksum.comment(saved));
        return new FailingRun(found.size(), minimal, !shortest.isReduced(), again, what, file);
    }

    /** The number of the decision whose event follows the conforming ones, or else of the last decision. */
    private static int firstWrongStep(Schedule failing, long conformingEvents) {
        AtomicLong events = new AtomicLong();
        try (Simulation cluster =
                new Simulation(failing.setup(), event -> events.incrementAndGet(), StepChecker.NONE)) {
            for (int step = 1; step < failing.size(); step++) {
                cluster.step(failing.decisions().get(step - 1));
                if (events.get() > conformingEvents) {
                    return step;
                }
            }
        }
        return failing.size();
    }

    /** The shell command that runs a saved schedule. */
    static String command(Path schedule) {
        return ShellCommand.raft() + " simulate --schedule " + ShellCommand.quoted(schedule.toString()) + " -o -";
    }

    /** Explains the first event that is not a step of the spec; empty if there is none. */
    public static String explanation(CheckedRun run) {
        return switch (run.verdict()) {
            case Verdict.Rejected rejected -> rejected.text();
            case Verdict.Diverged diverged ->
                Explanation.of(diverged.divergence()).text(false);
            default -> "";
        };
    }

    /** Describes the failure, the shrunk schedule and the command that reproduces it. */
    public String text() {
        return text(command(file));
    }

    /** Like {@link #text()}, with another command for reproducing the run. */
    public String text(String command) {
        return String.format(
                Locale.ROOT,
                "FAILED: %s%nA schedule of %d decisions, shrunk to %d%s, saved as %s (run it with %s):%n%s%n%s",
                what,
                decisions,
                minimal.size(),
                isCutShort ? " (a shorter one may exist: shrinking reached its limit)" : "",
                file,
                command,
                Transcript.of(minimal),
                explanation(run));
    }

    /** The shrunk run, ready to be rendered as an HTML page. */
    public FoundRun picture() {
        List<String> findings = List.of("FAILED: " + what, "To run it again: " + command(file));
        return new FoundRun(String.valueOf(file.getFileName()), findings, out -> {
            try (TraceWriter writer = new TraceWriter(out, minimal.setup().traceHeader(Map.of()))) {
                RunOutcome.of(minimal, writer);
            }
        });
    }
}
