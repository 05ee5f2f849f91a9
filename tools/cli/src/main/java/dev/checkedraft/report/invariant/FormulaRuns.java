package dev.checkedraft.report.invariant;

import dev.checkedraft.invariant.RunSearch;
import dev.checkedraft.invariant.RunSearch.Extent;
import dev.checkedraft.invariant.RunSearch.FailingRun;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.text.Plurals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Tests one formula on random runs of the core. Each formula has its own budget, so a slow one does not starve the others. */
final class FormulaRuns {
    /**
     * The number of runs before the proof attempt. They refute most false formulas faster than the prover would give up. Only
     * these runs evaluate the formula after every step, and a costly formula gets fewer of them. The run that
     * uses up {@link #FIRST_WORK} is sampled from there on, or it could use up the later stages too.
     */
    private static final int FIRST_RUNS = 200;

    /** The work, as {@link RunSearch.Outcome} counts it, that takes about a second. Unlike time, it is the same on any machine. */
    private static final long SECOND = 16_000_000;

    /** The total work by the end of each stage, unless the number of runs is given. */
    private static final long FIRST_WORK = 2 * SECOND;

    private static final long MORE_WORK = 4 * SECOND;
    static final long ALL_WORK = 15 * SECOND;

    /** After the first runs, one part in this many of the work goes to runs with all fault types. Election runs refute more. */
    private static final int FAULT_RUN_SHARE = 6;

    private final RunSearch core;
    private final RunSearch sampling;
    private final String name;
    private final @Nullable Integer given;
    private final Predicate<FailingRun> isRunOfSpec;
    private final ProgressLine line;

    /** The formula's premises that were true in some state of the first runs. An unmet one may make it vacuous. */
    private final Set<Place> met = new HashSet<>();

    /** The runs have the seeds that follow this one. */
    private final long seed;

    private int made = 0;
    private int firstRuns = 0;
    private long work = 0;
    private long faultRunWork = 0;

    /** The number of runs in which the formula was skipped in some state, because a variable that it reads was unknown. */
    private int incomplete = 0;

    private Extent extent = Extent.NONE;
    private @Nullable FailingRun failing = null;

    private boolean failsOnlyInCore;

    /** Prepares the runs. {@code given} is their number; null for as many as the budget allows. */
    FormulaRuns(
            RunSearch core,
            String name,
            long seed,
            @Nullable Integer given,
            Predicate<FailingRun> isRunOfSpec,
            ProgressLine line) {
        this.isRunOfSpec = isRunOfSpec;
        this.core = core;
        this.sampling = core.sampling();
        this.name = name;
        this.seed = seed;
        this.given = given;
        this.line = line;
    }

    void runFirst() {
        run(FIRST_RUNS, FIRST_WORK, 2);
    }

    /** Makes the runs that take less time than the prover's retries. */
    void runMore() {
        runUntil(MORE_WORK);
    }

    void runRemaining() {
        runUntil(ALL_WORK);
    }

    /** Continues after the first runs, until the total work reaches this amount. */
    void runUntil(long maxWork) {
        run(Integer.MAX_VALUE, maxWork, FAULT_RUN_SHARE);
    }

    /** Whether the runs have stopped at a failure that the spec is not known to allow, so that more would not help. */
    boolean failsOnlyInCore() {
        return failsOnlyInCore;
    }

    int made() {
        return made;
    }

    /** The run after which the formula is false or undefined; null if there is none. */
    @Nullable
    FailingRun failing() {
        return failing;
    }

    private void run(int maxRuns, long maxWork, int faultRunShare) {
        while (failing == null
                && !failsOnlyInCore
                && made < maxRuns
                && (given == null ? work < maxWork : made < given)) {
            line.show("%s: %,d random runs", name, made);
            boolean isFirst = ++made <= FIRST_RUNS && work < FIRST_WORK;
            firstRuns += isFirst ? 1 : 0;
            RunSearch search = isFirst ? core.samplingAfter(FIRST_WORK - work) : sampling;
            Set<Place> premises = isFirst ? met : null;
            boolean hasFaults = faultRunWork * faultRunShare <= work;
            RunSearch.Outcome outcome = hasFaults
                    ? search.randomRun(seed + made, List.of(name), premises)
                    : search.electionRun(seed + made, List.of(name), premises);
            work += outcome.work();
            faultRunWork += hasFaults ? outcome.work() : 0;
            extent = extent.max(outcome.extent());
            incomplete += outcome.omitted().size();
            FailingRun found = outcome.failing().get(name);
            if (found != null) {
                FailingRun shrunk = core.shrink(smallest(found));
                failsOnlyInCore = !isRunOfSpec.test(shrunk);
                failing = failsOnlyInCore ? null : shrunk;
            }
        }
    }

    /**
     * Searches for the same failure with fewer servers, and then with fewer steps. Shrinking alone often gets stuck: a quorum
     * needs another member if a server is removed, and a message needs other indexes if an entry is.
     */
    private FailingRun smallest(FailingRun found) {
        int most = found.schedule().setup().nodes();
        FailingRun best = null;
        for (int servers = 3; servers <= most && best == null; servers++) {
            best = servers == most ? found : null;
            long brief = SECOND / 16 + work / 10;
            // Five servers suffice for almost any failure, so they are worth a longer search.
            long left = servers == 5 && best == null ? 2 * SECOND : brief;
            for (long next = seed + made + 1; left > 0; next++) {
                RunSearch.Outcome outcome = sampling.electionRun(next, servers, List.of(name), null);
                FailingRun other = outcome.failing().get(name);
                left -= outcome.work();
                if (other != null
                        && other.failure().isFalse() == found.failure().isFalse()) {
                    best = best == null
                                    || other.schedule().size() < best.schedule().size()
                            ? other
                            : best;
                    left = Math.min(left, brief);
                }
            }
        }
        return best == null ? found : best;
    }

    /** The report lines about the runs: how many there were, and how large they were. */
    List<String> summary() {
        List<String> lines = new ArrayList<>();
        if (failsOnlyInCore) {
            lines.add("It fails in a run of the core, but the spec is not known to allow that run.");
        } else if (made > incomplete) {
            lines.add(String.format(
                    Locale.ROOT,
                    "No violation was found in %,d random runs of the core, with up to %d servers, %d terms and %d entries.",
                    made - incomplete,
                    extent.servers(),
                    extent.terms(),
                    extent.entries()));
            lines.addAll(premisesNeverMet());
        }
        return lines;
    }

    List<String> premisesNeverMet() {
        if (made == 0 || failing != null || failsOnlyInCore) {
            return List.of();
        }
        String where = " in " + Plurals.of(firstRuns, "random runs");
        return core.premisesBesides(name, met).stream()
                .map(premise -> "but " + premise + where + ": the formula may be vacuously true")
                .toList();
    }
}
