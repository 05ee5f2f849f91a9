package dev.checkedraft.invariant;

import dev.checkedraft.invariant.RunSearch.FailingRun;
import dev.checkedraft.replay.tlc.SpecLoader;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.result.SourceText.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An invariant in TLA+, to check after every step of a simulated run of the core:
 *
 * <pre>{@code
 * static final Invariant MATCH = Invariant.of(
 *         "\\A i, j \\in Server : role[i] = Leader => matchIndex[i][j] <= Len(log[i])");
 *
 * @Property(shrinking = ShrinkingMode.OFF)
 * void matchIndexIsInTheLog(@ForAll long seed) {
 *     MATCH.mustHoldInRandomRun(seed);
 * }
 * }</pre>
 *
 * <p>Creating one takes about a second, so keep it in a field. It is thread-safe.
 */
public final class Invariant {
    private final Formulas formulas;
    private final RunSearch runs;
    private final Set<Place> met = ConcurrentHashMap.newKeySet();

    private Invariant(String text, boolean isOfMembers) {
        Formulas.warnings(text, "formula").forEach(System.err::println);
        try {
            formulas = Formulas.parse(SpecLoader.builtIn(), text, "formula", isOfMembers);
            runs = new RunSearch(formulas, /* checksSafety= */ true);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Parses a formula over the variables of {@code Raft.tla}, or several definitions, as {@code raft invariant} takes
     * them. A definition that another uses other than as a conjunct is a helper, and is not checked by itself. A text
     * that extends {@code RaftMembership} is read as by {@link #ofMembers}.
     *
     * <p>A string may stand for a server, such as {@code "n1"}, or for a value.
     *
     * @throws IllegalArgumentException if it is no such text; the message has the line and the column
     */
    public static Invariant of(String formula) {
        return new Invariant(formula, false);
    }

    /** The same for {@code RaftMembership.tla}. In its random runs, the voters change. */
    public static Invariant ofMembers(String formula) {
        return new Invariant(formula, true);
    }

    /**
     * Makes a random run of 1 to 7 servers with all faults. The same seed gives the same run. If a formula
     * names a server, the run has it.
     *
     * @throws AssertionError if a formula is false after some step, or has no value there. The message has a shortened
     *     run, in words and as text for {@link Schedule#parse}. Also if the run violates a safety property, or does not
     *     show what a formula reads
     */
    public void mustHoldInRandomRun(long seed) {
        mustHold(runs.randomRun(seed, formulas.names(), met));
    }

    /**
     * Runs a schedule, such as one that {@code Schedules} of the test kit generates. Decisions that do not apply are
     * skipped without notice. For a script, also assert that {@code SimulatedCore.run(schedule).skipped()} is empty.
     *
     * @throws AssertionError as {@link #mustHoldInRandomRun} does; and if the run does not show what a formula reads, like
     *     the entries of a log after a snapshot
     * @throws IllegalArgumentException if the schedule changes voters, and this invariant is not {@link #ofMembers}; if
     *     it lacks a server that a formula names; or if it has a {@code base-term}, since its trace then has other terms and indexes than the servers
     */
    public void mustHold(Schedule schedule) {
        if (schedule.setup().voters() > 0 && !formulas.isOfMembers()) {
            throw new IllegalArgumentException("this schedule has membership changes: use Invariant.ofMembers");
        }
        if (schedule.setup().baseTerm() > 0) {
            throw new IllegalArgumentException("a run must begin in the initial state: remove base-term and base-log");
        }
        mustHold(runs.wholeRun(schedule, formulas.names(), met));
    }

    /**
     * Says of each premise that no run has met so far, such as the left side of an implication, where it is. If there is
     * one, the runs have not tested what follows it. So assert after the last run that there is none.
     */
    public List<String> premisesNeverMet() {
        return formulas.names().stream()
                .flatMap(name -> runs.premisesBesides(name, met).stream())
                .distinct()
                .toList();
    }

    void mustHold(RunSearch.Outcome outcome) {
        outcome.failing().values().forEach(this::fail);
        outcome.omitted().forEach((name, why) -> {
            throw new AssertionError(name + " cannot be checked after each step: " + why);
        });
    }

    private void fail(FailingRun run) {
        throw new AssertionError(run.formula() + " does not hold: it is read as a formula of " + formulas.spec()
                + ".tla\n" + String.join("\n", run.lines()) + "\n\n"
                + run.schedule().text());
    }
}
