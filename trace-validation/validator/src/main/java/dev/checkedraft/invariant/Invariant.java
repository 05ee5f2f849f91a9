package dev.checkedraft.invariant;

import dev.checkedraft.invariant.RunSearch.FailingRun;
import dev.checkedraft.replay.tlc.SpecLoader;
import dev.checkedraft.schedule.Schedule;
import dev.checkedraft.spec.invariant.Formulas;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.trace.NoVerdictError;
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
     * them. A definition is a helper, and is not checked by itself, if another definition uses it anywhere but as a
     * conjunct. A text that extends {@code RaftMembership} is read as by {@link #ofMembers}.
     *
     * <p>A string may stand for a server, such as {@code "n1"}, or for a value.
     *
     * @throws IllegalArgumentException if the text is invalid; the message has the line and the column
     */
    public static Invariant of(String formula) {
        return new Invariant(formula, false);
    }

    /** Like {@link #of}, for a formula over {@code RaftMembership.tla}. Its random runs include membership changes. */
    public static Invariant ofMembers(String formula) {
        return new Invariant(formula, true);
    }

    /**
     * Checks the invariant in a random run of 1 to 7 servers with all faults. The same seed gives the same run. The
     * cluster includes every server that a formula names.
     *
     * @throws AssertionError if a formula is false or cannot be evaluated after some step. The message has a shrunk
     *     run, in words and as text for {@link Schedule#parse}. Also if the run violates a safety property, or its
     *     trace lacks state that a formula reads
     */
    public void mustHoldInRandomRun(long seed) {
        mustHold(runs.randomRun(seed, formulas.names(), met));
    }

    /**
     * Checks the invariant in the run of a schedule, such as one that {@code Schedules} of the test kit generates.
     * Decisions that do not apply are skipped, so give a script the line {@code require all}.
     *
     * @throws AssertionError as {@link #mustHoldInRandomRun} does; if a required decision is skipped; and if the run hides state that a formula reads,
     *     such as the entries of a log after a snapshot
     * @throws IllegalArgumentException if the schedule has membership changes, and this invariant is not
     *     {@link #ofMembers}; if it lacks a server that a formula names; or if it has a {@code base-term}, since its
     *     trace then has other terms and indexes than the servers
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
     * Describes each premise that no run has met so far, with its location. A premise is, for example, the left side of
     * an implication: while it is never true, the right side is untested. So assert after the last run that this list
     * is empty.
     */
    public List<String> premisesNeverMet() {
        return formulas.names().stream()
                .flatMap(name -> runs.premisesBesides(name, met).stream())
                .distinct()
                .toList();
    }

    void mustHold(RunSearch.Outcome outcome) {
        outcome.failing().values().forEach(run -> fail(runs.shrink(run)));
        outcome.omitted().forEach((name, why) -> {
            throw new NoVerdictError(name + " cannot be checked after each step: " + why);
        });
    }

    private void fail(FailingRun run) {
        throw new AssertionError(run.formula() + " does not hold: it is read as a formula of " + formulas.spec()
                + ".tla\n" + String.join("\n", run.lines()) + "\n\n"
                + run.schedule().text());
    }
}
