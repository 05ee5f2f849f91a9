package dev.checkedraft.report.invariant;

import dev.checkedraft.invariant.RunSearch;
import dev.checkedraft.invariant.RunSearch.Extent;
import dev.checkedraft.invariant.RunSearch.FailingRun;
import dev.checkedraft.report.ProgressLine;
import dev.checkedraft.spec.result.SourceText.Place;
import dev.checkedraft.text.Plurals;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.checkerframework.checker.nullness.qual.Nullable;

/** Tests one formula on random runs of the core. Each formula has its own budget, so a slow one does not starve the others. */
final class FormulaRuns {
    /** The number of runs before the proof attempt. They refute most false formulas faster than the prover would give up. */
    private static final int FIRST_RUNS = 200;

    /** After the first runs, one in this many has all fault types. The rest are election runs, which refute more. */
    private static final int FAULT_RUN_INTERVAL = 8;

    /** The CPU time for the first and the remaining runs, unless their number is given. */
    private static final Duration FIRST_TIME = Duration.ofSeconds(3);

    private static final Duration REMAINING_TIME = Duration.ofSeconds(27);

    private final RunSearch core;
    private final String name;
    private final @Nullable Integer given;
    private final Predicate<FailingRun> isRunOfSpec;
    private final ProgressLine line;

    /** The formula's premises that were true in some state of the first runs. An unmet one may make it vacuous. */
    private final Set<Place> met = new HashSet<>();

    private int made = 0;

    /** The number of runs in which the formula was skipped in some state, because a variable that it reads was unknown. */
    private int incomplete = 0;

    private Extent extent = Extent.NONE;
    private @Nullable FailingRun failing = null;

    /** Whether the formula has failed in a run that an edited spec may not allow. No more runs are made then. */
    private boolean failsOnlyInCore;

    /** Prepares the runs. {@code given} is their number; null for as many as the CPU time budget allows. */
    FormulaRuns(
            RunSearch core,
            String name,
            @Nullable Integer given,
            Predicate<FailingRun> isRunOfSpec,
            ProgressLine line) {
        this.isRunOfSpec = isRunOfSpec;
        this.core = core;
        this.name = name;
        this.given = given;
        this.line = line;
    }

    void runFirst() {
        run(FIRST_RUNS, FIRST_TIME);
    }

    void runRemaining() {
        run(Integer.MAX_VALUE, REMAINING_TIME);
    }

    /** The run after which the formula is false or undefined; null if there is none. */
    @Nullable
    FailingRun failing() {
        return failing;
    }

    private void run(int maxRuns, Duration time) {
        long end = cpuTime() + time.toNanos();
        while (failing == null
                && !failsOnlyInCore
                && made < maxRuns
                && (given == null ? cpuTime() < end : made < given)) {
            line.show("%s: %,d random runs", name, made);
            boolean isFirst = ++made <= FIRST_RUNS;
            Set<Place> premises = isFirst ? met : null;
            RunSearch.Outcome outcome = made % (isFirst ? 2 : FAULT_RUN_INTERVAL) == 1
                    ? core.randomRun(made, List.of(name), premises)
                    : core.electionRun(made, List.of(name), premises);
            extent = extent.max(outcome.extent());
            incomplete += outcome.omitted().size();
            FailingRun found = outcome.failing().get(name);
            failsOnlyInCore = found != null && !isRunOfSpec.test(found);
            failing = failsOnlyInCore ? null : found;
        }
    }

    /** This thread's CPU time. Unlike a wall-time budget, a CPU budget allows as many runs on a busy machine. */
    private static long cpuTime() {
        long time = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        return time < 0 ? System.nanoTime() : time;
    }

    /** The report lines about the runs: how many the formula held in, and how large they were. */
    List<String> summary() {
        List<String> lines = new ArrayList<>();
        if (failsOnlyInCore) {
            lines.add("It fails in a run of the core, but the edited spec is not known to allow that run.");
        } else if (made > incomplete) {
            lines.add(String.format(
                    Locale.ROOT,
                    "It holds after each step of %,d random runs of the core, with up to %d servers, %d terms and %d entries.",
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
        String where = " in " + Plurals.of(Math.min(made, FIRST_RUNS), "random runs");
        return core.premisesBesides(name, met).stream()
                .map(premise -> "but " + premise + where + ": the formula may be vacuously true")
                .toList();
    }
}
